package assurance

import (
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/verify"
)

// feeBatch is how many accounts' fees are held at a time.
const feeBatch = 200

// paysUsage is the condition that some usage of the subscription s had a price.
const paysUsage = `EXISTS (SELECT 1 FROM daily_charges AS c
	WHERE c.account = s.account AND c.subscription = s.id AND c.kind = 'usage' AND c.amount > 0)`

func (s *scan) overchargedFees(ctx context.Context) ([]finding, error) { return s.wrongFees(ctx, 1) }

func (s *scan) underchargedFees(ctx context.Context) ([]finding, error) { return s.wrongFees(ctx, -1) }

// wrongFees returns the findings of one sign, with positive amounts.
func (s *scan) wrongFees(ctx context.Context, sign money.Amount) (found []finding, _ error) {
	if err := s.readWrongFees(ctx); err != nil {
		return nil, err
	}
	for _, f := range s.fees {
		if f.Amount *= sign; f.Amount > 0 {
			found = append(found, f)
		}
	}
	return found, nil
}

// readWrongFees checks the accounts that a new version, a change of plan, an add-on or an allowance concerns, once in a run.
func (s *scan) readWrongFees(ctx context.Context) error {
	if s.fees != nil {
		return nil
	}
	if err := s.readExcesses(ctx); err != nil {
		return err
	}
	listed := map[string]money.Amount{}
	for _, e := range s.excesses {
		listed[e.Account] += e.Stray
	}
	all := []finding{}
	err := s.eachBatch(ctx, changedAccounts, func(accounts []string) error {
		found, err := s.checkFees(ctx, accounts, listed)
		all = append(all, found...)
		return err
	})
	if err == nil {
		s.fees = all
	}
	return err
}

func (s *scan) checkFees(ctx context.Context, among []string, listed map[string]money.Amount) (all []finding, _ error) {
	accounts, err := query[struct{ Account string }](ctx, s, `SELECT s.account FROM published.subscriptions AS s
			WHERE s.account = ANY($3::TEXT[]) AND (s.offering = ANY($1::TEXT[]) OR s.offering = ANY($2::TEXT[]) AND `+paysUsage+`)
		UNION SELECT account FROM published.orders
			WHERE account = ANY($3::TEXT[]) AND action = 'change_offering' AND status = 'executed' ORDER BY account`,
		s.versions.atRisk(), s.versions.including(), among)
	if err != nil {
		return nil, err
	}
	for batch := range slices.Chunk(db.Column(accounts,
		func(a struct{ Account string }) string { return a.Account }), feeBatch) {
		byAccount, err := s.readHistories(ctx, batch)
		if err != nil {
			return nil, err
		}
		for _, account := range batch {
			for _, h := range byAccount[account] {
				if err := s.readUsage(ctx, h); err != nil {
					return nil, err
				}
			}
			c := feeCheck{versions: s.versions, services: byAccount[account], now: s.now.Unix(), listed: listed[account]}
			all = append(all, c.findings()...)
			if c.waits {
				s.progress.Waiting = append(s.progress.Waiting, account)
			}
			delete(byAccount, account) // with its usage records
		}
	}
	return all, nil
}

// history is what happened to a subscription.
type history struct {
	ID, Account, Customer, Home, Offering string
	Currency                              money.Currency
	Terminated, PaysUsage                 bool

	orders  []executed      // oldest first
	entries []journal.Entry // its fees, one-time charges and refunds, and the starts of fees in arrears
	late    bool            // it has late entries, so its ledger may lack a fee or a refund
	review  *verify.FeeReview
	given   []journal.Entry        // its allocations of allowances
	usage   []*journal.UsageRecord // see readUsage
}

// executed is an order that a region has carried out.
type executed struct {
	ID, Subscription string
	Action           feed.Action
	Offering, Pause  string // the new plan, and the pause that a resume order ends
	At               int64  // Unix microseconds
}

func (o *executed) second() int64 { return time.UnixMicro(o.At).Unix() }

// readHistories returns the subscriptions of some accounts, by account.
func (s *scan) readHistories(ctx context.Context, accounts []string) (map[string][]*history, error) {
	rows, err := query[history](ctx, s, `SELECT s.id, s.account, a.customer, s.home, s.offering, a.currency, s.terminated,
			`+paysUsage+` AS pays_usage
		FROM published.subscriptions AS s JOIN published.accounts AS a ON a.id = s.account WHERE s.account = ANY($1::TEXT[]) ORDER BY s.id`, accounts)
	if err != nil {
		return nil, err
	}
	byID, byAccount := map[string]*history{}, map[string][]*history{}
	for i := range rows {
		h := &rows[i]
		byID[h.ID], byAccount[h.Account] = h, append(byAccount[h.Account], h)
	}
	// Orders are read before entries, so the entries of each order are there.
	orders, err := query[executed](ctx, s, `SELECT id, subscription, action, done_at AS at,
			coalesce(body::JSONB ->> 'offering', '') AS offering, coalesce(body::JSONB ->> 'to', '') AS pause
		FROM published.orders WHERE account = ANY($1::TEXT[]) AND status = 'executed'
			AND action IN ('change_offering', 'terminate', 'pause', 'resume', 'bar', 'unbar') ORDER BY done_at, placed_at, id`, accounts)
	if err != nil {
		return nil, err
	}
	for _, o := range orders {
		if h := byID[o.Subscription]; h != nil {
			h.orders = append(h.orders, o)
		}
	}
	return byAccount, s.readFees(ctx, byID, db.Column(rows, func(h history) string { return h.ID }))
}

// readFees gives subscriptions their entries. The conditions on kind are those of the indexes by subscription.
func (s *scan) readFees(ctx context.Context, byID map[string]*history, ids []string) error {
	rows, err := query[struct {
		Subscription string
		Raw          []byte
	}](ctx, s, `SELECT subscription, raw FROM (
		SELECT subscription, region, epoch, seq, raw FROM ledger_entries
			WHERE subscription = ANY($1::TEXT[]) AND kind IN (4, 14, 18, 19, 20)
		UNION ALL SELECT subscription, region, epoch, seq, raw FROM ledger_entries
			WHERE subscription = ANY($1::TEXT[]) AND kind = 28) AS u
		ORDER BY subscription, region, epoch, seq`, ids)
	if err != nil {
		return err
	}
	late, err := store.Read(ctx, s.DB, "assurance.late", func(ctx context.Context, tx store.Tx) ([]journal.Entry, error) {
		return s.Core.Regions.Stores(tx).LateService(ctx, ids)
	})
	if err != nil {
		return err
	}
	all := map[string]*verify.FeeHistory{}
	for _, id := range ids {
		all[id] = &verify.FeeHistory{}
	}
	for _, row := range rows {
		e, err := journal.DecodeEntry(row.Raw)
		if err != nil {
			return fmt.Errorf("read a fee of subscription %s: %w", row.Subscription, err)
		}
		h := byID[row.Subscription]
		if e.Kind == journal.KindGiven {
			h.given = append(h.given, e)
			continue
		}
		h.entries = append(h.entries, e)
		all[h.ID].Add(&e, s.versions.numbered(e.Offering, e.Version))
	}
	for i := range late {
		if h := byID[late[i].Subscription]; h != nil && late[i].Kind != journal.KindGiven {
			h.late = true
			all[h.ID].AddLate(&late[i])
		}
	}
	for id, h := range byID {
		h.review = all[id].Review()
	}
	return nil
}

// withoutCases drops the findings that have a case, so that each run lists more of them.
func (s *scan) withoutCases(ctx context.Context, rule string, found []finding) ([]finding, error) {
	rows, err := query[struct{ Key string }](ctx, s, `SELECT key FROM assurance_cases WHERE rule = $1`, rule)
	known := make(map[string]bool, len(rows))
	for _, row := range rows {
		known[row.Key] = true
	}
	return slices.DeleteFunc(found, func(f finding) bool { return known[f.key()] }), err
}
