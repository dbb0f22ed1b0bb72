package aaa

import (
	"time"

	"meridian/edge/command"
	"meridian/radius"
	"meridian/radius/attr"
)

// clockAhead is how far in the future an event may be dated; it is the window that
// RFC 5176 section 6.3 gives clocks.
const clockAhead = 300 * time.Second

// clockUnset is the start of 2025 in Unix seconds: no NAS served anybody here
// before.
const clockUnset = 1_735_689_600

// lastKnownStatus is the highest Acct-Status-Type that RFC 2866 and RFC 2867 name.
const lastKnownStatus = 15

// accounting hands a report to the log and answers once it is durable. There is no
// other answer in RFC 2866: what cannot be recorded gets none, and the NAS tries
// again.
func (h *Handler) accounting(req *radius.Request, w *radius.Responder) {
	a, err := req.Attributes.Accounting()
	if err != nil {
		h.dropAcct(w, DropMalformed)
		return
	}
	kind, ok := kindOf(a.Status)
	switch {
	case !ok:
		h.dropAcct(w, DropStatus)
		return
	case h.forwardAccounting(req, w, &a):
		return
	case kind == AcctOther:
		h.ack(w, kind)
		return
	case len(a.SessionID) == 0 && kind != AcctOn && kind != AcctOff:
		h.dropAcct(w, DropNoSessionID)
		return
	}
	received, known := h.regionTime(req.Received)
	if !known && byArrival(&a) { // a wrong date would make another session of it
		h.dropAcct(w, DropStale)
		return
	}
	if at := a.EventTime; h.cfg.Sandbox && at.Unix() >= clockUnset && at.Sub(req.Received).Abs() < at.Sub(received).Abs() {
		a.EventTime = at.Add(received.Sub(req.Received)).Round(time.Second) // the NAS has the real date
	}
	c := h.report(req, &a, received)
	h.noteReport(req, c)
	h.counters.acctWaiting.Add(1)
	h.proposeAccounting(req.Attributes, c, func(res command.Result, err error) {
		h.counters.acctWaiting.Add(-1)
		h.recorded(w, kind, res, err)
	})
}

// recorded answers by what became of the command.
func (h *Handler) recorded(w *radius.Responder, kind AcctKind, res command.Result, err error) {
	if err != nil {
		h.dropAcct(w, DropLog)
		return
	}
	switch res.Code {
	case command.OK:
	case command.Repeated:
		h.counters.acctRepeated.Add(1)
	case command.Quarantined:
		h.counters.acctQuarantined.Add(1)
	case command.Refused: // the other region of a moving NAS has the account
		h.counters.acctLeft.Add(1)
		w.Drop(radius.DropElsewhere)
		return
	case command.Overloaded:
		h.dropAcct(w, DropOverload)
		return
	default:
		h.dropAcct(w, DropNotConfigured)
		return
	}
	h.ack(w, kind)
}

func (h *Handler) ack(w *radius.Responder, kind AcctKind) {
	h.counters.acctAcked[kind].Add(1)
	h.answer(w, radius.CodeAccountingResponse, nil)
}

func (h *Handler) dropAcct(w *radius.Responder, why Drop) {
	h.counters.acctDropped[why].Add(1)
	w.Drop(why.radius())
}

// kindOf sorts Acct-Status-Type; false for one that no RFC names.
func kindOf(s attr.AcctStatus) (AcctKind, bool) {
	switch s {
	case attr.AcctStart:
		return AcctStart, true
	case attr.AcctStop:
		return AcctStop, true
	case attr.AcctInterim:
		return AcctInterim, true
	case attr.AcctOn:
		return AcctOn, true
	case attr.AcctOff:
		return AcctOff, true
	}
	return AcctOther, s > 0 && s <= lastKnownStatus
}

// report makes the command of a request. The NAS is the one that the source
// address belongs to: what the packet says of itself is not proven.
func (h *Handler) report(req *radius.Request, a *attr.Accounting, received time.Time) *command.Accounting {
	c := &command.Accounting{
		Meta: h.meta(req.Received),
		NAS:  req.Client.ID, SessionID: text(a.SessionID), Login: text(a.UserName), Status: command.Status(a.Status),
		Event: h.eventTime(received, a), Seconds: -1,
		In: a.InputOctets, Out: a.OutputOctets, Giga: a.HasInputGigawords || a.HasOutputGigawords,
		CallingStation: text(a.CallingStation), NASPort: portText(a.NASPortID, a.NASPort, a.HasNASPort),
		Cause: uint32(a.TerminateCause), Called: number(a.CalledStation),
	}
	if a.InputOctets|a.OutputOctets == 0 {
		if in, out, found := nokiaOctets(req.Attributes); found {
			c.In, c.Out, c.Giga = in, out, true
		}
	}
	if a.HasSessionTime {
		c.Seconds = int64(a.SessionTimeS)
	}
	if a.FramedAddr.IsValid() && !a.FramedAddr.IsUnspecified() {
		c.FramedIP = a.FramedAddr.String()
	}
	c.Details = h.accountingDetails(req, a, c.Event)
	if a.Class != nil {
		if login, ok := h.tunnelledLogin(req.Attributes); ok {
			h.chargeTo(c, login)
			return c
		}
	}
	h.resolveAccounting(req, c)
	return c
}

// regionTime is what time it was in the region at an instant of the machine's clock; the
// instant itself, and false, where that is not known.
func (h *Handler) regionTime(at time.Time) (time.Time, bool) {
	if h.cfg.RegionTime == nil {
		return at, true
	}
	if now, known := h.cfg.RegionTime(at); known {
		return now, true
	}
	return at, false
}

// byArrival tells whether a report's date hangs on when it came: see eventTime.
func byArrival(a *attr.Accounting) bool {
	return a.EventTime.Unix() < clockUnset || a.Status == attr.AcctOn || a.Status == attr.AcctOff
}

// eventTime is when it happened by the NAS, or else by arrival and delay, in Unix
// seconds; received is the arrival by region time. A restart dated in the future by a wrong clock would pass every session
// until then for forgotten, so that date is not believed. A session's reports keep
// theirs: their start follows from it, and a changed one would be another session.
// A clock that was never set dates everything to its epoch; then arrival counts,
// for all reports of the session alike.
func (h *Handler) eventTime(received time.Time, a *attr.Accounting) int64 {
	at := a.When(received)
	if at.Unix() < clockUnset {
		h.counters.acctClockUnset.Add(1)
		return received.Add(-time.Duration(a.DelayS) * time.Second).Unix()
	}
	if at.Sub(received) <= clockAhead {
		return at.Unix()
	}
	h.counters.acctClockAhead.Add(1)
	if a.Status == attr.AcctOn || a.Status == attr.AcctOff {
		return received.Add(-time.Duration(a.DelayS) * time.Second).Unix()
	}
	return at.Unix()
}
