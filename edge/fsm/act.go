package fsm

import (
	"meridian/edge/command"
	"meridian/internal/pure/region/local"
)

// applyAct checks what all actions share, and hands a copy to its kind. A command can arrive twice, so each kind must
// recognise what it has already done.
func (s *State) applyAct(c *command.Act) command.Result {
	a := c.Action
	a.Node = c.Node
	switch {
	case !s.serving():
		return command.Result{Code: command.NotConfigured}
	case s.Level < command.LevelActions:
		return command.Refuse(local.NeedsLevel)
	case !a.Valid():
		return command.Refuse(local.Invalid)
	case s.BacklogUse() >= backlogFull:
		return command.Refuse(local.BacklogFull)
	}
	var sub *Subscription
	if a.Subscription != "" {
		if sub = s.subscriptions.get(a.Subscription); sub == nil || sub.Terminated || s.moves(sub.Account) {
			return command.Refuse(local.NotServed)
		}
		a.Account = sub.Account
	}
	type rules func(*local.Action, *Subscription) (command.Result, bool)
	for _, kinds := range [...]rules{s.actOnMoney, s.actOnHotspot, s.actOnRepair, s.actOnOutage} {
		if res, known := kinds(&a, sub); known {
			return res
		}
	}
	return command.Refuse(local.Invalid)
}

// writeAction writes the entry of an action that was done. Rules call it too, for what no Act asked for.
func (s *State) writeAction(a *local.Action) {
	a.Offline = s.Mode != command.Connected
	s.emit(a.Entry())
}
