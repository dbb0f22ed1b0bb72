package contract

import (
	"slices"

	"meridian/internal/money"
	"meridian/internal/tariff"
)

// Pause is a suspension from one instant until another, which is 0 if it has no planned end.
type Pause struct{ From, Until int64 }

// plenty is the money of a forecast, which assumes that every fee is paid on time.
const plenty = tariff.MaxPrice

func (x Position) paused() bool {
	return slices.ContainsFunc(x.Pauses, func(p Pause) bool { return p.From <= x.Now && (p.Until == 0 || x.Now < p.Until) })
}

func (x Position) stopped() bool { return x.Barred || x.paused() }

// inForce returns the version that is in force now, linked to the one that the contract is on.
func (x Position) inForce() *Plan {
	p := x.Plan.At(x.Now)
	if p == x.Plan {
		return p
	}
	return p.Follow(x.Plan.current(x.State), p.Since)
}

// Forward returns the position at a later instant, and the fees less refunds until then. It follows the scheduled
// pauses and versions.
func (x Position) Forward(at int64) (_ Position, fees money.Amount, err error) {
	for x.Now < at {
		var sum money.Amount
		was := x.paused()
		x.Now, x.Money = x.nextStep(at), plenty
		switch {
		case x.paused() && !was:
			x, sum, err = x.Suspended()
		case x.Unpaid || x.stopped(): // no fee falls due while the service is stopped
		default:
			if was {
				x.State = x.State.Clone()
				x.Plan = x.inForce()
				x.Plan.Sync(x.State, x.Now)
				x.Plan.Resume(x.State, x.Now)
			}
			x, err = x.Renewed()
			sum = plenty - x.Money
		}
		if err != nil {
			return x, 0, err
		}
		fees += sum
	}
	x.Money = plenty
	return x, fees, nil
}

// nextStep is the next instant, up to limit, at which Forward looks at the contract. It stops just before a pause too,
// because a pause comes before a renewal of the same instant.
func (x Position) nextStep(limit int64) int64 {
	next := min(x.Now+secondsPerDay, limit)
	for _, p := range x.Pauses {
		for _, at := range [...]int64{p.From - 1, p.From, p.Until} {
			if at > x.Now {
				next = min(next, at)
			}
		}
	}
	return next
}

// Suspended returns the position after a pause has started now, and its charges less refunds.
func (x Position) Suspended() (Position, money.Amount, error) {
	x.Plan = x.inForce()
	x.State = x.begun()
	closing, err := x.Plan.Suspend(x.State, x.facts(x.Plan), x.Now)
	var q Quote
	q.close(closing)
	return x, Total(q.Closing), err
}
