package check

import (
	"context"
	"strings"

	"meridian/internal/takeover/pack"
)

func (c *checker) readHistory(ctx context.Context) error {
	return each(ctx, c, func(row pack.PastState) {
		s := c.byID[row.Subscription]
		switch status := strings.ToLower(row.Status); {
		case s == nil:
			c.bad(one("", row.Origin, 0), "The history names subscription %q, which is not in the package.", row.Subscription)
		case status == "paused":
			s.pausedAt = max(s.pausedAt, unix(row.Time))
		case status == "active":
			s.activeAt = max(s.activeAt, unix(row.Time))
		}
	})
}
