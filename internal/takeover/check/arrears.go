package check

import (
	"cmp"
	"fmt"
	"time"

	"meridian/internal/takeover/pack"
)

// stoppedService is a service in arrears that is not running at the extract. Meridian charges none of its past days.
type stoppedService struct {
	*subscription
	id          string
	origin      pack.Origin
	from, until int64 // the time in which it may have run for a fee
}

func (c *checker) noteStopped(row pack.Subscription, s *subscription, status string) {
	end := unix(row.EndsAt)
	running := status == "active" && !s.closed && (end == 0 || end > c.now)
	if running || !s.arrears || s.price <= 0 {
		return
	}
	year, month, day := time.Unix(c.now, 0).In(c.p.Location()).Date()
	today := time.Date(year, month, day, 0, 0, 0, 0, c.p.Location()).Unix()
	c.stopped = append(c.stopped, stoppedService{
		subscription: s, id: row.ID, origin: row.Origin,
		from:  max(s.since, s.freeUntil, unix(row.StartsAt)),
		until: min(today, cmp.Or(end, today), cmp.Or(s.account.closedAt, today)),
	})
}

// checkStopped finds the stopped services that have uncharged days. A package does not say when a pause or a bar began,
// so only the operator knows whether those days were served.
func (c *checker) checkStopped() {
	for _, s := range c.stopped {
		from := max(s.from, cmp.Or(s.paidUntil, s.charged.at))
		if from+seconds(time.Minute) >= s.until { // 23:59 means the next day
			continue
		}
		since := "its start"
		if from != 0 {
			since = c.date(from)
		}
		c.add(FeeNotKept, fmt.Sprintln(s.id, "in arrears", from), one(s.account.id, s.origin, s.price),
			"Subscription %q is billed in arrears and has stopped, so its days since %s would never be charged: "+
				"charge any served days in the old system and extract again, or waive this finding if none are left to charge.",
			s.id, since)
	}
}
