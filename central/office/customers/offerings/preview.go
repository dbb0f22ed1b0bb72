package offerings

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/whatif"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
	"meridian/internal/trial"
)

// Limits of previews.
const (
	defaultSample    = 200
	maxPreviews      = 2         // at once on one server; others wait
	maxWork          = 1_000_000 // ledger entries read and events rated for one preview; the sample ends there
	maxAccountEvents = 250_000   // an account with more is left out
)

// PreviewRequest asks what a draft would have cost the subscribers of a published offering.
type PreviewRequest struct {
	Content
	Plan   string `doc:"The offering whose subscribers' usage is priced." json:"plan"             minLength:"1"`
	Sample int    `doc:"The most subscribers to use. Default: 200."       json:"sample,omitempty" maximum:"2000" minimum:"1"`
}

// Preview compares a month's charges with what a draft would have charged. It names no subscriber.
type Preview struct {
	Plan       string    `json:"plan"`
	Currency   string    `json:"currency"`
	Month      string    `doc:"Such as 2027-01, in the plan's time zone."                       json:"month"`
	From       time.Time `json:"from"`
	Until      time.Time `json:"until"`
	MonthSoFar bool      `doc:"Last month had no charges or usage, so this is the current one." json:"month_so_far,omitempty"`

	Subscribers   int64 `doc:"Subscribers of the plan in the user's regions who joined before until."  json:"subscribers"`
	Compared      int   `doc:"The subscribers that the figures cover."                                 json:"compared"`
	NotReproduced int   `doc:"Left out: replaying their own plan does not give their real charges."    json:"not_reproduced"`
	NotRated      int   `doc:"Left out: the draft has no price for some of their usage."               json:"not_rated"`
	TooLarge      int   `doc:"Left out: their account has too many ledger entries."                    json:"too_large"`
	OtherPeriods  bool  `doc:"The draft's fees have other periods, so one month may not be typical."   json:"other_periods,omitempty"`

	Charged  string `doc:"Their fees and usage charges in the ledger."                json:"charged,omitempty"  needs:"money:read"`
	Replayed string `doc:"The same month replayed by their own plan, as a control."   json:"replayed,omitempty" needs:"money:read"`
	Draft    string `doc:"The same month by the draft."                               json:"draft,omitempty"    needs:"money:read"`
	Change   string `json:"change,omitempty"                                          needs:"money:read"`
	Average  string `doc:"The change for one subscriber, to two places."              json:"average,omitempty"  needs:"money:read"`

	PayLess      int    `json:"pay_less"`
	PayMore      int    `json:"pay_more"`
	Same         int    `json:"same"`
	Distribution []Band `json:"distribution"`
}

// Band counts the subscribers whose charges change by a range of percentages.
type Band struct {
	Change      string `doc:"Such as: more by 5 to 10%." json:"change"`
	Subscribers int    `json:"subscribers"`
}

func (s *service) preview(ctx context.Context, c *api.Call, in PreviewRequest) (Preview, error) {
	select {
	case s.previews <- struct{}{}:
		defer func() { <-s.previews }()
	case <-ctx.Done():
		return Preview{}, ctx.Err()
	}
	r, err := store.Read(ctx, s.env.DB, "offerings.preview", func(ctx context.Context, tx store.Tx) (*replayer, error) { return s.prepare(ctx, tx, &in) })
	if err != nil {
		return Preview{}, err
	}
	now := s.env.Now().In(location(r.plan[len(r.plan)-1].Zone))
	thisMonth := time.Date(now.Year(), now.Month(), 1, 0, 0, 0, 0, now.Location())
	r.from, r.until = thisMonth.AddDate(0, -1, 0), thisMonth
	out, active, err := s.compare(ctx, c.User, r, cmp.Or(in.Sample, defaultSample))
	if err != nil || active {
		return out, err
	}
	r.from, r.until = thisMonth, now.Truncate(time.Second).Add(time.Second)
	out, _, err = s.compare(ctx, c.User, r, cmp.Or(in.Sample, defaultSample))
	out.MonthSoFar = true
	return out, err
}

// prepare reads the draft, the plan's versions, and the prefix tables that they name.
func (s *service) prepare(ctx context.Context, tx store.Tx, in *PreviewRequest) (*replayer, error) {
	checked, err := s.checkTx(ctx, tx, &in.Content)
	if err != nil {
		return nil, err
	}
	if err := checked.refusal(); err != nil {
		return nil, err
	}
	r := &replayer{draft: checked.offering, tables: map[string]*rating.Prefixes{}}
	if r.plan, err = published(ctx, tx, "plan", in.Plan); err != nil {
		return nil, err
	}
	if currency := r.plan[0].Currency; currency != r.draft.Currency {
		return nil, fault.Bad("plan", in.Plan, fmt.Sprintf("the plan is in %s and the draft is in %s", currency,
			r.draft.Currency), "choose a plan in the draft's currency")
	}
	used := Versioned{Versions: append([]tariff.Offering{r.draft}, r.plan...)}
	return r, used.LoadTables(ctx, tx, s.env, r.tables)
}

// table reads the version of a shared table that a component names, or the newest for a draft's component.
func (s *service) table(ctx context.Context, tx store.Tx, u *tariff.Usage) (*rating.Prefixes, error) {
	catalog := s.env.DB.Catalog(tx)
	found, err := catalog.LatestTables(ctx, []string{u.Table})
	if err == nil && len(found) == 1 && u.TableVersion != 0 && u.TableVersion != found[0].Table.Version {
		found, err = catalog.Tables(ctx, u.Table, u.TableVersion-1, 1)
	}
	if err != nil || len(found) == 0 {
		return nil, fmt.Errorf("read table %s: %w", u.TableKey(), cmp.Or(err, store.ErrNotFound))
	}
	return rating.NewTable(&found[0].Table)
}

// compare replays a sample for the replayer's month. active reports whether anyone in it had charges or usage.
func (s *service) compare(ctx context.Context, user access.Principal, r *replayer, size int) (out Preview, active bool, err error) {
	plan := &r.plan[len(r.plan)-1]
	out = Preview{
		Plan: plan.ID, Currency: string(plan.Currency), Month: r.from.Format("2006-01"), From: r.from, Until: r.until,
		OtherPeriods: otherPeriods(plan, &r.draft),
	}
	members, err := s.members(ctx, user, &out, size)
	if err != nil {
		return out, false, err
	}
	var compared []*member
	for work, inTime := 0, halfTime(ctx); len(members) > 0 && work < maxWork && inTime(); {
		n := 1
		for n < len(members) && members[n].Account == members[0].Account {
			n++
		}
		account := members[:n]
		members = members[n:]
		var entries []*journal.Entry
		var complete bool
		err := s.env.DB.View(ctx, "offerings.entries", func(ctx context.Context, tx store.Tx) (err error) {
			entries, complete, err = whatif.Entries(ctx, s.env.DB.Ledger(tx), account[0].Account, r.warmUp(), r.until)
			return err
		})
		if err != nil {
			return out, false, err
		}
		h, err := r.read(account, entries)
		if err != nil {
			return out, false, err
		}
		if !complete {
			work += whatif.MaxEntries
		}
		if work += len(entries) + h.size(); !complete || h.size() > maxAccountEvents {
			out.TooLarge, active = out.TooLarge+n, true
			continue
		}
		if err := r.price(account, &h); err != nil {
			return out, false, err
		}
		for _, m := range account {
			switch active = active || m.active; {
			case !m.reproduced:
				out.NotReproduced++
			case m.unrated:
				out.NotRated++
			default:
				compared = append(compared, m)
			}
		}
	}
	return out, active, out.sum(compared)
}

// halfTime returns a function that reports true during the first half of the time that a request has left. A busy
// server then gives a smaller sample instead of a timeout.
func halfTime(ctx context.Context) func() bool {
	deadline, limited := ctx.Deadline()
	half := time.Until(deadline) / 2                                      //meridian:wallclock
	return func() bool { return !limited || time.Until(deadline) > half } //meridian:wallclock
}

func (p *Preview) sum(members []*member) error {
	var charged, drafted []trial.Rated
	var replayed money.Amount
	for _, m := range members {
		charged = append(charged, trial.Rated{Subscription: m.ID, Cost: m.charged})
		drafted = append(drafted, trial.Rated{Subscription: m.ID, Cost: m.drafted})
		replayed += m.replayed
	}
	result, err := trial.Compare(charged, drafted)
	if err != nil {
		return fault.Bad("yaml", "", "the total is too large to compute", "check the draft's prices")
	}
	p.Compared, p.PayLess, p.PayMore, p.Same = len(members), result.Gain, result.Lose, result.Same
	p.Charged, p.Replayed, p.Draft, p.Change, p.Average = result.Before, replayed.String(), result.After, result.Change, result.Average
	for _, bar := range result.Histogram {
		p.Distribution = append(p.Distribution, Band{Change: bar.Change, Subscribers: bar.Customers})
	}
	return nil
}

func otherPeriods(plan, draft *tariff.Offering) bool {
	return len(plan.Recurring) > 0 && slices.ContainsFunc(draft.Recurring, func(d tariff.Recurring) bool {
		return !slices.ContainsFunc(plan.Recurring, func(p tariff.Recurring) bool { return p.Listed().Every == d.Listed().Every })
	})
}

// drawn is a sample, and the number of subscribers that it was drawn from.
type drawn struct {
	subscribers []subscriber
	of          int64
}

// members returns the sample of a preview, and counts the plan's subscribers into p. A large plan's sample is kept.
func (s *service) members(ctx context.Context, user access.Principal, p *Preview, size int) ([]*member, error) {
	key := fmt.Sprintf("%q %s %d %q", p.Plan, p.Month, size, user.Regions)
	d, ok := s.samples.get(key, s.env.Now())
	if !ok {
		list, err := store.Read(ctx, s.env.DB, "offerings.sample", func(ctx context.Context, tx store.Tx) ([]subscriber, error) {
			return sample(ctx, tx, user, p, size)
		})
		if err != nil {
			return nil, err
		}
		d = drawn{list, p.Subscribers}
		s.samples.put(key, s.env.Now(), d.of, d)
	}
	p.Subscribers = d.of
	return db.Column(d.subscribers, func(x subscriber) *member { return &member{subscriber: x} }), nil
}

// sample counts the plan's subscribers into p, and returns some of them. Ordering by a hash of the account makes the
// sample unbiased and repeatable, and keeps the lines that share a pool together.
func sample(ctx context.Context, tx store.Tx, user access.Principal, p *Preview, size int) (out []subscriber, err error) {
	const subscribers = ` FROM published.subscriptions WHERE offering = $1 AND NOT terminated AND created_at < $2 AND ($3 OR home = ANY($4::TEXT[]))`
	args := []any{p.Plan, p.Until.UnixMicro(), !user.Limited(), append([]string{}, user.Regions...)}
	if p.Subscribers, err = db.Value[int64](ctx, tx, "subscribers of a plan", `SELECT count(*)`+subscribers, args...); err != nil {
		return nil, err
	}
	rows, err := db.Rows[subscriber](ctx, tx, "sample of subscribers", `SELECT s.id, s.account, s.since, s.birthday, s.promotion,
			COALESCE((SELECT max(done_at) FROM published.orders WHERE subscription = s.id
			AND action IN ('change_offering', 'terminate') AND status = 'executed'), s.created_at) AS joined
		FROM (SELECT id, account, since, birthday, promotion, created_at`+subscribers+
		` ORDER BY md5(account), id LIMIT $5) AS s ORDER BY md5(s.account), s.id`, append(args, size)...)
	if err != nil {
		return nil, err
	}
	holds, err := otherOfferings(ctx, tx, p.Plan, slices.Compact(db.Column(rows, func(s subscriber) string { return s.Account })))
	for _, row := range rows {
		row.Holds = holds[row.Account]
		if row.Joined < p.Until.UnixMicro() { // otherwise they had another plan in that month
			out = append(out, row)
		}
	}
	return out, err
}

// otherOfferings returns the offerings of each account's services, without one service on the plan.
func otherOfferings(ctx context.Context, tx store.Tx, plan string, accounts []string) (map[string][]string, error) {
	const most = 100
	rows, err := db.Rows[struct{ Account, Offering string }](ctx, tx, "offerings of accounts",
		`SELECT account, offering FROM published.subscriptions WHERE account = ANY($1::TEXT[]) AND NOT terminated`, accounts)
	out, skipped := map[string][]string{}, map[string]bool{}
	for _, r := range rows {
		if r.Offering == plan && !skipped[r.Account] {
			skipped[r.Account] = true
		} else if len(out[r.Account]) < most {
			out[r.Account] = append(out[r.Account], r.Offering)
		}
	}
	return out, err
}
