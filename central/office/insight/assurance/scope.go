package assurance

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/settings"
	"meridian/central/office/platform/projection"
)

const (
	// overlap is longer than a transaction takes, and than the servers' clocks differ.
	overlap = time.Hour
	// maxWaiting limits the stored progress. With more, the next run starts from the older one.
	maxWaiting = 50_000
)

// historyRules judge whole histories. They look only at what has changed since the last run, and at what they found then.
func historyRules() []string {
	return []string{RefundedTooMuch, PaidOutTooMuch, overchargedFees, underchargedFees, doubledTransfer, falseWrap,
		beyondSpeed, unexplained}
}

// progress is the state of the data when a run began.
type progress struct {
	At       time.Time       `json:"at"`
	Mark     projection.Mark `json:"mark"`
	Versions int             `json:"versions"` // of all plans
	Missed   []string        `json:"missed"`   // the history rules that were off, failed or found too much
	Waiting  []string        `json:"waiting"`  // the accounts whose fees can become wrong as time passes
}

func progressRow() settings.Row {
	return settings.Row{Table: "assurance_state", Column: "value", Key: settings.Key{"name": "progress"}}
}

// scope is what the history rules look at.
type scope struct {
	accounts []string             // with new fees, refunds, orders, documents or payouts
	payers   []string             // accounts with new payments
	services []string             // whose fees were unexplained
	sessions map[string]time.Time // for each service with new usage, the earliest start of a session to check
}

// readScope leaves the scope nil if the rules must look at everything.
func (s *scan) readScope(ctx context.Context) error {
	var last progress
	var resumed bool
	s.progress.At = slices.MinFunc([]time.Time{s.now, s.CoreNow()}, time.Time.Compare)
	err := s.Reports.View(ctx, "assurance.progress", func(ctx context.Context, tx store.Tx) (err error) {
		if last, err = settings.Load(ctx, tx, progressRow(), progress{}); err != nil {
			return err
		}
		resumed, err = db.Value[bool](ctx, tx, "find rules that must catch up", `SELECT EXISTS (SELECT 1
			FROM assurance_rules WHERE rule = ANY($1::TEXT[]) AND NOT disabled)`, last.Missed)
		if err != nil {
			return err
		}
		s.progress.Mark, err = projection.ReadMark(ctx, tx)
		return err
	})
	entries, complete := s.progress.Mark.Since(last.Mark)
	if err != nil || !complete || resumed || last.Versions != s.progress.Versions || last.At.After(s.progress.At) {
		return err
	}
	found := &scope{accounts: last.Waiting, sessions: map[string]time.Time{}}
	read := func(add func(context.Context, store.Tx) error) error {
		return s.Reports.View(ctx, "assurance.scope", add)
	}
	for _, span := range entries {
		if err := read(func(ctx context.Context, tx store.Tx) error { return found.addEntries(ctx, tx, span) }); err != nil {
			return err
		}
	}
	since := last.At.Add(-overlap)
	if err := read(func(ctx context.Context, tx store.Tx) error { return found.addOffice(ctx, tx, since) }); err != nil {
		return err
	}
	if err := read(found.addCases); err != nil {
		return err
	}
	found.accounts, found.payers, s.scope = distinct(found.accounts), distinct(found.payers), found
	return nil
}

func distinct(ids []string) []string { return slices.Compact(slices.Sorted(slices.Values(ids))) }

// addEntries adds the accounts with new fees, allowances, refunds and executed orders, and the sessions with new usage.
func (c *scope) addEntries(ctx context.Context, tx store.Tx, span projection.Span) error {
	accounts, err := db.Values[string](ctx, tx, "list the accounts of new entries", `SELECT DISTINCT account
		FROM ledger_entries WHERE `+projection.InSpan+` AND account <> '' AND session = ''`, span.Args()...)
	if err != nil {
		return err
	}
	c.accounts = append(c.accounts, accounts...)
	starts, err := span.Sessions(ctx, tx)
	for _, start := range starts {
		c.addSessions(start.Subscription, start.At.Add(-2*day)) // their charges can make the neighbours suspect
	}
	return err
}

func (c *scope) addSessions(subscription string, from time.Time) {
	if known, has := c.sessions[subscription]; !has || from.Before(known) {
		c.sessions[subscription] = from
	}
}

// addOffice adds the accounts with new documents, write-offs, payouts and payments.
func (c *scope) addOffice(ctx context.Context, tx store.Tx, since time.Time) error {
	accounts, err := invoices.ChangedAccounts(ctx, tx, since)
	if err != nil {
		return err
	}
	c.accounts = append(c.accounts, accounts...)
	c.payers, err = db.Values[string](ctx, tx, "list the accounts of new payments",
		`SELECT DISTINCT account FROM published.payments WHERE at_us >= $1`, since.UnixMicro())
	return err
}

// addCases adds what the last run has found, so that a run can tell whether a finding continues.
func (c *scope) addCases(ctx context.Context, tx store.Tx) error {
	cases, err := db.Rows[struct {
		Rule, Payer string
		Evidence    CaseEvidence
	}](ctx, tx, "list the last findings", `SELECT c.rule, c.evidence, coalesce(p.account, '') AS payer
		FROM assurance_cases AS c LEFT JOIN published.payments AS p ON p.id = c.evidence ->> 'subject'
		WHERE c.rule = ANY($1::TEXT[]) AND c.found`, historyRules())
	for i := range cases {
		switch found := &cases[i]; found.Rule {
		case doubledTransfer:
			c.payers = append(c.payers, found.Payer)
		case unexplained:
			c.services = append(c.services, found.Evidence.Subject)
		case falseWrap, beyondSpeed:
			c.addSessions(found.Evidence.Subject, *found.Evidence.Since)
		default:
			c.accounts = append(c.accounts, found.Evidence.Subject)
		}
	}
	return err
}

func changedAccounts(c *scope) []string { return c.accounts }

func payers(c *scope) []string { return c.payers }

// eachBatch calls do with the accounts of a part of the scope, or with all accounts if there is no scope.
func (s *scan) eachBatch(ctx context.Context, part func(*scope) []string, do func(accounts []string) error) error {
	const size = 500
	if s.scope != nil {
		for accounts := range slices.Chunk(part(s.scope), size) {
			if err := do(accounts); err != nil {
				return err
			}
		}
		return nil
	}
	for after := ""; ; {
		rows, err := query[struct{ ID string }](ctx, s,
			`SELECT id FROM published.accounts WHERE id > $1 ORDER BY id LIMIT $2`, after, size)
		if err != nil || len(rows) == 0 {
			return err
		}
		if err := do(db.Column(rows, func(r struct{ ID string }) string { return r.ID })); err != nil {
			return err
		}
		after = rows[len(rows)-1].ID
	}
}

// readBatches reads each batch of eachBatch in a transaction of its own. The result is nil only after an error.
func readBatches[T any](
	ctx context.Context, s *scan, part func(*scope) []string, read func(context.Context, store.Tx, []string) ([]T, error),
) ([]T, error) {
	all := []T{}
	err := s.eachBatch(ctx, part, func(accounts []string) error {
		found, err := store.Read(ctx, s.Reports, "assurance.accounts", func(ctx context.Context, tx store.Tx) ([]T, error) {
			return read(ctx, tx, accounts)
		})
		all = append(all, found...)
		return err
	})
	if err != nil {
		return nil, err
	}
	return all, nil
}

// sessionBatches returns the services of the scope in batches, each with the times from which to check their sessions.
func (c *scope) sessionBatches() (batches [][]any) {
	const size = 5000
	for ids := range slices.Chunk(slices.Sorted(maps.Keys(c.sessions)), size) {
		batches = append(batches, []any{ids, db.Column(ids, func(id string) time.Time { return c.sessions[id] })})
	}
	return batches
}

// saveProgress lets the next run continue from the start of this one.
func (s *scan) saveProgress(ctx context.Context, tx store.Tx) (err error) {
	if len(s.progress.Waiting) > maxWaiting {
		return nil
	}
	s.progress.Missed, err = db.Values[string](ctx, tx, "list the rules with problems",
		`SELECT rule FROM assurance_rules WHERE rule = ANY($1::TEXT[]) AND problem <> ''`, historyRules())
	if err != nil {
		return err
	}
	return settings.Save(ctx, tx, progressRow(), s.progress)
}
