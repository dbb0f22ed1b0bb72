package command

import (
	"meridian/internal/pure/canon"
	"meridian/internal/pure/region/local"
)

// Code is the outcome of a command, stable on the wire.
type Code uint8

// Codes of results. A code other than OK changed nothing but what it says.
const (
	OK            Code = iota
	Repeated           // counted before; nothing changed
	Quarantined        // acknowledged and recorded, not charged
	Overloaded         // backlog bound: not taken, do not acknowledge
	Refused            // an authorization was refused; Reason says why
	OutOfOrder         // a feed row, epoch or acknowledgement that does not follow
	NotConfigured      // the region has no policy yet
)

// Reason says why an authorization was refused.
type Reason uint8

// Reasons.
const (
	ReasonNone Reason = iota
	ReasonUnknown
	ReasonTerminated
	ReasonBarred
	ReasonUnpaid
	ReasonNoBalance
	ReasonSessionLimit
	ReasonBacklog
	ReasonNoOffering
	ReasonFenced
	ReasonDestination
	ReasonBarredZone
	ReasonEventTime
	ReasonEventsFull
	ReasonOneByOne
	ReasonMoving
	ReasonUnit
	ReasonService
	ReasonFull
	ReasonWeight
	ReasonLevel
	ReasonMaximum
	ReasonPaused
	ReasonSuspended
	ReasonOverLimit
	ReasonPoolFull
	ReasonBound
	ReasonMalformed
	ReasonNoSession
	ReasonAborted
	ReasonNoDebit
)

// String returns the reason in words that may be logged.
func (r Reason) String() string {
	names := [...]string{"", "unknown subscriber", "terminated", "barred", "period not paid", "balance used up",
		"session limit reached", "region's backlog is full", "no valid offering", "region waits for a new epoch", "destination cannot be called", "calls to the destination are barred", "event is too old, in the future, or may have been sold in the epoch before or at the home before", "region remembers as many sales as it may", "events of which some are free, and packs, are sold one by one", "moves to another region", "the component counts another unit: give an amount where it counts money or units of its own, else a quantity", "offering has no such service", "the balance that it gives to would have too much",
		"only units with a weight_scale are given back, or have a weight: of at most that scale", "fewer units are held in this period than would be given back",
		"it would cost more than its maximum, at which it ends", "paused", "suspended for debt", "credit limit exceeded", "address pool is full", "bound to another device or line",
		"request is malformed or beyond a limit", "session is not known, or has ended", "session was aborted", "no such debit can be refunded"}
	return names[min(int(r), len(names)-1)]
}

// Result is what Apply answers to any command; the fields that a command does
// not use are zero. LimitUnits is what a session may use in all: octets or
// seconds by Seconds.
type Result struct {
	Code       Code
	Reason     Reason
	LimitUnits int64
	Seconds    bool
	Addresses  string // of a login that a pool serves: see pool.ParseAddresses

	Refusal local.Refusal // of an Act
	Timeout int64         // of a login with a hotspot card: its seconds left. LimitUnits then counts octets
	Credit  string        // of a Credit: see Answer
}

// Encode returns the result's canonical bytes.
func (r Result) Encode() []byte {
	var w canon.Writer
	w.Byte(byte(r.Code))
	w.Byte(byte(r.Reason))
	w.Varint(r.LimitUnits)
	w.Bool(r.Seconds)
	timeout := r.Timeout != 0 || r.Credit != ""
	if r.Addresses != "" || r.Refusal != "" || timeout {
		w.String(r.Addresses)
	}
	if r.Refusal != "" || timeout {
		w.String(string(r.Refusal))
	}
	if timeout {
		w.Varint(r.Timeout)
	}
	if r.Credit != "" {
		w.String(r.Credit)
	}
	return w.B
}

// DecodeResult reads what Encode wrote.
func DecodeResult(b []byte) (Result, error) {
	r := canon.NewReader(b)
	res := Result{Code: Code(r.Byte()), Reason: Reason(r.Byte()), LimitUnits: r.Varint(), Seconds: r.Bool()}
	if r.Len() > 0 {
		if res.Addresses = r.String(); res.Addresses == "" && r.Len() == 0 {
			r.Fail("the addresses of a result are empty")
		}
	}
	if r.Len() > 0 {
		if res.Refusal = local.Refusal(r.String()); res.Refusal == "" && r.Len() == 0 {
			r.Fail("the refusal of a result is empty")
		}
	}
	if r.Len() > 0 {
		if res.Timeout = r.Varint(); res.Timeout == 0 && r.Len() == 0 {
			r.Fail("the timeout of a result is 0")
		}
	}
	if r.Len() > 0 {
		if res.Credit = r.String(); res.Credit == "" {
			r.Fail("the answer of a result is empty")
		}
	}
	return res, r.Close()
}
