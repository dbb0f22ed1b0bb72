package fsm

import (
	"cmp"
	"encoding/json"
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/local"
	"meridian/internal/pure/region/uptime"
)

// outagesRecord lists, in JSON, the outages that were declared or ended in this region.
const outagesRecord = "outages/own"

// ownOutages returns those of them that the centre's settings do not reflect yet.
func (s *State) ownOutages() (list []uptime.Outage) {
	_ = json.Unmarshal([]byte(cmp.Or(s.records[outagesRecord], "[]")), &list) // actOnOutage wrote it
	return slices.DeleteFunc(list, func(o uptime.Outage) bool {
		row := feed.SettingRef{Kind: uptime.KindOutage, Region: s.Region, Key: o.ID}.ID()
		_, ongoing := s.Setting(uptime.KindOutage, o.ID)
		return s.operators[row] != nil && (o.Until == 0 || !ongoing)
	})
}

// Outages lists the region's outages that are not over, and those whose end the centre lacks. The newest comes first.
func (s *State) Outages() []uptime.Outage {
	own := s.ownOutages()
	all := slices.Clone(own)
	s.EachSetting(uptime.KindOutage, func(id, value string) {
		var o uptime.Outage
		if json.Unmarshal([]byte(value), &o) == nil && !slices.ContainsFunc(own, isOutage(id)) {
			all = append(all, o)
		}
	})
	slices.SortFunc(all, func(a, b uptime.Outage) int { return cmp.Or(cmp.Compare(b.From, a.From), cmp.Compare(a.ID, b.ID)) })
	return all
}

func isOutage(id string) func(uptime.Outage) bool {
	return func(o uptime.Outage) bool { return o.ID == id }
}

// actOnOutage declares or ends an outage. That changes neither money nor service.
func (s *State) actOnOutage(a *local.Action, _ *Subscription) (_ command.Result, known bool) {
	if s.Level < command.LevelOutages || a.Kind != uptime.Declared && a.Kind != uptime.Ended {
		return command.Result{}, false
	}
	if s.Repaired(a.ID) {
		return command.Result{Code: command.Repeated}, true
	}
	o, why := s.outageAfter(a)
	if why != "" {
		return command.Refuse(why), true
	}
	own := append(slices.DeleteFunc(s.ownOutages(), isOutage(o.ID)), o)
	data, _ := json.Marshal(o) // texts and numbers always encode
	a.Data = string(data)
	switch {
	case len(own) > uptime.MaxDeclared:
		return command.Refuse(uptime.TooMany), true
	case !a.Valid():
		return command.Refuse(local.Invalid), true
	}
	record, _ := json.Marshal(own) // the same
	s.putRecord(outagesRecord, string(record))
	s.writeAction(a)
	s.wakeRecord(repairDone+a.ID, s.seconds()+repairDoneLife)
	return command.Result{}, true
}

// outageAfter returns the outage as an action leaves it.
func (s *State) outageAfter(a *local.Action) (o uptime.Outage, why local.Refusal) {
	if a.Kind == uptime.Declared {
		if json.Unmarshal([]byte(a.Data), &o) != nil || o.ID != a.Target {
			return o, local.Invalid
		}
		return o, ""
	}
	all := s.Outages()
	i := slices.IndexFunc(all, isOutage(a.Target))
	if i < 0 || all[i].Until != 0 {
		return o, uptime.NotOngoing
	}
	all[i].Until = a.Until
	return all[i], ""
}
