package aaa

import (
	"cmp"
	"iter"
	"slices"
	"sync/atomic"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/radius"
)

// Reject says why an Access-Request was refused.
type Reject uint8

// Reasons of rejecting.
const (
	RejectUnknown      Reject = iota // no such login
	RejectPassword                   // the password is another
	RejectNoUserName                 // no User-Name, or an empty one
	RejectNoCredential               // neither password nor response
	RejectMethod                     // a method that is not served, or more than one
	RejectNoHash                     // MS-CHAPv2, and the subscription has no NT hash
	RejectMalformed                  // a credential of an impossible length
	RejectTerminated
	RejectBarred
	RejectUnpaid
	RejectNoBalance
	RejectSessionLimit
	RejectBacklog
	RejectNoOffering
	RejectDestination
	RejectBarredZone
	RejectMoving
	RejectService
	RejectMaximum
	RejectOther        // a reason of a later version
	NumRejects  = iota // how many Stats.Rejects has; it does not grow
)

// Reasons added since the first release. Stats.NewerRejects counts them.
const (
	RejectPaused Reject = NumRejects + iota
	RejectSuspended
	RejectOverLimit
	RejectPoolFull
	RejectEAP        // the conversation failed before a password was checked
	RejectByHome     // a home server refused a proxied login
	RejectBound      // the subscription is bound to another MAC address or line
	RejectSandbox    // the login would have been proxied
	RejectCardUsedUp // this and the following are of hotspot cards
	RejectCardExpired
	RejectCardBlocked
	RejectCardDevices
	RejectCardMethod
	RejectCardGuessing
	rejectStaff    // a sign-in to the NAS itself
	rejectSuspense // the money that would pay is in suspense
	numReasons     // of both lists
)

// maxNewerRejects is the length of Stats.NewerRejects. It leaves room, because an exported array cannot grow.
const maxNewerRejects = 44

// String names the reason as a metric's label spells it.
func (r Reject) String() string {
	names := [numReasons]string{
		"unknown", "password", "no_user_name", "no_credential", "method", "no_nt_hash", "malformed", "terminated", "barred", "unpaid",
		"no_balance", "session_limit", "backlog", "no_offering", "destination", "barred_zone", "moving", "no_service", "maximum_cost", "other",
		"paused", "suspended", "over_limit", "pool_full", "eap", "home_server", "bound", "sandbox",
		"card_used_up", "card_expired", "card_blocked", "card_devices", "card_method", "card_guessing", "staff_sign_in",
		"in_suspense",
	}
	if r >= numReasons {
		r = RejectOther
	}
	return names[r]
}

// Message is the Reply-Message of a rejection: general words for the subscriber.
// A wrong login and a wrong password read the same.
func (r Reject) Message() string {
	switch r {
	case RejectUnknown, RejectPassword, RejectNoHash:
		return "Login or password is wrong."
	case RejectNoUserName:
		return "The request names no user."
	case RejectNoCredential:
		return "The request carries no password."
	case RejectMethod:
		return "This way of logging in is not supported: use PAP, CHAP or MS-CHAPv2."
	case RejectMalformed:
		return "The request's password is malformed."
	case RejectTerminated:
		return "This service has ended."
	case RejectMoving:
		return "This service is moving to another region. Please try again."
	case RejectService:
		return "Your offering does not include this service."
	case RejectBarred:
		return "This service is barred. Please contact your operator."
	case RejectPaused:
		return "This service is paused at your request."
	case RejectSuspended:
		return "This service is suspended. Please pay your overdue invoices."
	case RejectOverLimit:
		return "The credit limit is exceeded. Please make a payment."
	case RejectSandbox:
		return "This is a sandbox, which asks no home server."
	case RejectBound:
		return "This login is bound to another device or line. Please contact your operator."
	case RejectUnpaid:
		return "The period is not paid. Please top up your account."
	case RejectNoBalance:
		return "The balance is used up. Please top up your account."
	case rejectSuspense:
		return "Your balance is being restored after a fault on our side. Please try again later."
	case RejectSessionLimit:
		return "Too many sessions are open for this login."
	case RejectBacklog, RejectPoolFull:
		return "No new sessions can be opened at the moment. Please try again later."
	case RejectNoOffering:
		return "No service is available for this login."
	case RejectDestination:
		return "This number cannot be called."
	case RejectMaximum:
		return "This would cost more than one session may."
	case RejectBarredZone:
		return "Calls to this number are barred at present. Please check your balance."
	}
	return cmp.Or(cardMessages[r], "The login is refused.")
}

// inView replaces a lack of money by the suspense that causes it, so that a subscriber is not asked to pay twice.
func (r Reject) inView(found *fsm.Login) Reject {
	if found.InSuspense && (r == RejectUnpaid || r == RejectNoBalance || r == RejectOverLimit) {
		return rejectSuspense
	}
	return r
}

// rejectOf translates the state machine's reason.
func rejectOf(r command.Reason) Reject {
	switch r {
	case command.ReasonUnknown:
		return RejectUnknown
	case command.ReasonTerminated:
		return RejectTerminated
	case command.ReasonBarred:
		return RejectBarred
	case command.ReasonPaused:
		return RejectPaused
	case command.ReasonSuspended:
		return RejectSuspended
	case command.ReasonOverLimit:
		return RejectOverLimit
	case command.ReasonPoolFull:
		return RejectPoolFull
	case command.ReasonBound:
		return RejectBound
	case command.ReasonUnpaid:
		return RejectUnpaid
	case command.ReasonNoBalance:
		return RejectNoBalance
	case command.ReasonSessionLimit:
		return RejectSessionLimit
	case command.ReasonBacklog:
		return RejectBacklog
	case command.ReasonNoOffering:
		return RejectNoOffering
	case command.ReasonDestination:
		return RejectDestination
	case command.ReasonBarredZone:
		return RejectBarredZone
	case command.ReasonMoving:
		return RejectMoving
	case command.ReasonService:
		return RejectService
	case command.ReasonMaximum:
		return RejectMaximum
	}
	return RejectOther
}

// Drop says why a request got no answer from this package.
type Drop uint8

// Reasons of giving no answer.
const (
	DropStale         Drop   = iota // the replica is stale, or the time not known, and the answer must be exact
	DropSealed                      // the password cannot be opened on this node
	DropLog                         // the log gave an error: outcome unknown, no leader, queue full
	DropOverload                    // the backlog bound
	DropNotConfigured               // the region is not founded, or has no epoch
	DropMalformed                   // accounting attributes out of shape, or no Acct-Status-Type
	DropNoSessionID                 // accounting of a session without Acct-Session-Id
	DropStatus                      // an Acct-Status-Type that no RFC names
	DropReply                       // the reply could not be built
	DropMemory                      // a login, while the node's memory is full
	NumDrops          = iota        // how many there are
)

// String names the reason as a metric's label spells it.
func (d Drop) String() string {
	names := [NumDrops]string{
		"stale", "sealed", "log", "overload", "not_configured", "malformed", "no_session_id", "status", "reply", "memory",
	}
	return names[min(int(d), NumDrops-1)]
}

// radius is the server's counter for the drop.
func (d Drop) radius() radius.DropReason {
	switch d {
	case DropStale:
		return radius.DropPolicy
	case DropOverload, DropMemory:
		return radius.DropOverload
	case DropMalformed, DropNoSessionID, DropStatus:
		return radius.DropInvalid
	case DropReply:
		return radius.DropBadReply
	}
	return radius.DropUnavailable
}

// AcctKind is what an acknowledged Accounting-Request was about.
type AcctKind uint8

// Kinds of accounting. AcctOther: tunnel and failure statuses, which have no
// effect here.
const (
	AcctStart AcctKind = iota
	AcctStop
	AcctInterim
	AcctOn
	AcctOff
	AcctOther
	NumAcctKinds = iota // how many there are
)

// String names the kind as a metric's label spells it.
func (k AcctKind) String() string {
	names := [NumAcctKinds]string{"start", "stop", "interim", "on", "off", "other"}
	return names[min(int(k), NumAcctKinds-1)]
}

// Stats is a snapshot of a Handler's counters. Counters only grow; gauges say so.
type Stats struct {
	Accepts      uint64
	AcceptsStale uint64             // of these, by a stale node
	Rejects      [NumRejects]uint64 // RejectOther includes NewerRejects, so the sum is all rejects
	AuthDropped  [NumDrops]uint64

	Reserves        uint64 // Accepts that had to wait for the log, and their like that were refused
	ReservesWaiting int64  // gauge

	AcctAcked       [NumAcctKinds]uint64
	AcctRepeated    uint64 // of these, counted before
	AcctQuarantined uint64 // of these, recorded without a charge
	AcctClockAhead  uint64 // events that a NAS dates in the future
	AcctClockUnset  uint64 // events of a NAS whose clock was never set, dated by arrival
	AcctDropped     [NumDrops]uint64

	// Requests of a moving NAS that were left to its other region.
	AuthLeft, AcctLeft uint64

	AcctWaiting int64 // gauge

	ReplyFailed uint64 // replies that the server could not send: replaced, closing

	// Of opened credentials, NT hashes as well as passwords.
	PasswordOpens, PasswordHits, PasswordFaults, PasswordEvictions uint64
	PasswordsCached                                                int // gauge

	NAS, NASUnusable int    // gauges: usable entries of the registry; those with a fault
	NASFaults        uint64 // faults of entries found, secrets that do not open among them
	Refreshes        uint64 // rebuilds of the snapshot

	NewerRejects [maxNewerRejects]uint64 // by reason minus NumRejects
}

// RejectsByReason yields every reason with its count. Each reject is counted once.
func (s *Stats) RejectsByReason() iter.Seq2[Reject, uint64] {
	return func(yield func(Reject, uint64) bool) {
		counts := slices.Concat(s.Rejects[:], s.NewerRejects[:numReasons-NumRejects])
		for _, n := range s.NewerRejects {
			counts[RejectOther] -= n
		}
		for why, n := range counts {
			if !yield(Reject(why), n) {
				return
			}
		}
	}
}

// EffectStats is a snapshot of the counters of Effects.
type EffectStats struct {
	Queued  int64 // gauge: effects seen at the last look, up to Window
	Sending int64 // gauge

	Sent       uint64 // requests, retransmissions not counted
	Acked      uint64
	NoSession  uint64 // the NAS knows no such session
	Retried    uint64 // refusals and silences that were or will be tried again
	Busy       uint64 // put off: no identifier towards the NAS was free
	Failed     uint64 // given up after Tries
	NoTarget   uint64 // given up at once: the NAS is unknown or takes no CoA
	Superseded uint64 // not sent, since a later effect of the session says more
	Committed  uint64 // outcomes that the log took
	NotTaken   uint64 // proposals of outcomes that the log did not take; they are repeated
}

// counters are the live form of Stats.
type counters struct {
	accepts, acceptsStale, reserves, replyFailed           atomic.Uint64
	acctRepeated, acctQuarantined                          atomic.Uint64
	acctClockAhead, acctClockUnset                         atomic.Uint64
	rejects                                                [numReasons]atomic.Uint64
	authLeft, acctLeft                                     atomic.Uint64
	authDropped, acctDropped                               [NumDrops]atomic.Uint64
	acctAcked                                              [NumAcctKinds]atomic.Uint64
	reservesWaiting, acctWaiting                           atomic.Int64
	passwordOpens, passwordHits, passwordFaults, evictions atomic.Uint64
	nasFaults, refreshes                                   atomic.Uint64
}

// Stats is a snapshot of the counters; single counters are exact.
func (h *Handler) Stats() Stats {
	c := &h.counters
	s := Stats{
		Accepts: c.accepts.Load(), AcceptsStale: c.acceptsStale.Load(), Reserves: c.reserves.Load(), ReservesWaiting: c.reservesWaiting.Load(),
		AcctRepeated: c.acctRepeated.Load(), AcctQuarantined: c.acctQuarantined.Load(), AcctClockAhead: c.acctClockAhead.Load(), AcctClockUnset: c.acctClockUnset.Load(),
		AcctWaiting: c.acctWaiting.Load(), ReplyFailed: c.replyFailed.Load(),
		PasswordOpens: c.passwordOpens.Load(), PasswordHits: c.passwordHits.Load(), PasswordFaults: c.passwordFaults.Load(),
		PasswordEvictions: c.evictions.Load(), PasswordsCached: h.credentials.len(),
		NASFaults: c.nasFaults.Load(), Refreshes: c.refreshes.Load(),
	}
	if snap := h.registry.snapshot(); snap != nil {
		s.NAS, s.NASUnusable = snap.usable, len(snap.byID)-snap.usable
	}
	for i := range s.Rejects {
		s.Rejects[i] = c.rejects[i].Load()
	}
	for i := range numReasons - NumRejects {
		s.NewerRejects[i] = c.rejects[NumRejects+i].Load()
		s.Rejects[RejectOther] += s.NewerRejects[i]
	}
	s.AuthLeft, s.AcctLeft = c.authLeft.Load(), c.acctLeft.Load()
	for i := range c.authDropped {
		s.AuthDropped[i], s.AcctDropped[i] = c.authDropped[i].Load(), c.acctDropped[i].Load()
	}
	for i := range c.acctAcked {
		s.AcctAcked[i] = c.acctAcked[i].Load()
	}
	return s
}
