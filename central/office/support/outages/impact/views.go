package impact

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs/losttime"
	"meridian/central/office/platform/projection/evidence"
	"meridian/internal/pure/money"
)

const (
	// visibleLines keeps the lines l of the outage $1 that are in the regions $2, or all without such a limit.
	visibleLines = `l.outage = $1 AND (coalesce(cardinality($2::TEXT[]), 0) = 0 OR l.region = ANY($2::TEXT[]))`
	withCredit   = ` JOIN ` + losttime.Amounts + ` AS c ON ` + ofLine + ` `
	// ofLine keeps the credits c of the line l and of its add-ons.
	ofLine = `c.account = l.account AND c.line = l.subscription AND c.outage = l.outage`
)

// Credits is a subquery for reports: each credit, with the start of its outage.
const Credits = `(SELECT l.account, l.region, l.nas, o.started_at, c.currency, c.amount
	FROM outages AS o JOIN outage_lines AS l ON l.outage = o.id` + withCredit + `)`

// Downtime returns a subquery for reports: the lost times of the outages between two SQL instants, in Unix seconds.
// Time that two outages share is in one row only, so a row may end before it begins.
func Downtime(from, to string) string {
	return `(SELECT subscription, account, region, nas, planned, ended, greatest(began, max(ended) OVER (
			PARTITION BY account, subscription ORDER BY began, outage
			ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING)) AS began
		FROM (SELECT l.outage, l.subscription, l.account, l.region, l.nas, o.planned_until IS NOT NULL AS planned,
				(t.span ->> 'from')::INT8 AS began, (t.span ->> 'to')::INT8 AS ended
			FROM outages AS o JOIN outage_lines AS l ON l.outage = o.id, jsonb_array_elements(l.lost) AS t (span)
			WHERE o.resolved_at > ` + from + ` AND o.started_at < ` + to + `) AS spans)`
}

// OutageImpact sums the lines of an outage that a user may see.
type OutageImpact struct {
	State      string     `doc:"Of the job that lists and measures them." enum:"none,running,waiting,archived,done" json:"state"`
	WaitsFor   []string   `doc:"Regions whose accounting has not reached the centre." json:"waits_for,omitempty"`
	MeasuredAt *time.Time `doc:"Absent until all lines are measured." json:"measured_at,omitempty"`

	Lines    int64           `json:"lines"`
	NotBack  int64           `json:"not_back"`
	Lost     int64           `doc:"Lines that have lost time." json:"lost"`
	Credited int64           `json:"credited"`
	Credits  []OutageCredits `db:"-" json:"credits,omitempty" needs:"money:read"`
}

// OutageCredits is the sum in one currency, with tax.
type OutageCredits struct {
	Currency string `json:"currency"`
	Amount   string `json:"amount"`
}

// Summarise counts the lines of an outage.
func Summarise(ctx context.Context, tx store.Tx, user access.Principal, id string) (OutageImpact, error) {
	out, err := db.Row[OutageImpact](ctx, tx, "count an outage's lines", `
		SELECT o.survey_state AS state, o.waits_for, o.measured_at, n.lines, n.not_back, n.lost, n.credited
		FROM outages AS o, (SELECT count(*) AS lines, count(*) FILTER (WHERE state = 'down') AS not_back,
			count(*) FILTER (WHERE lost_seconds > 0) AS lost, count(*) FILTER (WHERE credited) AS credited
			FROM outage_lines AS l WHERE `+visibleLines+`) AS n WHERE o.id = $1`, id, user.Regions)
	out.WaitsFor = slices.DeleteFunc(out.WaitsFor, func(region string) bool { return !user.InRegion(region) })
	if err != nil || out.Credited == 0 {
		return out, err
	}
	sums, err := db.Rows[struct {
		Currency money.Currency
		Amount   money.Amount
	}](ctx, tx, "sum an outage's credits", `SELECT c.currency, sum(c.amount)::INT8 AS amount
		FROM outage_lines AS l`+withCredit+`WHERE `+visibleLines+` GROUP BY c.currency ORDER BY c.currency`, id, user.Regions)
	for _, sum := range sums {
		out.Credits = append(out.Credits, OutageCredits{string(sum.Currency), invoices.AmountText(sum.Amount, sum.Currency)})
	}
	return out, err
}

// OutageLine is a service that an outage affects.
type OutageLine struct {
	Subscription string `json:"subscription"`
	Account      string `json:"account"`
	Customer     string `json:"customer"`
	Name         string `json:"name,omitempty" needs:"personal:read"`
	Login        string `json:"login,omitempty" needs:"personal:read"`
	Region       string `json:"region"`
	NAS          string `json:"nas,omitempty"`
	Port         string `json:"port,omitempty" needs:"personal:read"`
	Circuit      string `json:"circuit,omitempty" needs:"personal:read"`

	State       string `doc:"unseen: it has no sessions. stopped: it had no service anyway." enum:"affected,back,down,unseen,stopped" json:"state"`
	LostSeconds int64  `json:"lost_seconds"`
	Credit      string `doc:"With tax and with that of its add-ons. Absent until it is granted." json:"credit,omitempty" needs:"money:read"`
	Currency    string `json:"currency,omitempty"`
}

// LinesRequest asks for a page of an outage's lines.
type LinesRequest struct {
	api.Page
	ID    string `json:"-" path:"id"`
	State string `enum:"affected,back,down,unseen,stopped" json:"-" query:"state"`
}

// Lines lists one more line than the page holds, with their places at an instant.
func (s *Surveyor) Lines(
	ctx context.Context, tx store.Tx, user access.Principal, in LinesRequest, at time.Time,
) ([]OutageLine, error) {
	type row struct {
		OutageLine
		Amount *money.Amount
	}
	rows, err := db.Rows[row](ctx, tx, "list an outage's lines", `SELECT l.subscription, l.account, a.customer, a.currency,
			s.login, l.region, l.nas, l.state, l.lost_seconds,
			(SELECT sum(c.amount)::INT8 FROM `+losttime.Amounts+` AS c WHERE `+ofLine+`) AS amount
		FROM (SELECT outage, subscription, account, region, nas, state, lost_seconds FROM outage_lines AS l
			WHERE `+visibleLines+` AND subscription > $3 AND $4::TEXT IN ('', state) ORDER BY subscription LIMIT $5) AS l
		JOIN published.subscriptions AS s ON s.id = l.subscription JOIN published.accounts AS a ON a.id = l.account
		ORDER BY l.subscription`, in.ID, user.Regions, in.After, in.State, in.Limit+1)
	if err != nil {
		return nil, err
	}
	lines := db.Column(rows, func(r row) OutageLine {
		if r.Amount != nil {
			r.Credit = invoices.AmountText(*r.Amount, money.Currency(r.Currency))
		}
		return r.OutageLine
	})
	return lines, s.describe(ctx, tx, lines, at)
}

// describe adds the names of the lines' customers, and their places at an instant.
func (s *Surveyor) describe(ctx context.Context, tx store.Tx, lines []OutageLine, at time.Time) error {
	seen, err := evidence.LastSeen(ctx, tx, db.Column(lines, func(l OutageLine) string { return l.Subscription }), at)
	if err != nil {
		return err
	}
	people, err := s.env.DB.Accounts(tx).Customers(ctx, db.Column(lines, func(l OutageLine) string { return l.Customer }))
	names := map[string]string{}
	for _, c := range people {
		names[c.ID] = c.Name
	}
	for i := range lines {
		l, place := &lines[i], seen[lines[i].Subscription]
		l.Name, l.NAS, l.Port, l.Circuit = names[l.Customer], cmp.Or(l.NAS, place.NAS), place.Port, place.Circuit
	}
	return err
}
