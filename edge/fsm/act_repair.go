package fsm

import (
	"cmp"
	"slices"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/local"
	"meridian/internal/pure/region/loginrule"
)

// repairDone, with an action's id, is a record that is only ever due. Until then a repeated command is recognised.
const (
	repairDone     = "repair/done/"
	repairDoneLife = 86400
)

// Repaired reports whether the repair with this id was done within the last day.
func (s *State) Repaired(id string) bool { return s.records[dueRecord+repairDone+id] != "" }

// actOnRepair executes the actions of repairs. sub is nil if the action names no subscription.
func (s *State) actOnRepair(a *local.Action, sub *Subscription) (_ command.Result, known bool) {
	ofNAS := a.Kind == local.NASAdded || a.Kind == local.NASChanged
	if !ofNAS && a.Kind != local.PasswordReset && a.Kind != local.BindingReset && a.Kind != local.BarLifted {
		return command.Result{}, false
	}
	asked, readable := local.ReadRepair(cmp.Or(a.Data, "{}"))
	var why local.Refusal
	switch {
	case s.Repaired(a.ID):
		return command.Result{Code: command.Repeated}, true
	case !readable || a.By != local.Staff || ofNAS != (sub == nil) || ofNAS != (a.Target != ""):
		why = local.Invalid
	case s.Mode == command.Connected:
		why = local.RepairConnected
	case len(s.repairs) >= local.MaxRepairs:
		why = local.TooManyRepairs
	case ofNAS:
		why = s.repairNAS(a, &asked.After)
	case a.Kind == local.PasswordReset:
		why = s.resetPassword(a, sub, &asked.After)
	case a.Kind == local.BindingReset:
		why = s.resetBinding(a, sub, asked.After.MAC)
	default:
		why = s.liftBar(a, sub)
	}
	if why != "" {
		return command.Refuse(why), true
	}
	s.wakeRecord(repairDone+a.ID, s.seconds()+repairDoneLife)
	return command.Result{}, true
}

// writeRepair writes the entry of a repair, and keeps the repair in force.
func (s *State) writeRepair(a *local.Action, change *local.Repair, key repairKey, r *repair) {
	if a.Data = ""; change != nil {
		a.Data = change.Data()
	}
	s.writeAction(a)
	r.Seq, r.At, r.By = s.Seq, s.seconds(), a.Login
	s.putRepair(key, r)
}

// repairNAS adds a NAS, or changes the values that are given.
func (s *State) repairNAS(a *local.Action, to *local.Values) local.Refusal {
	now, _ := s.NAS(a.Target)
	now.ID = a.Target
	switch adding := a.Kind == local.NASAdded; {
	case adding && now.Address != "":
		return local.NASExists
	case !adding && now.Address == "":
		return local.NASUnknown
	case adding && (to.Address == "" || len(to.Secret) == 0):
		return local.Invalid
	}
	for id, other := range s.nas { // any one gives the same result
		if to.Address != "" && other.Address == to.Address && id != a.Target {
			return local.AddressTaken
		}
	}
	key, centres := repairKey{nasRepair, a.Target}, now
	if earlier := s.repairs[key]; earlier != nil {
		centres = earlier.Row
	}
	var change local.Repair
	set := func(field *string, value string) (before, after string) {
		if value == "" || value == *field {
			return "", ""
		}
		before, *field = *field, value
		return before, value
	}
	change.Before.Address, change.After.Address = set(&now.Address, to.Address)
	change.Before.Vendor, change.After.Vendor = set(&now.Vendor, to.Vendor)
	change.Before.CoA, change.After.CoA = set(&now.CoA, to.CoA)
	if len(to.Secret) > 0 {
		change.Before.Secret, change.After.Secret, now.Secret = now.Secret, to.Secret, to.Secret
	}
	s.writeRepair(a, &change, key, &repair{Row: centres})
	s.setNAS(&now)
	s.noteNASRepair()
	return ""
}

func (s *State) resetPassword(a *local.Action, sub *Subscription, to *local.Values) local.Refusal {
	if len(to.Secret) == 0 {
		return local.Invalid
	}
	change := local.Repair{After: local.Values{Secret: to.Secret}}
	change.Before.Secret, _ = s.credentials(sub)
	s.writeRepair(a, &change, repairKey{passwordRepair, sub.ID}, &repair{Values: local.Values{Secret: to.Secret, NTHash: to.NTHash}})
	return ""
}

// resetBinding forgets what was learned, and puts mac in the place of the address that staff have set.
func (s *State) resetBinding(a *local.Action, sub *Subscription, mac string) local.Refusal {
	b := s.Binding(sub.ID)
	switch {
	case mac != loginrule.ParseMAC(mac):
		return local.Invalid
	case b.Exempt || b.MAC == "" && s.Learned(sub.ID).Under(b.Reset) == (loginrule.Place{}):
		return local.NotBound
	}
	s.dropRecord(bindingRecord + sub.ID)
	change := local.Repair{Before: local.Values{MAC: b.MAC}, After: local.Values{MAC: mac}}
	s.writeRepair(a, &change, repairKey{bindingRepair, sub.ID}, &repair{Values: change.After})
	return ""
}

// liftBar has a subscription served although it is barred or suspended for debt. Its contract stays paused, so the
// lift charges no fee and leaves nothing for the centre to adopt.
func (s *State) liftBar(a *local.Action, sub *Subscription) local.Refusal {
	switch {
	case a.Until <= s.seconds() || a.Until > s.seconds()+local.MaxLiftHours*3600:
		return local.Invalid
	case !sub.stopped():
		return local.NotBarred
	case slices.ContainsFunc(sub.pauses(), func(p feed.Pause) bool { return p.Cause != feed.PauseDebt }):
		return local.OnHoliday
	}
	key := repairKey{liftRepair, sub.ID}
	s.writeRepair(a, nil, key, &repair{Until: a.Until})
	s.wakeRecord(key.record(), a.Until)
	s.wakeGarden(sub)
	return ""
}

// lifted reports whether a subscription is served only because of a lift.
func (s *State) lifted(sub *Subscription) bool {
	return sub.stopped() && s.repairs[repairKey{liftRepair, sub.ID}] != nil
}

// orderEndsLift lets an executed order that stops a subscription win over a lift.
func (s *State) orderEndsLift(sub *Subscription, o *feed.Order) {
	key := repairKey{liftRepair, sub.ID}
	if s.repairs[key] != nil && (o.Action == feed.ActionBar || o.Action == feed.ActionPause) {
		s.dropRepair(key)
		s.writeAction(&local.Action{ID: "order/" + o.ID, Kind: local.BarRestored, By: local.Region, Account: sub.Account, Subscription: sub.ID, Target: o.ID})
	}
}

// repairDue ends a lift. It runs when a record of these actions is due: see wakeRecord.
func (s *State) repairDue(record string) {
	key, _ := repairKeyOf(record)
	if s.repairs[key] == nil {
		return
	}
	s.dropRepair(key)
	if sub := s.subscriptions.get(key.id); sub != nil && sub.stopped() {
		for _, sess := range sub.open() {
			s.enforceStanding(sess)
		}
	}
}
