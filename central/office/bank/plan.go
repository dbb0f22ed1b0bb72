package bank

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/access"
	"meridian/central/api"
	"meridian/central/office/db"
	"meridian/central/office/entities"
	"meridian/central/office/intake"
	"meridian/central/office/internal/customers/customers/payref"
	"meridian/central/store"
	"meridian/internal/money"
)

// planner decides what becomes of a file's lines. It only reads. It remembers its own decisions, so that a
// preview, which stores none of them, comes to the same result as the import.
type planner struct {
	*service
	tx       store.Tx
	inFile   listing // all the lines of the upload
	series   []entities.NumberSeries
	patterns []seriesPattern

	allowance *api.Allowance // of the user who imports

	credits  map[string][]*line  // by term
	learned  map[string][]string // accounts by the payer's hash
	currency map[string]money.Currency
	returned map[string]*line // the credits that debits took back, by id

	lines   map[string]*line   // those that were planned, or read for pairing, by id
	byTerm  map[string][]*line // the same
	indexed map[[2]string]bool // the terms and ids in byTerm
	changed []*line            // stored lines that now repeat another
}

func (s *service) newPlanner(ctx context.Context, tx store.Tx, user access.Principal, inFile listing) (*planner, error) {
	if err := s.DataKey.Err(); err != nil {
		return nil, err
	}
	series, err := entities.AllSeries(ctx, tx)
	return &planner{service: s, tx: tx, inFile: inFile, series: series, patterns: patternsOf(series), credits: map[string][]*line{},
		learned: map[string][]string{}, currency: map[string]money.Currency{}, returned: map[string]*line{}, allowance: s.API.AllowanceOf(user),
		lines: map[string]*line{}, byTerm: map[string][]*line{}, indexed: map[[2]string]bool{}}, err
}

// plan sets the state of each line, and returns those that were not imported before.
func (p *planner) plan(ctx context.Context, all []*line) (fresh []*line, _ error) {
	var ids []string
	for _, l := range all {
		ids = append(ids, l.ID, cmp.Or(l.Former, l.ID))
	}
	known, err := db.Values[string](ctx, p.tx, "find imported lines", `SELECT id FROM bank_lines WHERE id = ANY($1::TEXT[])`, distinct(ids))
	if err != nil {
		return nil, err
	}
	for _, l := range all {
		if l.State = Repeated; !slices.Contains(known, l.ID) && !slices.Contains(known, l.Former) {
			fresh = append(fresh, l)
		}
	}
	d, named, err := p.directoryFor(ctx, fresh)
	if err != nil {
		return nil, err
	}
	for i, l := range fresh {
		p.classify(d, l, &named[i])
	}
	if err := p.pair(ctx, fresh); err != nil {
		return nil, err
	}
	if err := p.hold(ctx, fresh...); err != nil {
		return nil, err
	}
	if err := p.holdOverLimit(ctx, fresh...); err != nil {
		return nil, err
	}
	for _, l := range fresh {
		if l.Amount > 0 && l.State != Repeated {
			for _, term := range p.originalTerms(l) {
				p.credits[term] = append(p.credits[term], l)
			}
		} else if l.Reason == Outgoing {
			if err := p.planDebit(ctx, l, p.payerOf(d, l).known); err != nil {
				return nil, err
			}
			p.remember(l, p.terms(l)...)
		}
	}
	return fresh, nil
}

func (p *planner) directoryFor(ctx context.Context, lines []*line) (*directory, []mentions, error) {
	var hashes []string
	named := make([]mentions, len(lines))
	for i, l := range lines {
		named[i], hashes = mentionsIn(&l.Details, p.patterns), append(hashes, p.payerHash(&l.Details), p.agentHash(l.Details.PartyAccount))
		hashes = append(hashes, payref.BankKey(p.DataKey, l.Details.PartyAccount))
	}
	d, err := lookUp(ctx, p.tx, named, hashes)
	return d, named, err
}

func (p *planner) classify(d *directory, l *line, m *mentions) {
	payer := p.payerHash(&l.Details)
	from := p.payerOf(d, l)
	switch {
	case l.Details.Internal:
		l.set(Ignored, Internal)
	case d.payers[p.agentHash(l.Details.PartyAccount)] != nil:
		l.set(Ignored, Agent)
	case l.Amount < 0:
		l.set(Ignored, Outgoing)
	case l.Details.Reversal && len(from.known) > 0: // perhaps a payout, which the customer has then not received
		l.set(Unidentified, CameBack)
	case l.Details.Reversal:
		l.set(Ignored, CameBack)
	case l.Details.Batch:
		l.set(Unidentified, Batch)
	default:
		for _, id := range p.learned[payer] {
			d.currency[id] = p.currency[id]
		}
		d.match(l, m, from)
		for _, b := range l.Bookings {
			if payer != "" {
				p.learned[payer], p.currency[b.Account] = distinct(append(p.learned[payer], b.Account)), l.Currency
			}
		}
	}
}

// holdDuplicates leaves for a person the lines that seem to be booked already: by a file of another format, by a
// download that words them differently, by a clerk, or by a branch's old system.
// A line of the same file is another transaction.
func (s *service) holdDuplicates(ctx context.Context, tx store.Tx, lines []*line, sameFile func(l, twin *line) bool) error {
	var terms, days, accounts []string
	for _, l := range lines {
		for account, sum := range l.accounts() {
			terms, days, accounts = append(terms, accountTerm(account, sum)), append(days, l.Day), append(accounts, account)
		}
	}
	if len(terms) == 0 {
		return nil
	}
	ids, err := db.Values[string](ctx, tx, "find similar lines", `SELECT DISTINCT t.line FROM unnest($1::TEXT[], $2::TEXT[]) AS k (term, day)
		JOIN bank_terms AS t ON t.term = k.term AND t.day = k.day`, terms, days)
	if err != nil {
		return err
	}
	twins, err := s.readLines(ctx, tx, `id = ANY($1::TEXT[])`, ids)
	if err != nil {
		return err
	}
	// A clerk books a transfer around its day, from the payer's receipt or from the online bank.
	const before, after = 3 * 24 * time.Hour, 7 * 24 * time.Hour
	earliest := midnight(slices.Min(days)).Add(-before)
	imported, err := importedPayments(ctx, tx, accounts, earliest)
	if err != nil {
		return err
	}
	typed, err := db.Rows[typedPayment](ctx, tx, "find typed payments", `SELECT p.account, p.amount, p.at_us AS at FROM published.payments AS p
		WHERE p.account = ANY($1::TEXT[]) AND p.at_us >= $2 AND p.method = $3 AND p.key NOT LIKE $4 AND `+intake.Unreversed,
		accounts, earliest.UnixMicro(), Channel, intake.Key(Channel, linePrefix+"%"))
	typed = append(typed, imported...)
	for _, l := range lines {
		for account, sum := range l.accounts() {
			if slices.ContainsFunc(twins, func(t *line) bool {
				return t.Day == l.Day && !sameFile(l, t) && t.accounts()[account] == sum && !differ(l, t)
			}) ||
				slices.ContainsFunc(typed, func(t typedPayment) bool {
					since := time.UnixMicro(t.At).Sub(midnight(l.Day))
					return t.Account == account && t.Amount == sum && since >= -before && since <= after
				}) {
				l.set(Unidentified, Duplicate)
			}
		}
	}
	return err
}

type typedPayment struct {
	Account string
	Amount  money.Amount
	At      int64
}

func midnight(day string) time.Time {
	t, _ := time.Parse(time.DateOnly, day) // the parsers have checked it
	return t
}
