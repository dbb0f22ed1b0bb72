package creditcontrol

import (
	"math"
	"net/netip"

	"github.com/fiorix/go-diameter/v4/diam/avp"

	"meridian/edge/aaa"
	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/format/diameter"
	"meridian/internal/setting/diameter/peer"
)

// answer writes the answer to a request, and counts it.
func (c *conn) answer(w *diameter.Writer, r *request) {
	if r.code == 0 {
		r.decide()
	}
	c.s.stats.count(r)
	if r.credit.Kind != 0 {
		c.noteCredit(r)
	}
	r.write(w, &c.node, c.local)
}

// write writes the answer of a node, which the peer has reached at an address.
func (r *request) write(w *diameter.Writer, node *peer.Listener, address netip.Addr) {
	// An answer that cannot have its command's form has that of an error (RFC 6733, section 7.2).
	credit := r.Command == diameter.CreditControl && r.hasType && r.hasNumber && r.session != ""
	h := r.Header
	h.Flags &= diameter.FlagProxiable
	if r.code/1000 == 3 || r.code != diameter.Success && !credit && r.Command != diameter.CapabilitiesExchange {
		h.Flags |= diameter.FlagError
	}
	at := w.Begin(h)
	if r.session != "" {
		w.Text(avp.SessionID, r.session)
	}
	w.Uint32(avp.ResultCode, r.code)
	origin(w, node)
	switch {
	case h.Flags&diameter.FlagError != 0:
	case credit:
		r.writeCredit(w)
	case r.Command == diameter.CapabilitiesExchange:
		writeCapabilities(w, address)
	}
	if r.why != "" {
		w.Optional(avp.ErrorMessage, r.why)
	}
	if r.failed != nil {
		failed := w.Open(avp.FailedAVP)
		w.Text(r.failed.Code, string(r.failed.Data))
		w.End(failed)
	}
	for _, data := range r.proxies {
		w.Text(avp.ProxyInfo, data)
	}
	w.End(at)
}

func writeCapabilities(w *diameter.Writer, own netip.Addr) {
	family := "\x00\x01"
	if own.Is6() {
		family = "\x00\x02"
	}
	w.Text(avp.HostIPAddress, family+string(own.AsSlice()))
	w.Uint32(avp.VendorID, 0)
	w.Optional(avp.ProductName, "Meridian")
	w.Uint32(avp.SupportedVendorID, diameter.Vendor3GPP)
	w.Uint32(avp.AuthApplicationID, diameter.AppCreditControl)
	at := w.Open(avp.VendorSpecificApplicationID) // Kamailio routes by it
	w.Uint32(avp.VendorID, diameter.Vendor3GPP)
	w.Uint32(avp.AuthApplicationID, diameter.AppCreditControl)
	w.End(at)
}

// decide sets the result code by what the log has decided.
func (r *request) decide() {
	switch r.result.Code {
	case command.OK, command.Repeated, command.Quarantined:
		r.code = diameter.Success
	case command.Refused:
		r.code, r.why = codeOf(r.result.Reason), r.result.Reason.String()
		if r.code == diameter.RatingFailed { // RFC 8506, section 9.2, requires an AVP
			r.failed = &diameter.AVP{Code: avp.MultipleServicesCreditControl}
		}
	case command.OutOfOrder:
		r.code, r.why = diameter.UnableToComply, "Session-Id and CC-Request-Number are those of another request"
	default:
		r.code = diameter.TooBusy
	}
}

func codeOf(reason command.Reason) uint32 {
	switch reason {
	case command.ReasonNone:
		return diameter.Success
	case command.ReasonUnknown:
		return diameter.UserUnknown
	case command.ReasonNoBalance, command.ReasonUnpaid, command.ReasonOverLimit, command.ReasonMaximum:
		return diameter.CreditLimitReached
	case command.ReasonBarred, command.ReasonTerminated, command.ReasonPaused, command.ReasonSuspended, command.ReasonBarredZone,
		command.ReasonAborted, command.ReasonSessionLimit, command.ReasonMoving:
		return diameter.ServiceDenied
	case command.ReasonService, command.ReasonDestination, command.ReasonUnit, command.ReasonNoOffering, command.ReasonOneByOne:
		return diameter.RatingFailed
	case command.ReasonNoSession:
		return diameter.UnknownSession
	case command.ReasonBacklog, command.ReasonFenced:
		return diameter.TooBusy
	}
	return diameter.UnableToComply
}

func (r *request) writeCredit(w *diameter.Writer) {
	const failoverSupported, microUnits = 1, 1<<32 - 6 // the exponent -6
	w.Uint32(avp.AuthApplicationID, diameter.AppCreditControl)
	w.Uint32(avp.CCRequestType, r.requestType)
	w.Uint32(avp.CCRequestNumber, r.credit.Number)
	kind, a := r.credit.Kind, r.result.Answer()
	if kind == command.CreditInitial {
		w.Uint32(avp.CCSessionFailover, failoverSupported)
	}
	for i := 0; i < min(len(a.Grants), len(r.labels)) && kind != command.CreditTerminate; i++ {
		if r.single {
			writeGrant(w, &a.Grants[i], a.Receipt)
			break
		}
		r.labels[i].write(w, a.Grants[i], a.Receipt)
	}
	switch {
	case r.code != diameter.Success || kind < command.CreditDebit:
	case kind == command.CreditCheck && a.Enough:
		w.Uint32(avp.CheckBalanceResult, 0)
	case kind == command.CreditCheck:
		w.Uint32(avp.CheckBalanceResult, 1)
	default:
		cost := w.Open(avp.CostInformation)
		value := w.Open(avp.UnitValue)
		w.Uint64(avp.ValueDigits, uint64(a.Cost))
		w.Uint32(avp.Exponent, microUnits)
		w.End(value)
		w.Uint32(avp.CurrencyCode, currencyNumber(a.Currency))
		w.End(cost)
	}
}

// write answers for a group. Services that have asked by their Service-Identifier get equal shares of its grant, since
// they have one reservation.
func (l *label) write(w *diameter.Writer, g command.Grant, receipt string) {
	services := l.asking
	if l.whole || len(services) == 0 {
		services = []uint32{l.service}
	}
	shares := int64(len(services))
	for _, n := range [...]*int64{&g.Seconds, &g.Bytes, &g.Threshold} {
		*n = (*n + shares - 1) / shares
	}
	for _, service := range services {
		at := w.Open(avp.MultipleServicesCreditControl)
		writeGrant(w, &g, receipt)
		if l.hasService && !l.hasGroup || !l.whole && len(l.asking) > 0 {
			w.Uint32(avp.ServiceIdentifier, service)
		}
		if l.hasGroup {
			w.Uint32(avp.RatingGroup, l.group)
		}
		w.Uint32(avp.ResultCode, codeOf(g.Reason))
		w.End(at)
	}
}

func writeGrant(w *diameter.Writer, g *command.Grant, receipt string) {
	const terminate = 0 // Final-Unit-Action
	if receipt != "" {
		w.Text(tgpp|avp.RefundInformation, receipt)
	}
	if g.Units == (command.Units{}) {
		return
	}
	short := func(n int64) uint32 { return uint32(min(n, math.MaxUint32)) }
	at := w.Open(avp.GrantedServiceUnit)
	if g.Seconds > 0 {
		w.Uint32(avp.CCTime, short(g.Seconds))
	}
	if g.Bytes > 0 {
		w.Uint64(avp.CCTotalOctets, uint64(g.Bytes))
	}
	if g.Events > 0 {
		w.Uint64(avp.CCServiceSpecificUnits, uint64(g.Events))
	}
	w.End(at)
	if g.Validity > 0 {
		w.Uint32(avp.ValidityTime, short(g.Validity))
	}
	switch {
	case g.Final:
		at = w.Open(avp.FinalUnitIndication)
		w.Uint32(avp.FinalUnitAction, terminate)
		w.End(at)
	case g.Threshold > 0 && g.Bytes > 0:
		w.Uint32(tgpp|avp.VolumeQuotaThreshold, short(g.Threshold))
	case g.Threshold > 0:
		w.Uint32(tgpp|avp.TimeQuotaThreshold, short(g.Threshold))
	}
}

// noteCredit counts a request for its NAS. The start of a session and a debit are logins in the login log.
func (c *conn) noteCredit(r *request) {
	e := aaa.PeerEvent{Kind: aaa.PeerReport}
	login := r.credit.Kind == command.CreditInitial || r.credit.Kind == command.CreditDebit
	switch {
	case r.code == diameter.TooBusy:
		e.Kind = aaa.PeerBusy
	case login && (r.code == diameter.Success || r.result.Code == command.Refused):
		e.Kind, e.Reason, e.Station = aaa.PeerLogin, r.result.Reason, r.credit.Calling
		if ids := r.credit.Identities; len(ids) > 0 {
			c.s.log.View(func(s *fsm.State) { e.Login = s.CreditLogin(ids) })
			if e.Login == "" {
				e.Login = ids[0].Value
			}
		}
	}
	c.note(e)
}
