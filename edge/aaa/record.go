package aaa

import (
	"cmp"
	"context"
	"log/slog"
	"net/netip"
	"slices"
	"strings"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/edge/packets"
	"meridian/internal/pure/region/local"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/setting/packetlog"
	"meridian/radius"
	"meridian/radius/attr"
)

// Outcomes that the record has, and the login log has not.
var (
	causeInProgress   = cause{LoginDropped, "retransmission", "The NAS repeated a request that was not answered yet."}
	causeResent       = cause{result: packetlog.Resent}
	causeChallenged   = cause{result: packetlog.Challenged}
	causeAcknowledged = cause{result: packetlog.Acknowledged}
)

// ofStranger reports whether a rejection is of a name that anybody may have made up.
func (c *cause) ofStranger() bool {
	return c.reason == rejectCauses[RejectUnknown].reason || c.reason == rejectCauses[RejectCardGuessing].reason
}

func (c *cause) stream() packets.Stream {
	switch {
	case c == &causeAcknowledged:
		return packets.Accounting
	case c.result == LoginAccepted, c == &causeChallenged:
		return packets.Accepted
	case c.result == LoginRejected && !c.ofStranger():
		return packets.Refused
	}
	return packets.Strays
}

func (k *loginKey) entry(source netip.AddrPort, at time.Time) packets.Entry {
	return packets.Entry{
		At: at.UnixNano(), Source: source, Accounting: k.accounting, NAS: k.nas, Login: k.login, Station: k.station,
		Result: k.cause.result, Reason: k.cause.reason, Message: k.cause.message,
		Vouched: k.cause.result == LoginAccepted,
	}
}

// Replied implements radius.Observer.
func (h *Handler) Replied(req *radius.Request, reply radius.Packet, again bool) {
	accounting := req.Code == radius.CodeAccountingRequest
	if accounting && !again {
		h.copyAccounting(req)
	}
	if h.cfg.Record == nil {
		return
	}
	note := req.Note()
	key := loginKey{login: note.Login, nas: req.Client.ID, station: note.Station}
	if note.Outcome == nil && note.Tag == 0 {
		key = keyOf(req.Attributes, req.Client, req.Source, nil)
	}
	key.accounting = accounting
	switch c, decided := note.Outcome.(*cause); {
	case decided:
		key.cause = c
	case again:
		key.cause = &causeResent
	case accounting:
		key.cause = &causeAcknowledged
	default:
		key.cause = &causeChallenged
	}
	e := key.entry(req.Source, h.logins.date(req.Received))
	e.Vouched = e.Vouched || key.cause == &causeAcknowledged && wasOnline(req.Attributes)
	e.Subscription, e.Tag = note.Subscription, note.Tag
	e.Code, e.Identifier, e.Request = req.Code, req.Identifier, req.Attributes
	e.ReplyCode, e.Reply = reply.Code(), reply.Attributes()
	h.cfg.Record.Add(key.cause.stream(), &e)
}

// wasOnline reports whether an accounting request is of a session that came up. Some NAS send a Stop for a refused login.
func wasOnline(l attr.List) bool {
	status, _ := l.Uint32(attr.AcctStatusType)
	seconds, _ := l.Uint32(attr.AcctSessionTime)
	return attr.AcctStatus(status) == attr.AcctStart || attr.AcctStatus(status) == attr.AcctInterim || seconds > 0
}

func (h *Handler) recordDrop(d *radius.Dropped, key *loginKey, now time.Time) {
	e := key.entry(d.Source, h.logins.date(cmp.Or(d.Received, now)))
	e.Code, e.Identifier, e.Request, e.Tag = d.Code, d.Identifier, d.Attributes, d.Note.Tag
	h.cfg.Record.Add(packets.Strays, &e)
}

// noteReport lets the record join an accounting request with what its command does.
func (h *Handler) noteReport(req *radius.Request, c *command.Accounting) {
	if h.cfg.Record == nil {
		return
	}
	note := req.Note()
	note.Login, note.Station, note.Tag = c.Login, c.CallingStation, tagOf(c)
	if c.Details.Resolved {
		note.Subscription = c.Details.Subscription
	}
}

// noteWithoutPacket adds a line to the login log that is of no single RADIUS packet.
func (h *Handler) noteWithoutPacket(key loginKey, at time.Time) {
	h.logins.add(key, at)
	e := key.entry(netip.AddrPortFrom(key.source, 0), at)
	h.cfg.Record.Add(key.cause.stream(), &e)
}

// Identify is packets.Config.Identify. A name that is no login may be a password in the wrong field. It is kept only if
// the NAS has made it from the line's identifiers, or if another server has vouched for it. The code of a hotspot card
// is a password too.
func (h *Handler) Identify(e *packets.Entry, name string) (keep bool) {
	rules := cmp.Or(h.rules.of(e.NAS), &loginrule.Rules{})
	var named string
	h.log.View(func(s *fsm.State) {
		if named = byName(s, rules, name, deviceMAC(e.Request)).ID; named == "" {
			named = s.NamedInAnyCase(strings.TrimSpace(name)).ID
		}
	})
	e.Subscription = cmp.Or(e.Subscription, named)
	switch {
	case named != "", namesTheLine(e.Request, name):
		return true
	case e.Subscription != "": // it was accepted for its line, whatever the name
		return false
	}
	return e.Vouched && len(local.Digits(name)) != local.HotspotDigits
}

// namesTheLine reports whether a name is the device's MAC address, or has an identifier that only the network knows.
func namesTheLine(l attr.List, name string) bool {
	if mac := loginrule.ParseMAC(name); mac != "" && mac == deviceMAC(l) {
		return true
	}
	const shortest = 4 // a shorter identifier may be in a password by chance
	circuit, remote := agentIDs(l)
	imsi, _ := l.VSA(vendor3GPP, gppIMSI)
	return slices.ContainsFunc([]string{circuit, remote, portOf(l), string(imsi)}, func(id string) bool {
		return len(id) >= shortest && strings.Contains(name, id)
	})
}

// restoredRequests is how many of the newest entries of each stream are read into the login log.
const restoredRequests = 5 * LoginsKept

// restoreLogins reads the login log from the record.
func (h *Handler) restoreLogins(ctx context.Context) {
	type line struct {
		key loginKey
		at  int64
	}
	var lines []line
	causes := allCauses()
	for _, stream := range [...]packets.Stream{packets.Accepted, packets.Refused, packets.Strays} {
		read := 0
		err := h.cfg.Record.Search(ctx, stream, nil, func(e *packets.Entry) bool {
			c := cmp.Or(causes[cause{e.Result, e.Reason, e.Message}], causes[cause{e.Result, e.Reason, ""}])
			if c != nil {
				lines = append(lines, line{at: e.At, key: loginKey{
					login: strings.Clone(e.Login), nas: strings.Clone(e.NAS), station: strings.Clone(e.Station),
					subscription: strings.Clone(e.Subscription),
					source:       e.Source.Addr(), accounting: e.Accounting, restored: true, cause: c,
				}})
			}
			read++
			return read < restoredRequests
		})
		if err != nil {
			h.logger.Warn("the login log is not restored", slog.String("error", err.Error()))
		}
	}
	slices.SortFunc(lines, func(a, b line) int { return cmp.Compare(a.at, b.at) })
	for _, l := range lines {
		h.logins.add(l.key, time.Unix(0, l.at))
	}
}

// allCauses finds the causes of the login log by their value. Each reason is also there without its message, which
// another version may have worded differently.
func allCauses() map[cause]*cause {
	list := []*cause{
		&causeAccepted, &causeGarden, &causeGarbled, &causeDigest, &causeMSCHAP1, &causeSeveral, &causeEAPOff,
		&causeNoIdentity, &causeNoUnit,
	}
	for i := range eapCauses {
		list = append(list, &eapCauses[i].cause)
	}
	for _, table := range [...][]cause{peerCauses[:], dropCauses[:], rejectCauses[:]} {
		for i := range table {
			list = append(list, &table[i])
		}
	}
	byValue := map[cause]*cause{}
	for _, c := range list {
		byValue[*c], byValue[cause{c.result, c.reason, ""}] = c, c
	}
	delete(byValue, cause{})
	return byValue
}
