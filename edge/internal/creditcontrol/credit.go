package creditcontrol

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/fiorix/go-diameter/v4/diam/avp"

	"meridian/edge/command"
	"meridian/internal/format/diameter"
	"meridian/internal/pure/numbers"
	"meridian/internal/setting/diameter/peer"
)

const tgpp = diameter.TGPP

// Values of CC-Request-Type.
const (
	typeInitial = 1
	typeEvent   = 4
)

// Subscription-Id-Extension and its first member (RFC 8506, section 8.58). The members follow Subscription-Id-Type.
const (
	avpSubscriptionExtension = 659
	avpSubscriptionE164      = 660
)

// maxIdentities is how many names of the subscriber are tried.
const maxIdentities = 8

// label is how a request names a group.
type label struct {
	group, service       uint32
	hasGroup, hasService bool

	ends   bool     // the client gives its quota up
	whole  bool     // a grant is wanted for all services of the group
	asking []uint32 // the services that want a grant of their own
}

// id is the same in every request of a session.
func (l label) id() uint64 {
	if !l.hasGroup && l.hasService {
		return 1<<32 | uint64(l.service)
	}
	return uint64(l.group)
}

// merge adds another Multiple-Services-Credit-Control of the same group.
func (l *label) merge(o *label) {
	l.ends, l.whole = l.ends && o.ends, l.whole || o.whole || len(l.asking) == command.MaxCreditGroups
	if len(o.asking) > 0 && !l.whole && !slices.Contains(l.asking, o.service) {
		l.asking = append(l.asking, o.service)
	}
}

// readCredit makes the command of a Credit-Control-Request. p is nil if the peer has just been removed.
func (r *request) readCredit(body []byte, p *served) {
	c := &r.credit
	var action, user diameter.AVP
	var call, units bool
	for a := range diameter.AVPs(body) {
		switch a.Code {
		case avp.SubscriptionID, avpSubscriptionExtension:
			r.readIdentity(a)
		case avp.UserName:
			user = a
		case avp.RequestedAction: // Open5GS sends it in sessions too
			action = a
		case avp.TerminationCause:
			c.Cause = terminateCause(r.uint32(a))
		case avp.MultipleServicesCreditControl:
			r.readGroup(a)
		case avp.RequestedServiceUnit, avp.UsedServiceUnit:
			units = true
		case tgpp | avp.RefundInformation:
			c.Receipt = r.text(a, command.MaxCreditText)
		case tgpp | avp.ServiceInformation:
			call = r.readService(a.Data)
		}
	}
	r.addIdentity(command.ByName, user)
	r.readKind(action)
	event := c.Kind >= command.CreditDebit
	if r.single = len(c.Groups) == 0 && (units || event); r.single {
		r.readGroup(diameter.AVP{Data: body})
	}
	switch {
	case r.code != 0:
		return
	case p == nil:
		r.code = diameter.UnknownPeer
		return
	case event && len(c.Groups) > 1:
		r.fail(diameter.AVPOccursTooOften, diameter.AVP{Code: avp.MultipleServicesCreditControl}, "an event has one service")
	}
	c.Origin = r.host + " " + r.realm
	if call || event || c.Called != "" {
		r.dropBearer()
	}
	byAPN := p.apns[c.Bearer.APN]
	r.exempt = byAPN == peer.Exempt
	for i, l := range r.labels {
		g := &c.Groups[i]
		if l.hasGroup || l.hasService {
			g.Service = p.services[uint32(g.ID)]
		}
		g.Service = cmp.Or(g.Service, byAPN)
		if c.Bearer.Present && c.Kind == command.CreditUpdate && !l.ends {
			g.Wants = true
		}
		if g.Wants = g.Wants || event; event && g.Want.OfEvents() {
			g.Service = cmp.Or(g.Service, p.Events)
		}
		if call { // also one whose destination is no number
			g.Service = cmp.Or(g.Service, p.calls)
		}
	}
}

func (r *request) readKind(action diameter.AVP) {
	actions := [...]command.CreditKind{command.CreditDebit, command.CreditRefund, command.CreditCheck, command.CreditPrice}
	switch {
	case r.credit.SessionID == "":
		r.missing(avp.SessionID, 1)
	case !r.hasType:
		r.missing(avp.CCRequestType, 4)
	case !r.hasNumber:
		r.missing(avp.CCRequestNumber, 4)
	case r.requestType < typeInitial || r.requestType > typeEvent:
		r.hasType = false
		r.fail(diameter.InvalidAVPValue, diameter.AVP{Code: avp.CCRequestType,
			Data: binary.BigEndian.AppendUint32(nil, r.requestType)}, "CC-Request-Type is 1 to 4")
	case r.requestType != typeEvent:
		r.credit.Kind = command.CreditInitial + command.CreditKind(r.requestType-typeInitial)
	case action.Code == 0:
		r.missing(avp.RequestedAction, 4)
	case r.uint32(action) >= uint32(len(actions)):
		r.fail(diameter.InvalidAVPValue, action, "Requested-Action is 0 to 3")
	default:
		r.credit.Kind = actions[r.uint32(action)]
	}
}

func (r *request) readIdentity(id diameter.AVP) {
	var kind uint32
	var value diameter.AVP
	for a := range r.each(id.Data) {
		switch {
		case a.Code == avp.SubscriptionIDType:
			kind = r.uint32(a)
		case a.Code == avp.SubscriptionIDData:
			value = a
		case a.Code >= avpSubscriptionE164 && a.Code <= avpSubscriptionE164+4:
			kind, value = uint32(a.Code-avpSubscriptionE164), a
		}
	}
	r.addIdentity([...]command.IdentityKind{command.ByMSISDN, command.ByIMSI, command.ByName}[min(kind, 2)], value)
	if kind == 0 && r.credit.Calling == "" {
		r.credit.Calling = number(value.Data)
	}
}

func (r *request) addIdentity(kind command.IdentityKind, a diameter.AVP) {
	id := command.Identity{Kind: kind, Value: r.text(a, command.MaxCreditText)}
	if ids := r.credit.Identities; id.Value != "" && len(ids) < maxIdentities && !slices.Contains(ids, id) {
		r.credit.Identities = append(ids, id)
	}
}

// readGroup reads a Multiple-Services-Credit-Control. Several of one rating group are added up.
func (r *request) readGroup(mscc diameter.AVP) {
	var l label
	var g command.CreditGroup
	for a := range r.each(mscc.Data) {
		switch a.Code {
		case avp.RatingGroup:
			l.group, l.hasGroup = r.uint32(a), true
		case avp.ServiceIdentifier:
			l.service, l.hasService = r.uint32(a), true
		case avp.RequestedServiceUnit:
			g.Wants = true
			g.Want, _ = r.readUnits(a.Data)
		case avp.UsedServiceUnit: // there are two around a change of tariff
			used, in := r.readUnits(a.Data)
			g.Seconds, g.In, g.Out = g.Seconds+used.Seconds, g.In+uint64(in), g.Out+uint64(used.Bytes-in)
			l.ends = l.ends || endsQuota(diameter.Find(a.Data, avpReportingReason))
		case avpReportingReason:
			l.ends = l.ends || endsQuota(a.Data)
		case tgpp | avp.RefundInformation:
			r.credit.Receipt = r.text(a, command.MaxCreditText)
		}
	}
	if l.ends && g.Want == (command.Units{}) {
		g.Wants = false
	}
	if l.whole = g.Wants && !l.hasService; g.Wants && l.hasService {
		l.asking = []uint32{l.service}
	}
	g.ID = l.id()
	c := &r.credit
	switch i := slices.IndexFunc(r.labels, func(other label) bool { return other.id() == g.ID }); {
	case i >= 0:
		r.labels[i].merge(&l)
		sum := &c.Groups[i]
		sum.Wants, sum.Seconds, sum.In, sum.Out = sum.Wants || g.Wants, sum.Seconds+g.Seconds, sum.In+g.In, sum.Out+g.Out
		sum.Want = command.Units{Seconds: sum.Want.Seconds + g.Want.Seconds, Bytes: sum.Want.Bytes + g.Want.Bytes, Events: sum.Want.Events + g.Want.Events}
	case len(c.Groups) == command.MaxCreditGroups:
		r.fail(diameter.AVPOccursTooOften, mscc, "a request has at most 32 rating groups")
	default:
		c.Groups, r.labels = append(c.Groups, g), append(r.labels, l)
	}
}

// readUnits reads a Requested- or Used-Service-Unit. in is the part of the bytes that came from the subscriber.
func (r *request) readUnits(b []byte) (u command.Units, in int64) {
	var out int64
	for a := range r.each(b) {
		switch a.Code {
		case avp.CCTime:
			u.Seconds = int64(r.uint32(a))
		case avp.CCTotalOctets:
			u.Bytes = r.amount(a)
		case avp.CCInputOctets:
			in = r.amount(a)
		case avp.CCOutputOctets:
			out = r.amount(a)
		case avp.CCServiceSpecificUnits:
			u.Events = r.amount(a)
		case avp.CCMoney:
			r.fail(diameter.RatingFailed, a, "CC-Money is not supported: send units, which the server prices")
		}
	}
	u.Bytes = max(u.Bytes, in+out)
	return u, in
}

// readService reads 3GPP's Service-Information (TS 32.299), and reports whether it is of a call.
func (r *request) readService(b []byte) (call bool) {
	c := &r.credit
	for a := range r.each(b) {
		switch a.Code {
		case avp.SubscriptionID:
			r.readIdentity(a)
		case tgpp | avp.IMSInformation:
			call = true
			for part := range r.each(a.Data) {
				switch part.Code {
				case tgpp | avp.CalledPartyAddress:
					c.Called = number(part.Data)
				case tgpp | avp.CallingPartyAddress:
					c.Calling = cmp.Or(number(part.Data), c.Calling)
				}
			}
		case tgpp | avp.SMSInformation:
			c.Called = cmp.Or(number(diameter.Find(a.Data, tgpp|avp.RecipientInfo, tgpp|avp.RecipientAddress, tgpp|avp.AddressData)), c.Called)
		case tgpp | avp.PSInformation:
			r.readBearer(a.Data)
		}
	}
	return call
}

// number returns the telephone number in a text or URI, or "".
func number(data []byte) string {
	n, _ := numbers.Clean(string(data))
	return n
}

// terminateCause returns the Acct-Terminate-Cause for a Termination-Cause (RFC 6733, section 8.15; RFC 7155).
func terminateCause(cause uint32) uint32 {
	const radiusBase = 10
	if cause > radiusBase && cause <= 32 {
		return cause - radiusBase
	}
	return [...]uint32{1: 1, 2: 15, 3: 9, 4: 6, 5: 2, 6: 5, 7: 10, 8: 5, 9: 0}[min(cause, 9)]
}
