// Package outcome reads what became of a published version: who approved it, who took it, and how those subscribers
// compare with the others. It belongs to the feature offerings.
package outcome

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/approvals"
	"meridian/central/core/catalog"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

const (
	sampleSize = 2000 // subscribers of each group whose charges are read
	day        = 24 * time.Hour
)

// LaunchResults compares an offering's subscribers with those of the other offerings, from the start of a version on.
type LaunchResults struct {
	Pending    bool      `doc:"The first measurement is running. Ask again."                                json:"pending,omitempty"`
	From       time.Time `doc:"When the version started."                                                   json:"from,omitzero"`
	MeasuredAt time.Time `doc:"A large installation is measured in the background, at most once an hour."   json:"measured_at,omitzero"`
	Currency   string    `json:"currency,omitempty"`

	Revenue       string `doc:"The revenue report's figure for the offering, without tax." json:"revenue,omitempty"`
	PartnerShares string `doc:"What partners get of the offering's charges."               json:"partner_shares,omitempty"`

	Takers LaunchGroup `doc:"Services that have the offering, or had it when they ended." json:"takers"`
	Others LaunchGroup `doc:"Services on other offerings in the same currency."           json:"others"`
}

// LaunchGroup is one side of the comparison. Its amounts are averages for 30 days of service, absent without services.
type LaunchGroup struct {
	Services int64 `doc:"Services that ran at some time since from."        json:"services"`
	Joined   int64 `doc:"Of those, the ones that were created since from."  json:"joined"`
	Switched int64 `doc:"Of the rest, the ones that changed their plan."    json:"switched"`
	Left     int64 `doc:"Of all, the ones that have ended."                 json:"left"`

	Sampled int    `doc:"The services that the amounts are taken from." json:"sampled"`
	Revenue string `doc:"Without tax."                                  json:"revenue,omitempty"`
	Cost    string `doc:"Discounts and partners' shares."               json:"cost,omitempty"`
}

// LaunchApproval says when a version was published and, if that took two people, who they were.
type LaunchApproval struct {
	PublishedAt time.Time `json:"published_at"`
	ProposedBy  string    `json:"proposed_by,omitempty" needs:"approvals:read"`
	ApprovedBy  string    `json:"approved_by,omitempty" needs:"approvals:read"`
}

func publishedAt(ctx context.Context, tx store.Tx, o *tariff.Offering) (int64, error) {
	return db.Value[int64](ctx, tx, "time of a publication", `SELECT published_at FROM published.offerings
		WHERE id = $1 AND version = $2`, o.ID, int64(o.Version))
}

// Approval reads how a version was published. An approval publishes at once, so it is found by its time.
func Approval(ctx context.Context, tx store.Tx, o *tariff.Offering) (LaunchApproval, error) {
	at, err := publishedAt(ctx, tx, o)
	if err != nil {
		return LaunchApproval{}, err
	}
	near := time.Minute.Microseconds()
	rows, err := db.Rows[struct {
		Body                  []byte
		ProposedBy, DecidedBy string
	}](ctx, tx, "approval of a version", `SELECT body, proposed_by, decided_by FROM proposals
		WHERE id > '' AND action = $1 AND outcome = 'approved' AND decided_at BETWEEN $2 AND $3
		ORDER BY abs(decided_at - $4::INT8) LIMIT 20`, approvals.Publish, at-near, at+near, at)
	out := LaunchApproval{PublishedAt: time.UnixMicro(at).UTC()}
	for _, r := range rows {
		drafts, _ := catalog.Parse("proposal", r.Body) // it was valid when it was proposed
		if slices.ContainsFunc(drafts, func(d tariff.Offering) bool {
			return d.ID == o.ID && (d.ValidFrom == o.ValidFrom || d.ValidFrom == 0) && slices.EqualFunc(d.Recurring, o.Recurring, samePrice)
		}) {
			out.ProposedBy, out.ApprovedBy = r.ProposedBy, r.DecidedBy
			break
		}
	}
	return out, err
}

func samePrice(a, b tariff.Recurring) bool { return a.Price == b.Price }

// catalogVersions is the versions of all offerings, in order, by id.
type catalogVersions map[string][]tariff.Offering

// services selects the services that ran since $2, in the user's regions, on the offerings $5. Times are Unix
// microseconds; ended is NULL while a service runs.
const services = ` FROM (SELECT s.id, s.account, s.offering = $1 AS taker, s.created_at AS began, coalesce(o.changed, 0) AS changed,
		CASE WHEN s.terminated THEN coalesce(o.ended, nullif(s.closed_at, 0), s.created_at) END AS ended
	FROM published.subscriptions AS s LEFT JOIN (SELECT subscription, max(done_at) FILTER (WHERE action = 'terminate') AS ended,
			max(done_at) FILTER (WHERE action = 'change_offering') AS changed
		FROM published.orders WHERE action IN ('change_offering', 'terminate') AND status = 'executed' GROUP BY subscription) AS o ON o.subscription = s.id
	WHERE ($3 OR s.home = ANY($4::TEXT[])) AND s.offering = ANY($5::TEXT[])) AS x WHERE (ended IS NULL OR ended >= $2)`

// begin returns the results with their period and totals.
func begin(ctx context.Context, tx store.Tx, env *feature.Env, user access.Principal, o *tariff.Offering, plans catalogVersions) (LaunchResults, error) {
	published, err := publishedAt(ctx, tx, o)
	out := LaunchResults{From: time.UnixMicro(max(published, o.ValidFrom*1e6)).UTC(), MeasuredAt: env.Now().UTC(), Currency: string(o.Currency)}
	if err != nil || out.From.After(out.MeasuredAt) {
		return out, err
	}
	err = out.total(ctx, tx, env, user, o, plans)
	return out, err
}

// compare adds the two groups to the results. It reads every subscription, so tx must be one of env.Reports.
func compare(
	ctx context.Context, tx store.Tx, out LaunchResults, user access.Principal, o *tariff.Offering,
	plans catalogVersions, tax IncludedTax,
) (LaunchResults, error) {
	var ids []string
	for id, versions := range plans {
		if versions[0].Currency == o.Currency {
			ids = append(ids, id)
		}
	}
	args := []any{o.ID, out.From.UnixMicro(), !user.Limited(), append([]string{}, user.Regions...), ids}
	groups, err := db.Rows[struct {
		Taker                             bool
		Services, Joined, Switched, Ended int64
	}](ctx, tx, "count takers and others", `SELECT taker, count(*) AS services, count(*) FILTER (WHERE began >= $2) AS joined,
		count(*) FILTER (WHERE began < $2 AND changed >= $2) AS switched, count(ended) AS ended`+services+` GROUP BY taker`, args...)
	if err != nil {
		return out, err
	}
	for _, g := range groups {
		side := &out.Others
		if g.Taker {
			side = &out.Takers
		}
		*side = LaunchGroup{Services: g.Services, Joined: g.Joined, Switched: g.Switched, Left: g.Ended}
		members, err := db.Rows[member](ctx, tx, "sample takers or others", `SELECT id, account, began, changed, coalesce(ended, $8) AS ended`+services+`
			AND taker = $6 ORDER BY md5(id) LIMIT $7`, append(slices.Clone(args), g.Taker, sampleSize, out.MeasuredAt.UnixMicro())...)
		if err != nil {
			return out, err
		}
		if err := side.average(ctx, tx, members, &out, o, plans, tax); err != nil {
			return out, err
		}
	}
	return out, nil
}

// localDay returns the number of an instant's day in an offering's zone, counted from 1970-01-01.
func localDay(t time.Time, o *tariff.Offering) int32 {
	zone, err := zones.Load(o.TZData, o.Zone)
	if err != nil {
		zone = time.UTC
	}
	_, offset := t.In(zone).Zone()
	return int32((t.Unix() + int64(offset)) / 86400) //nolint:gosec // days until the year 9999
}

// total sums the partners' shares from the core's daily sums.
func (r *LaunchResults) total(ctx context.Context, tx store.Tx, env *feature.Env, user access.Principal, o *tariff.Offering, plans catalogVersions) error {
	sums, err := env.DB.Revenue(tx).Between(ctx, localDay(r.From, o), localDay(r.MeasuredAt, o)+1)
	if err != nil {
		return fmt.Errorf("read the revenue of %s: %w", o.ID, err)
	}
	var shares money.Amount
	for _, s := range sums {
		if versions := plans[o.ID]; s.Offering == o.ID && s.Version > 0 && int(s.Version) <= len(versions) &&
			user.InRegion(s.Region) && string(s.Unit) == r.Currency {
			shares += sharesOf(&versions[s.Version-1], s.Component, s.Amount)
		}
	}
	r.PartnerShares = shares.String()
	return nil
}

func sharesOf(o *tariff.Offering, component string, amount int64) (sum money.Amount) {
	_, shares := o.Earning(component)
	for _, s := range shares {
		sum += money.Amount(s.Percent.Of(amount))
	}
	return sum
}

// member is a service in a sample. Its times are Unix microseconds.
type member struct {
	ID, Account           string
	Began, Changed, Ended int64
}

// average sets a group's amounts from its sample. A service counts from when it got its present plan, and for 30 days
// at least, because its first fee pays for days that are still to come.
func (g *LaunchGroup) average(
	ctx context.Context, tx store.Tx, members []member, r *LaunchResults, o *tariff.Offering, plans catalogVersions,
	tax IncludedTax,
) error {
	const month = 30
	var days int64
	since := db.Column(members, func(m member) time.Time {
		from := max(m.Began, m.Changed, r.From.UnixMicro())
		days += max((m.Ended-from)/day.Microseconds(), month)
		return time.Unix(int64(localDay(time.UnixMicro(from), o))*86400, 0).UTC()
	})
	rows, err := db.Rows[struct {
		Offering, Component string
		Day                 time.Time
		Amount, Discount    int64
	}](ctx, tx, "charges of a sample", `SELECT c.offering, coalesce(c.component, '') AS component, c.day,
			(sum(c.amount) * 1000000)::INT8 AS amount, (sum(c.discount) * 1000000)::INT8 AS discount
		FROM analytics.charges AS c JOIN unnest($2::TEXT[], $3::DATE[]) AS m (subscription, since) ON m.subscription = c.subscription AND c.day >= m.since
		WHERE c.account = ANY($1::TEXT[]) AND c.offering IS NOT NULL GROUP BY c.offering, c.component, c.day`,
		db.Column(members, func(m member) string { return m.Account }), db.Column(members, func(m member) string { return m.ID }), since)
	if err != nil || days == 0 {
		return err
	}
	var revenue, cost int64
	for _, c := range rows {
		revenue, cost = revenue+c.Amount, cost+c.Discount
		if versions := plans[c.Offering]; len(versions) > 0 {
			code, _ := versions[len(versions)-1].Earning(c.Component)
			revenue -= tax(c.Offering, code, c.Day).Included(c.Amount)
			cost += int64(sharesOf(&versions[len(versions)-1], c.Component, c.Amount))
		}
	}
	monthly := func(sum int64) string {
		unit := int64(o.Currency.MinorUnit())
		n, _ := money.MulDiv(max(sum, -sum), month, days*unit, money.HalfUp) // at most sum
		return money.Amount(n * unit * int64(cmp.Compare(sum, 0))).String()
	}
	g.Sampled, g.Revenue, g.Cost = len(members), monthly(revenue), monthly(cost)
	return nil
}
