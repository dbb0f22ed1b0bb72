package suite_test

import (
	"fmt"
	"testing"
	"time"

	"meridian/central/office/testkit"
	"meridian/internal/takeover/pack"
)

// The offering's fee follows the calendar month. The package has no fees, and a paid time only where a case gives one.
func TestAWaveCountsTheRunningPeriodAsPaid(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "undated")
	now := time.Now().UTC()
	nextFirst := time.Date(now.Year(), now.Month()+1, 1, 0, 0, 0, 0, time.UTC).Unix()
	lastYear := now.AddDate(-1, 0, 0).Truncate(time.Hour)
	cases := []struct {
		service pack.Subscription
		want    int64
	}{
		{pack.Subscription{ID: "active"}, nextFirst},
		{pack.Subscription{ID: "blocked", Status: "blocked"}, nextFirst},
		{pack.Subscription{ID: "suspended", Status: "suspended"}, 0},
		{pack.Subscription{ID: "later", StartsAt: now.AddDate(0, 0, 2)}, 0},
		{pack.Subscription{ID: "dated", PaidUntil: lastYear}, lastYear.Unix()},
	}
	var rows []any
	for _, c := range cases {
		s := c.service
		s.Account, s.Plan, s.Login, s.Password = s.ID, "p", s.ID, "secret"
		rows = append(rows, pack.Customer{ID: s.ID, Name: s.ID}, pack.Account{ID: s.ID, Customer: s.ID, Balance: 50 * eur}, s)
	}
	f.take(now, rows)
	f.Contains(fmt.Sprint(f.problems(f.run("/dry-runs", "{}"))), "the running period counts as paid")
	f.run("/waves", everyone)
	for _, c := range cases {
		f.Equal(c.service.ID, f.Number(`SELECT paid_until FROM subscriptions WHERE login = $1`, c.service.ID), c.want)
	}
}
