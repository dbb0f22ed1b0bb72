package reports

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices/charged"
	"meridian/central/office/kit/loop"
	"meridian/central/office/platform/projection/rollup"
)

// Limits of the monthly rows.
const (
	keptYears  = 10     // before the present one
	monthBatch = 20_000 // accounts times months that are computed at once
	staleBatch = 50_000 // notes that one refresh takes in
)

// monthSettings is what the monthly rows depend on besides their source.
type monthSettings struct {
	First  time.Time   `json:"First"`  // a month
	Last   time.Time   `json:"Last"`   // a month
	Always string      `json:"Always"` // what all months depend on
	Turns  []time.Time `json:"Turns"`  // when list prices have changed so far
}

// parseMonthSettings returns the zero value for a roll-up that has not begun.
func parseMonthSettings(text string) (s monthSettings) {
	_ = json.Unmarshal([]byte(text), &s)
	return s
}

// oldest is the earliest that First can be.
func (s monthSettings) oldest() time.Time {
	return time.Date(s.Last.Year()-keptYears, time.January, 1, 0, 0, 0, 0, time.UTC)
}

// services returns the rules and the zone of the rows, or the zero value.
func (s monthSettings) services() (services serviceSettings) {
	_ = json.Unmarshal([]byte(s.Always), &[]any{new(taxSettings), &services})
	return services
}

func (s *Service) monthSettings(
	ctx context.Context, tx store.Tx, c catalog, tax taxSettings, services serviceSettings,
) (monthSettings, error) {
	turns := db.Column(services.Versions, func(us int64) time.Time { return time.UnixMicro(us).UTC() })
	for _, span := range tax.Spans {
		turns = append(turns, span.From, s.midnight(span.From).UTC().Truncate(time.Minute))
	}
	services.Versions = nil
	out := monthSettings{Last: monthOf(s.today()), Always: jsonOf([]any{tax, services, c.feeCodes()[""]})}
	oldest := out.oldest()
	out.Turns = slices.DeleteFunc(turns, func(t time.Time) bool { return t.Before(oldest) || !t.Before(s.env.Now()) })
	known := parameters{"zone": {"TEXT", s.zone.String()}, "oldest": {"DATE", oldest}, "last": {"DATE", out.Last}}
	sql, args := known.bind(`SELECT greatest(@oldest, least(@last, ` + charged.FirstDay + `,
		(SELECT ` + dayOfMicros(`min(created_at)`) + ` FROM published.accounts),
		(SELECT ` + dayOfMicros(`min(created_at)`) + ` FROM published.subscriptions),
		(SELECT ` + dayOf(`min(history_from)`) + ` FROM branch_list)))`)
	first, err := db.Value[time.Time](ctx, tx, "find the first month", sql, args...)
	out.First = monthOf(first)
	return out, err
}

// A note's key and a walk's position are both a first month, a space and an account.
func splitPosition(text string) (month time.Time, account string) {
	name, account, _ := strings.Cut(text, " ")
	month, _ = time.Parse(monthLayout, name) // anything else stands for all months
	return later(month, time.Time{}), account
}

// startWalk returns the position before all accounts. It also covers the months of an unfinished walk.
func startWalk(month time.Time, unfinished *string) *string {
	if unfinished != nil {
		other, _ := splitPosition(*unfinished)
		month = earlier(month, other)
	}
	return new(month.Format(monthLayout) + " ")
}

// renewMonths restarts the roll-up. If only time has passed, the months before that stay as they are.
func renewMonths(ctx context.Context, tx store.Tx, v rollup.View, settings string) error {
	old := v.States[corerows.MonthsChanged]
	was, now := parseMonthSettings(old.Settings()), parseMonthSettings(settings)
	from := earlier(was.Last, now.Last)
	for _, turn := range now.Turns {
		if !slices.ContainsFunc(was.Turns, turn.Equal) {
			from = earlier(from, turn.AddDate(0, 0, -1))
		}
	}
	rebuilt := v.Outdated(old.Name, old.Settings()) // the projections have another generation
	if rebuilt || was.Always != now.Always || now.First.Before(was.First) {
		from = time.Time{}
	}
	state := v.Renewed(corerows.MonthsChanged, settings)
	state.Walk = startWalk(from, old.Walk)
	if !rebuilt {
		state.Edition = old.Edition
		return state.Save(ctx, tx)
	}
	if err := state.Save(ctx, tx); err != nil {
		return err
	}
	// The totals count only the rows of the present edition, so this repairs any damage to either table.
	_, err := db.Exec(ctx, tx, "clear the months' totals", `DELETE FROM rollup_month_totals WHERE month >= $1`, from)
	return err
}

// refreshMonths walks over all accounts, for what changes without a note of the account: usage, traffic, tickets, lost
// time, the centre's own charges, and the days that pass. Reports read none of those from the monthly rows.
func (s *Service) refreshMonths(ctx context.Context) error {
	if err := loop.Drain(s.rollMonths)(ctx); err != nil { // a long walk must not begin again
		return err
	}
	if err := s.startRefresh(ctx); err != nil {
		return err
	}
	if err := s.noteReviews(ctx); err != nil {
		return err
	}
	return loop.Drain(s.rollMonths)(ctx)
}

func (s *Service) startRefresh(ctx context.Context) error {
	s.roller.months.Lock()
	defer s.roller.months.Unlock()
	var state rollup.State
	var stale []rollup.Change
	err := s.env.DB.View(ctx, "reports.stale", func(ctx context.Context, tx store.Tx) error {
		v, err := rollup.Read(ctx, tx)
		if err != nil {
			return err
		}
		state = v.States[corerows.MonthsChanged]
		stale, err = rollup.Pending(ctx, tx, corerows.MonthsStale, staleBatch)
		return err
	})
	if err != nil {
		return err
	}
	if state.Name == "" {
		return nil
	}
	from := s.today().AddDate(0, 0, -1)
	if len(stale) > 0 {
		day, _ := time.Parse(time.DateOnly, stale[0].Key) // NoteDays wrote it
		from = earlier(from, day)
	}
	state.Walk = startWalk(from, state.Walk)
	return (&monthsBatch{state: state, changes: stale}).store(ctx, s.env.DB)
}
