package contract_test

import (
	"testing"

	"meridian/internal/pure/contract"
)

func TestABarredServiceThatChangesAtItsPeriodsEndGetsNothingBack(t *testing.T) {
	for _, fee := range []string{"fee 31.00 month calendar days unused", "fee 31.00 month"} {
		for beforeLevel9, want := range map[bool]int{false: 0, true: 1} {
			s := subscriber{t: t, plan: offering(t, "old", 1, fee)}
			s.plan.Before.RefundsLastBarredDay = beforeLevel9
			s.plan.Activate(&s.state, berlin(t, "01-01"))
			s.renew(berlin(t, "01-01"))
			s.state.Pause(berlin(t, "01-10"))
			to := offering(t, "new", 1, "fee 62.00 month")
			givenBack, err := contract.Change(s.plan, to, &s.state, nil, s.state.Parts[0].Next-1)
			if err != nil {
				t.Fatal(err)
			}
			if len(givenBack) != want {
				t.Errorf("%s, before level 9 %t: %+v is given back, want %d entries", fee, beforeLevel9, givenBack, want)
			}
		}
	}
}
