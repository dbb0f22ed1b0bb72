package reports

import (
	"context"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// completeARPU corrects the ARPU of a period that is under way, whose later fees and usage are still missing. The running
// month gets that of the month's length that ends today, and a longer period that of its days so far.
func (s *Service) completeARPU(ctx context.Context, tx store.Tx, p plan, c catalog, out *ReportResult) error {
	today := s.today()
	if p.name != arpuName || today.Before(p.period.first) || !today.Before(p.period.last()) {
		return nil
	}
	tomorrow, month := today.AddDate(0, 0, 1), namedPeriod("this_month", today)
	lastMonth := period{tomorrow.AddDate(0, 0, -month.days()), tomorrow}
	byMonth := slices.Contains(p.keys, "month")
	p.keys = slices.DeleteFunc(slices.Clone(p.keys), func(key string) bool { return key == "month" })
	p.sort, p.nonzero, p.offset, p.limit = p.measures[0].name, "", 0, maxRows
	replace := func(days period, items, totals []row) error {
		if len(items)+len(totals) == 0 {
			return nil
		}
		part := p
		part.period = days
		key := func(r row) string {
			return strings.Join(db.Column(p.keys, func(k string) string { return r[k] }), "\x1f")
		}
		found, foundTotals, err := s.readOnce(ctx, tx, part, c, nil)
		copyARPU(items, found, key)
		copyARPU(totals, foundTotals, func(r row) string { return r["currency"] })
		return err
	}
	whole := out.Items
	if byMonth {
		running := slices.DeleteFunc(slices.Clone(out.Items), func(r row) bool { return r["month"] != month.month() })
		if err := replace(lastMonth, running, nil); err != nil {
			return err
		}
		whole = nil
	}
	switch {
	case p.period.days() > 31 && p.period.first.Before(lastMonth.first):
		return replace(period{p.period.first, tomorrow}, whole, out.Totals)
	case p.period.days() >= month.days():
		return replace(lastMonth, whole, out.Totals)
	}
	return nil
}

func copyARPU(to, from []row, key func(row) string) {
	found := make(map[string]row, len(from))
	for _, r := range from {
		found[key(r)] = r
	}
	for _, r := range to {
		if other := found[key(r)]; other != nil {
			r["earned_arpu"] = other["earned_arpu"]
		}
	}
}
