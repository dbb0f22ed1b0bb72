package fsm

import (
	"encoding/json"
	"slices"
	"strings"

	"meridian/edge/command"
	"meridian/internal/pure/charging"
	"meridian/internal/pure/invariant"
	"meridian/internal/pure/tariff"
)

// Keys of the records of flows begin with flowsRecord. They end with their epoch.
const (
	flowsRecord  = "flows/"
	sourceRecord = "flows/source/" // and a NAS: its flowSource
)

// flowSource is the last time in which flows were the source of a NAS's charged bytes. A report or a flow that reaches
// across one of its ends is charged by neither, so no byte is charged twice.
type flowSource struct {
	From    int64    `json:"from"`
	Until   int64    `json:"until"`            // 0 while it lasts
	Before  int64    `json:"before,omitempty"` // the end of the time before this one
	Classes []string `json:"classes"`          // services that the NAS's flows have been charged to
}

// hasFlows reports whether the region has, or has had, an exporter of flows.
func (s *State) hasFlows() bool {
	return s.Level >= command.LevelFlows && s.settings[KindFlows] != nil
}

func (s *State) saveSource(nas string, x *flowSource) {
	value, err := json.Marshal(x)
	invariant.Check(err == nil, "source of NAS %s: %v", nas, err)
	s.putRecord(sourceRecord+nas, string(value))
	s.sources[nas] = x
}

func (s *State) indexSources() {
	for key, value := range s.records {
		if nas, ok := strings.CutPrefix(key, sourceRecord); ok {
			s.sources[nas] = &flowSource{}
			_ = json.Unmarshal([]byte(value), s.sources[nas]) // saveSource wrote it
		}
	}
}

// dropFlowRecords forgets what a new epoch learns again, or might write a second time.
func (s *State) dropFlowRecords() {
	for key := range s.records {
		if strings.HasPrefix(key, flowsRecord) {
			s.dropRecord(key)
		}
	}
}

// setSource follows the setting of an exporter.
func (s *State) setSource(nas string) {
	if !s.hasFlows() {
		return
	}
	s.resetOverlap(nas)
	var chosen struct {
		Charge bool `json:"charge"`
	}
	if value, ok := s.Setting(KindFlows, nas); ok {
		_ = json.Unmarshal([]byte(value), &chosen) // the centre has validated it
	}
	switch x := s.sources[nas]; {
	case chosen.Charge == x.lasts():
	case !chosen.Charge:
		x.Until = max(s.seconds(), 1)
		s.saveSource(nas, x)
	case s.nas[nas] == nil || s.nas[nas].Hour == 0: // RADIUS has charged nothing there
		s.saveSource(nas, &flowSource{})
	case x != nil:
		s.saveSource(nas, &flowSource{From: s.seconds(), Before: x.Until})
	default:
		s.saveSource(nas, &flowSource{From: s.seconds()})
	}
}

func (s *State) setSources() {
	s.EachSetting(KindFlows, func(nas, _ string) { s.setSource(nas) }) // each by itself, so the order decides nothing
}

func (x *flowSource) lasts() bool { return x != nil && x.Until == 0 }

// covers reports whether all of a time lies within the source's.
func (x *flowSource) covers(from, to int64) bool {
	return x != nil && from > x.From && (x.Until == 0 || to < x.Until)
}

// meets reports whether some of a time does, or may lie within an earlier time of flows.
func (x *flowSource) meets(from, to int64) bool {
	return x != nil && (from < x.Before || to > x.From && (x.Until == 0 || from < x.Until))
}

// counts reports whether some component meters the service's sessions in a unit.
func (v *version) counts(unit tariff.Unit) bool {
	return slices.ContainsFunc(v.meters, func(i int) bool { return v.plan.Unit(i) == unit })
}

// isCall reports whether a NAS takes a number for that of a call.
func (s *State) isCall(nas, called string) bool {
	return called != "" && s.nas[nas] != nil && s.nas[nas].Calls != ""
}

// isLine reports whether a session is a subscriber's connection that RADIUS reports.
func (s *State) isLine(sess *Session) bool {
	return sess.credit == nil && !sess.ofFlows() && !s.isCall(sess.nas(), sess.Called)
}

// leftToFlows reports whether flows charge what a RADIUS session used between two times. Flows cannot charge time, so a
// service that is priced by time stays with RADIUS.
func (s *State) leftToFlows(sess *Session, o *version, from, to int64) bool {
	return len(s.sources) > 0 && s.sources[sess.nas()].meets(from, to) && s.isLine(sess) && (o == nil || !o.counts(tariff.Seconds))
}

// unheld reports whether a session needs no hold and no limit, because flows charge it. It gives up what it has.
func (s *State) unheld(sess *Session, o *version) bool {
	if len(s.sources) == 0 || !s.sources[sess.nas()].lasts() || !s.isLine(sess) || o.counts(tariff.Seconds) {
		return false
	}
	s.beforeSession(sess)
	if sess.Limit, sess.HoldUntil = 0, 0; sess.details != nil {
		sess.details.granted = 0
	}
	if len(sess.Hold) > 0 {
		s.releaseHold(&sess.Hold, sess.Account)
	}
	return true
}

// admitAt is admit for a login at a NAS. Where flows are charged, the subscriber must be able to pay something of each
// priced class, and the version that is returned meters no bytes.
func (s *State) admitAt(login, service, nas, called string) (*Subscription, *version, command.Reason) {
	sub, o, reason := s.admit(login, service, nas)
	x := s.sources[nas]
	if reason != command.ReasonNone || !x.lasts() || s.isCall(nas, called) || o.counts(tariff.Seconds) && o.counts(tariff.Bytes) {
		return sub, o, reason
	}
	whole := s.inForce(sub, s.seconds())
	if !s.affordsFlows(sub, o) || slices.ContainsFunc(x.Classes, func(class string) bool { return !s.affordsFlows(sub, whole.of(class)) }) {
		return sub, o, command.ReasonNoBalance
	}
	if o.counts(tariff.Bytes) {
		bare := *o
		bare.meters, o = nil, &bare
	}
	return sub, o, command.ReasonNone
}

// affordsFlows reports whether some more bytes of a service could be paid. It changes nothing, so views may ask.
func (s *State) affordsFlows(sub *Subscription, o *version) bool {
	if o == nil || !o.Metered() || o.counts(tariff.Seconds) {
		return true
	}
	view, at := s, charging.Session{Context: o.context("", s.seconds())}
	if !s.till.preview { // a view of many lines has its scratch memory already
		view = s.previewing()
	}
	view.foresee(&at, sub, o, nil, false)
	return view.previewHold(sub, o, &at, nil) > 0
}
