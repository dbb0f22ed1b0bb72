package moves

import (
	"time"

	"meridian/internal/contract"
)

// Renewal returns the end of the period that a service has just before an instant. ok is false if none is running.
func Renewal(p contract.Position, from time.Time) (at time.Time, ok bool, _ error) {
	p, _, err := p.Forward(from.Unix() - 1)
	if err != nil {
		return at, false, err
	}
	end, due := p.Plan.Due(p.State)
	if !due { // a stopped service may still have paid days
		end = p.State.PaidUntil(p.Plan)
	}
	return time.Unix(end, 0).In(from.Location()), end > p.Now, nil
}

// when applies the timing rule to a service as it is now.
func (m *Move) when(p contract.Position, now time.Time) (at time.Time, renewal bool, _ error) {
	if m.At.IsZero() {
		return now, false, nil
	}
	at = now
	if m.At.After(now) {
		at = m.At.In(now.Location())
	}
	end, running, err := Renewal(p, at)
	if err != nil {
		return at, false, err
	}
	if running && (m.AtRenewal || end.Equal(at)) {
		return end, true, nil
	}
	return at, false, nil
}
