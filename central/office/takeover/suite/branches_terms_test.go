package suite_test

import (
	"strings"
	"testing"
	"time"

	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
	"meridian/internal/takeover/pack"
)

//meridian:deep
func TestADryRunChecksTheContract(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "terms")
	now := time.Now().UTC().Truncate(time.Second)
	until := time.Date(now.Year(), now.Month()+2, 1, 0, 0, 0, 0, time.UTC)
	type (
		sub = pack.Subscription
		old = pack.Access
	)
	bad := map[string]func(*sub, *old){
		"discount_percent": func(s *sub, _ *old) { s.DiscountPercent = "101" },
		"discount_amount":  func(s *sub, _ *old) { s.DiscountAmount = -eur },
		"exit_fee":         func(s *sub, _ *old) { s.TermUntil, s.ExitFee = until, -eur },
		"term_until":       func(s *sub, _ *old) { s.TermUntil, s.TermFrom = until, until },
		"paused_until":     func(s *sub, _ *old) { s.PausedUntil = until },
	}
	rows := [][]any{
		accessRows("resting", 0, until, func(s *sub, a *old) { s.Status, a.Answer = "paused", pack.Reject }),
		accessRows("halved", 15*eur, until, func(s *sub, a *old) { s.DiscountPercent, a.EndsAt = "50", until.AddDate(0, 1, 0) }),
	}
	for column, change := range bad {
		rows = append(rows, accessRows(column, 0, until, change))
	}
	f.take(now, rows...)
	for _, p := range f.problems(f.run("/dry-runs", "{}")) {
		if p.Severity == branches.Error && strings.Contains(p.Message, p.Account) && p.Remedy != "" {
			delete(bad, p.Account)
		}
	}
	for column := range bad {
		t.Errorf("no error names the bad %s", column)
	}
	// The package cannot read 101 %, so it lacks that row and its login.
	f.Equal("access differences", f.differences(), "discount_percent missing [rules]")
}
