package edge

import (
	"cmp"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"
	"unicode"

	"meridian/edge/fsm"
	"meridian/internal/pure/region/local"
	"meridian/internal/pure/region/uptime"
)

// outageRequest is the body of POST /v1/outages. The reason becomes the outage's title.
type outageRequest struct {
	RepairRequest
	NAS       string    `json:"nas,omitempty"`
	Prefix    string    `json:"prefix,omitempty"`
	StartedAt time.Time `json:"started_at,omitzero"`
}

// outageEnd is the body of POST /v1/outages/end.
type outageEnd struct {
	RepairRequest
	ID      string    `json:"id"`
	EndedAt time.Time `json:"ended_at,omitzero"`
}

type outageView struct {
	ID        string    `json:"id"`
	Title     string    `json:"title"`
	NAS       string    `json:"nas,omitempty"`
	Prefix    string    `json:"prefix,omitempty"`
	StartedAt time.Time `json:"started_at"`
	EndedAt   time.Time `json:"ended_at,omitzero"`
	Planned   bool      `json:"planned,omitempty"` // it has not begun, so ending it cancels it
}

func viewOutage(o uptime.Outage) outageView {
	return outageView{ID: o.ID, Title: o.Title, NAS: o.NAS, Prefix: o.Prefix,
		StartedAt: timeOrZero(o.From), EndedAt: timeOrZero(o.Until)}
}

func (n *Node) outages() (all []uptime.Outage, now int64) {
	n.store.View(func(s *fsm.State) { all, now = s.Outages(), time.UnixMicro(s.Now).Unix() })
	if n.cfg.Sandbox != nil { // an offline region follows an advance only at its next tick
		now = n.now().Unix()
	}
	return all, now
}

func (n *Node) getOutages(w http.ResponseWriter, _ *http.Request) {
	all, now := n.outages()
	views := make([]outageView, len(all))
	for i, o := range all {
		views[i] = viewOutage(o)
		views[i].Planned = o.From > cmp.Or(o.Until, now)
	}
	n.answer(w, map[string]any{"outages": views})
}

// pastInstant returns the Unix second of a time between earliest and now, which is its default. The user's clock may be
// a minute ahead.
func pastInstant(at time.Time, earliest, now int64) (_ int64, ok bool) {
	if at.IsZero() {
		return now, true
	}
	return min(at.Unix(), now), at.Unix() >= earliest && at.Unix() <= now+60
}

func (n *Node) postOutage(w http.ResponseWriter, r *http.Request) {
	var in outageRequest
	if !n.readBody(w, r, &in, `{"reason":"OLT 7 has no power","nas":"bng-1","prefix":"olt-7"}`) {
		return
	}
	_, now := n.outages()
	var registered bool
	n.store.View(func(s *fsm.State) { _, registered = s.NAS(in.NAS) })
	from, timely := pastInstant(in.StartedAt, now-uptime.MaxPastDays*86400, now)
	switch {
	case in.NAS != "" && !registered:
		n.badField(w, "nas", "the region has no such NAS", "check the id, or leave it out for the whole region")
	case len(in.Prefix) > uptime.MaxPrefix || strings.ContainsFunc(in.Prefix, unicode.IsControl):
		n.badField(w, "prefix", "it is too long, or has a control character", "give the start of a port or circuit id")
	case !timely:
		n.badField(w, "started_at", "it is not within the last 30 days", "correct it, or omit it to use the current time")
	default:
		user, _ := callerOf(r) // guard has let the user in
		id := n.repairID(user.User, in)
		o := uptime.Outage{ID: id, Title: strings.TrimSpace(in.Reason), NAS: in.NAS,
			Prefix: strings.TrimSpace(in.Prefix), From: from}
		data, _ := json.Marshal(o) // texts and numbers always encode
		n.actOnOutage(w, r, local.Action{ID: id, Kind: uptime.Declared, Reason: in.Reason, Data: string(data)}, o)
	}
}

func (n *Node) postOutageEnd(w http.ResponseWriter, r *http.Request) {
	var in outageEnd
	if !n.readBody(w, r, &in, `{"id":"…","reason":"the power is back"}`) {
		return
	}
	all, now := n.outages()
	o := uptime.Outage{ID: in.ID} // the log refuses one that is not ongoing
	if i := slices.IndexFunc(all, func(o uptime.Outage) bool { return o.ID == in.ID }); i >= 0 {
		o = all[i]
	}
	until, timely := pastInstant(in.EndedAt, o.From, now)
	if !timely {
		n.badField(w, "ended_at", "it is before the start, or in the future", "correct it, or omit it to use the current time")
		return
	}
	user, _ := callerOf(r) // guard has let the user in
	o.Until = cmp.Or(o.Until, until)
	n.actOnOutage(w, r, local.Action{ID: n.repairID(user.User, in), Kind: uptime.Ended, Reason: in.Reason, Until: until}, o)
}

// actOnOutage does an action, and responds with its outage once this node lists it.
func (n *Node) actOnOutage(w http.ResponseWriter, r *http.Request, a local.Action, o uptime.Outage) {
	a.Target = o.ID
	words := refusalWords{
		uptime.TooMany:    {"200 outages wait for the centre", "restore the link to the centre"},
		uptime.NotOngoing: {"id: the region has no such ongoing outage", "find it with GET /v1/outages"},
	}
	if n.actAsStaff(w, r, a, words) {
		n.awaitAction(r.Context(), a.ID)
		n.answer(w, viewOutage(o))
	}
}
