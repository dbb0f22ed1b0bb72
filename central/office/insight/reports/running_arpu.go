package reports

import (
	"context"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// completeARPU corrects the ARPU of a period that is under way, whose later fees and usage are still missing. The running
// month has none, and a longer period has that of its whole months.
func (s *Service) completeARPU(ctx context.Context, tx store.Tx, p plan, c catalog, out *ReportResult) (err error) {
	today := s.today()
	if p.name != arpuName || today.Before(p.period.first) || !today.Before(p.period.last()) {
		return nil
	}
	month, byMonth := namedPeriod("this_month", today), slices.Contains(p.keys, "month")
	var items, totals []row
	if !p.period.first.After(month.first.AddDate(0, -1, 0)) {
		p.keys = slices.DeleteFunc(slices.Clone(p.keys), func(key string) bool { return key == "month" })
		p.sort, p.nonzero, p.offset, p.limit = p.measures[0].name, "", 0, maxRows
		p.period.end = month.first
		items, totals, err = s.readOnce(ctx, tx, p, c, nil)
	}
	copyARPU(out.Totals, totals, []string{"currency"})
	if byMonth {
		copyARPU(slices.DeleteFunc(slices.Clone(out.Items), func(r row) bool { return r["month"] < month.month() }), nil, nil)
	} else {
		copyARPU(out.Items, items, p.keys)
	}
	return err
}

// copyARPU leaves a row's ARPU empty if no other row has its keys.
func copyARPU(to, from []row, keys []string) {
	key := func(r row) string {
		return strings.Join(db.Column(keys, func(k string) string { return r[k] }), "\x1f")
	}
	found := make(map[string]string, len(from))
	for _, r := range from {
		found[key(r)] = r["earned_arpu"]
	}
	for _, r := range to {
		r["earned_arpu"] = found[key(r)]
	}
}
