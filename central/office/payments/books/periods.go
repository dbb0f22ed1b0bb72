package books

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices/dayend"
	"meridian/internal/web"
)

// maxMonths bounds the list of periods, and the months that one close records singly. Earlier ones are closed with them.
const maxMonths = 120

// closedPeriod is a row of accounting_periods.
type closedPeriod struct {
	Month    string
	ClosedAt time.Time
	ClosedBy string
	Reason   string
	Frozen   struct {
		Entities map[string]string `json:"entities"` // by region
		Shares   []shareBasis      `json:"shares"`
		End      *monthEnd         `json:"month_end,omitempty"` // nil if a release without month-end entries closed it
		Opening  *monthEnd         `json:"opening,omitempty"`
		Checks   []periodCheck     `json:"checks,omitempty"`

		ByPeriods bool `json:"by_periods,omitempty"` // see closes.BeforePeriods
	}
}

// closedPeriods is in the order of the months.
type closedPeriods []closedPeriod

func readPeriods(ctx context.Context, tx store.Tx) (closedPeriods, error) {
	return db.Rows[closedPeriod](ctx, tx, "list closed months",
		`SELECT month, closed_at, closed_by, reason, frozen FROM accounting_periods ORDER BY month`)
}

// lastClosed returns "" if no month is closed.
func lastClosed(ctx context.Context, tx store.Tx) (string, error) {
	return db.Value[string](ctx, tx, "read the last closed month", `SELECT coalesce(max(month), '') FROM accounting_periods`)
}

func (p closedPeriods) last() string {
	if len(p) == 0 {
		return ""
	}
	return p[len(p)-1].Month
}

// covering returns the close that locked a month, or nil if the month is open.
func (p closedPeriods) covering(month string) *closedPeriod {
	if i, _ := slices.BinarySearchFunc(p, month, func(c closedPeriod, m string) int { return cmp.Compare(c.Month, m) }); i < len(p) {
		return &p[i]
	}
	return nil
}

// AccountingPeriod is a calendar month in the installation's time zone.
type AccountingPeriod struct {
	Month     string    `json:"month"`
	State     string    `doc:"running: the month has not ended." enum:"running,open,closed" json:"state"`
	ClosedAt  time.Time `json:"closed_at,omitzero"`
	ClosedBy  string    `json:"closed_by,omitempty"`
	CanReopen bool      `doc:"It is the last closed month." json:"can_reopen"`
	Awaits    []string  `doc:"Regions from which usage of this open month may still come." json:"awaits,omitempty"`
	Drafts    int64     `doc:"Draft invoices that are dated in this open month or before it." json:"drafts,omitempty"`
}

// watermark is the time up to which a region's usage is at the centre, in Unix seconds.
type watermark struct {
	Region string
	Until  int64
}

// readWatermarks leaves out regions that are closed or have never sent an entry.
func readWatermarks(ctx context.Context, tx store.Tx) ([]watermark, error) {
	return db.Rows[watermark](ctx, tx, "read the watermarks", `SELECT r.name AS region, e.closed_until AS until
		FROM published.regions AS r JOIN epochs AS e ON e.region = r.name AND e.epoch = r.epoch
		WHERE NOT r.revoked AND (e.seq > 0 OR e.epoch > 1) ORDER BY r.name`)
}

func (s *service) awaited(marks []watermark, month string) (regions []string) {
	for _, m := range marks {
		if m.Until < startOf(addMonths(month, 1), s.zone).Unix() {
			regions = append(regions, m.Region)
		}
	}
	return regions
}

// firstMonth returns the earliest month that has figures or is closed, within maxMonths of newest.
func firstMonth(ctx context.Context, tx store.Tx, newest string) (string, error) {
	first, err := db.Value[string](ctx, tx, "find the first month", `SELECT least($1::TEXT,
		coalesce((SELECT substr(min(day), 1, 7) FROM book_lines), $1::TEXT), coalesce((SELECT min(month) FROM accounting_periods), $1::TEXT))`, newest)
	return max(first, addMonths(newest, 1-maxMonths)), err
}

func (s *service) periods(ctx context.Context, _ *api.Call, _ struct{}) (out api.List[AccountingPeriod], err error) {
	s.catchUp(ctx, reportWait)
	now := monthOf(s.today())
	err = s.Reports.View(ctx, "books.periods", func(ctx context.Context, tx store.Tx) error {
		closed, err := readPeriods(ctx, tx)
		if err != nil {
			return err
		}
		marks, err := readWatermarks(ctx, tx)
		if err != nil {
			return err
		}
		drafts, err := db.Rows[AccountingPeriod](ctx, tx, "count drafts", `SELECT substr(issue_date::TEXT, 1, 7) AS month, count(*) AS drafts
			FROM published.invoices WHERE number = '' AND issue_date < $1::TEXT::DATE AND issue_date >= $2::TEXT::DATE
			GROUP BY 1`, now+"-01", cmp.Or(closed.last(), "1970-01")+"-01")
		if err != nil {
			return err
		}
		first, err := firstMonth(ctx, tx, now)
		out.Items = nil
		for month := now; month >= min(first, addMonths(now, -1)); month = addMonths(month, -1) {
			p := AccountingPeriod{Month: month, State: "running"}
			if c := closed.covering(month); c != nil {
				p.State, p.ClosedAt, p.ClosedBy, p.CanReopen = "closed", c.ClosedAt, c.ClosedBy, month == closed.last()
			} else if month < now {
				p.State, p.Awaits = "open", s.awaited(marks, month)
				for _, d := range drafts {
					if d.Month <= month {
						p.Drafts += d.Drafts
					}
				}
			}
			out.Items = append(out.Items, p)
		}
		return err
	})
	return out, err
}

// CloseRequest is the request to close an accounting period.
type CloseRequest struct {
	Month          string `json:"-" path:"month"`
	WithoutWaiting bool   `doc:"Close although regions may still send usage of the month. It is then reported in the first open month." help:"close although a region may still send usage of the month" json:"without_waiting,omitempty"`

	Reason        string `doc:"Why the month is closed although a check needs attention." json:"reason,omitempty" maxLength:"200"`
	RequireReason bool   `doc:"Refuse to close without a reason if a check needs attention, as the console does." json:"require_reason,omitempty"`
}

// checkReason takes the checks of all months that the request closes.
func (in CloseRequest) checkReason(checks map[string][]periodCheck) error {
	if !in.RequireReason || in.Reason != "" {
		return nil
	}
	if needAttention(checks[in.Month]) {
		return fault.Bad("reason", "", web.Mark("a check of this month needs attention"),
			web.Mark("resolve it, or give a reason for closing"))
	}
	if slices.ContainsFunc(slices.Collect(maps.Values(checks)), needAttention) {
		return fault.Bad("reason", "", web.Mark("a check of an earlier open month needs attention"),
			web.Mark("close that month first, or give a reason for closing"))
	}
	return nil
}

// closePeriod runs under snapshot isolation, so that the desks' work does not restart its long checks. It locks the books,
// and the months in which documents can still be dated.
func (s *service) closePeriod(ctx context.Context, tx store.Tx, c *api.Call, in CloseRequest) (out AccountingPeriod, err error) {
	ctx = store.WithoutSnapshot(ctx) // for the transactions that it starts
	if err := s.mayClose(ctx, in); err != nil {
		return out, err
	}
	ends, checks, err := s.finalFigures(ctx, in.Month)
	if err != nil {
		return out, err
	}
	in.Reason = strings.TrimSpace(in.Reason)
	if err := in.checkReason(checks); err != nil {
		return out, err
	}
	if err := lockForClosing(ctx, tx); err != nil {
		return out, err
	}
	if err := entities.LockPastMonths(ctx, tx); err != nil {
		return out, err
	}
	last, err := lastClosed(ctx, tx)
	if err != nil {
		return out, err
	}
	if in.Month <= last {
		return out, fault.New(fault.Conflict, "month", in.Month, "this month is closed already", "")
	}
	// This transaction does not see what mayClose has just booked.
	first, err := store.Read(ctx, s.Reports, "books.first", func(ctx context.Context, tx store.Tx) (string, error) { return firstMonth(ctx, tx, in.Month) })
	if err != nil {
		return out, err
	}
	directory, err := entities.All(ctx, tx)
	if err != nil {
		return out, err
	}
	p := closedPeriod{ClosedAt: s.Now().UTC().Truncate(time.Microsecond), ClosedBy: c.User.Login}
	p.Frozen.ByPeriods = true
	p.Frozen.Entities = map[string]string{}
	for _, e := range directory {
		for _, region := range e.Regions {
			p.Frozen.Entities[region] = e.ID
		}
	}
	for p.Month = in.Month; p.Month > last && p.Month >= first; p.Month = addMonths(p.Month, -1) {
		if p.Frozen.Shares, err = s.shareBases(ctx, p.Month); err != nil {
			return out, err
		}
		p.Frozen.End, p.Frozen.Checks, p.Frozen.Opening = ends.of(p.Month), checks[p.Month], nil
		if p.Frozen.End == nil { // nothing was booked yet
			p.Frozen.End = &monthEnd{Day: wholeMonth(p.Month).Through}
		}
		if ends.opening == ends.of(addMonths(p.Month, -1)) {
			p.Frozen.Opening = ends.opening
		}
		if _, err := db.Exec(ctx, tx, "close a month", `INSERT INTO accounting_periods (month, closed_at, closed_by, reason, frozen)
			VALUES ($1, $2, $3, $4, $5)`, p.Month, p.ClosedAt, p.ClosedBy, in.Reason, p.Frozen); err != nil {
			return out, err
		}
	}
	if err := forgetResults(ctx, tx, in.Month); err != nil {
		return out, err
	}
	after := map[string]any{"state": "closed", "without_waiting": in.WithoutWaiting}
	if in.Reason != "" {
		after["reason"] = in.Reason
	}
	c.Object, c.After = "period/"+in.Month, after
	return AccountingPeriod{Month: in.Month, State: "closed", ClosedAt: p.ClosedAt, ClosedBy: p.ClosedBy, CanReopen: true}, nil
}

// finalFigures returns what a close keeps of the open months up to one. It runs before the books are locked.
func (s *service) finalFigures(ctx context.Context, month string) (monthEnds, map[string][]periodCheck, error) {
	ends, err := s.monthEnds(ctx, DateRange{"1970-02-01", wholeMonth(month).Through}, closeWait)
	if err != nil {
		return ends, nil, err
	}
	if ends.behind {
		return ends, nil, errBehind()
	}
	last, err := store.Read(ctx, s.Reports, "books.last", lastClosed)
	if err != nil {
		return ends, nil, err
	}
	checks := map[string][]periodCheck{}
	for ; month > last && ends.of(month) != nil; month = addMonths(month, -1) {
		if checks[month], err = s.runChecks(ctx, month, ends); err != nil {
			return ends, nil, err
		}
	}
	return ends, checks, nil
}

// mayClose checks that the month is over and complete, and books what is left of it. It works outside the closing
// transaction, because that would conflict with every batch that a region sends. Repeating it does no harm.
func (s *service) mayClose(ctx context.Context, in CloseRequest) error {
	if err := checkMonth(in.Month); err != nil {
		return err
	}
	if in.Month >= monthOf(s.today()) {
		return fault.New(fault.Conflict, "month", in.Month, "this month has not ended", "close it after its last day")
	}
	marks, err := store.Read(ctx, s.Reports, "books.watermarks", readWatermarks)
	if err != nil {
		return err
	}
	if regions := s.awaited(marks, in.Month); len(regions) > 0 && !in.WithoutWaiting {
		return fault.New(fault.Conflict, "without_waiting", "", "usage of this month may still come from "+strings.Join(regions, ", "),
			"wait for the regions, or close without waiting: late usage is then reported in the first open month")
	}
	if !s.catchUp(ctx, closeWait) {
		return errBehind()
	}
	return nil
}

// ReopenRequest is the request to reopen an accounting period.
type ReopenRequest struct {
	Month  string `json:"-" path:"month"`
	Reason string `help:"{text} for the approver and the audit log" json:"reason" maxLength:"200" minLength:"1"`
}

// reopenPeriod leaves late journals on the day on which they were booked.
func (s *service) reopenPeriod(ctx context.Context, tx store.Tx, c *api.Call, in ReopenRequest) (out AccountingPeriod, err error) {
	if err := checkMonth(in.Month); err != nil {
		return out, err
	}
	if strings.TrimSpace(in.Reason) == "" {
		return out, fault.Bad("reason", "", "this field is required", "fill it in")
	}
	if err := lockForClosing(ctx, tx); err != nil {
		return out, err
	}
	last, err := lastClosed(ctx, tx)
	switch {
	case err != nil:
		return out, err
	case in.Month > last:
		return out, fault.New(fault.Conflict, "month", in.Month, "this month is not closed", "")
	case in.Month < last:
		return out, fault.New(fault.Conflict, "month", in.Month, "only the last closed month can be reopened", "reopen the later months first")
	}
	c.Object, c.After = "period/"+in.Month, map[string]string{"state": "open", "reason": in.Reason}
	if err := forgetResults(ctx, tx, in.Month); err != nil {
		return out, err
	}
	if err := dayend.Forget(ctx, tx, in.Month); err != nil {
		return out, err
	}
	_, err = db.Exec(ctx, tx, "reopen a month", `DELETE FROM accounting_periods WHERE month = $1`, in.Month)
	return AccountingPeriod{Month: in.Month, State: "open"}, err
}
