package bank

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/payments/intake"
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
	returned map[string]*line    // the credits that debits took back, by id
	tied     map[string]bool     // the entered payments that lines were tied to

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
		learned: map[string][]string{}, returned: map[string]*line{}, tied: map[string]bool{},
		allowance: s.API.AllowanceOf(user), lines: map[string]*line{}, byTerm: map[string][]*line{}, indexed: map[[2]string]bool{}}, err
}

// plan sets the state of each line, and returns those that were not imported before.
func (p *planner) plan(ctx context.Context, all []*line) (fresh []*line, _ error) {
	var ids []string
	for _, l := range all {
		ids = append(ids, l.ids()...)
	}
	known, err := db.Values[string](ctx, p.tx, "find imported lines", `SELECT id FROM bank_lines WHERE id = ANY($1::TEXT[])`, distinct(ids))
	if err != nil {
		return nil, err
	}
	for _, l := range all {
		l.State = Repeated
		if !slices.ContainsFunc(l.ids(), func(id string) bool { return slices.Contains(known, id) }) {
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
	if err := p.creditByAmount(ctx, d, fresh, named); err != nil {
		return nil, err
	}
	if err := p.holdForNamesakes(ctx, d, fresh, named); err != nil {
		return nil, err
	}
	if err := p.holdForOthers(ctx, d, fresh, named); err != nil {
		return nil, err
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
			if err := p.planDebit(ctx, l, p.payerOf(d, l).paid); err != nil {
				return nil, err
			}
			p.remember(l, p.terms(l)...)
		}
	}
	return fresh, nil
}

func (p *planner) directoryFor(ctx context.Context, lines []*line) (*directory, []mentions, error) {
	var hashes, accounts []string
	named := make([]mentions, len(lines))
	for i, l := range lines {
		named[i], hashes = mentionsIn(&l.Details, p.patterns), append(hashes, p.payerHash(&l.Details), p.agentHash(l.Details.PartyAccount))
		hashes = append(hashes, payref.BankKey(p.DataKey, l.Details.PartyAccount))
		accounts = slices.AppendSeq(append(accounts, p.learned[p.payerHash(&l.Details)]...), maps.Keys(l.accounts()))
	}
	if err := setBranches(ctx, p.tx, lines, named); err != nil {
		return nil, nil, err
	}
	d, err := lookUp(ctx, p.tx, named, hashes, accounts...)
	for i, l := range lines {
		named[i].dropAmountAndYear(l)
	}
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
	case l.Details.Reversal && len(from.paid) > 0: // perhaps a payout, which the customer has then not received
		l.set(Unidentified, CameBack)
	case l.Details.Reversal:
		l.set(Ignored, CameBack)
	case l.Details.Batch:
		l.set(Unidentified, Batch)
	default:
		d.match(l, m, from)
		for _, b := range l.Bookings {
			if payer != "" {
				p.learned[payer] = distinct(append(p.learned[payer], b.Account))
			}
		}
	}
}

// holdDuplicates leaves for a person the lines that seem to be booked already: by a file of another format, by a
// download that words them differently, or by a branch's old system. A line of the same file is another transaction.
// It ties a line to the payment that a clerk has entered for it, unless that is among the tied ones.
func (s *service) holdDuplicates(
	ctx context.Context, tx store.Tx, lines []*line, sameFile func(l, twin *line) bool, tied map[string]bool,
) error {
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
	earliest := midnight(slices.Min(days))
	imported, err := importedPayments(ctx, tx, accounts, earliest)
	if err != nil {
		return err
	}
	entered, err := intake.Transfers(ctx, tx, s.Env, accounts, earliest)
	for _, l := range lines {
		sums := l.accounts()
		for account, sum := range sums {
			isTwin := func(t *line) bool {
				return t.Day == l.Day && !sameFile(l, t) && t.accounts()[account] == sum && !differ(l, t)
			}
			transfer := intake.Transfer{Account: account, Amount: sum, Day: midnight(l.Day), ByStatement: true}
			repeats := func(t intake.Transfer) bool { return !tied[t.Payment] && t.Repeats(&transfer) }
			switch first := slices.IndexFunc(entered, repeats); {
			case slices.ContainsFunc(twins, isTwin), slices.ContainsFunc(imported, repeats), first >= 0 && len(sums) > 1:
				l.set(Unidentified, Duplicate)
			case first >= 0:
				l.State, l.Bookings = Tied, []booking{{Account: account, Amount: sum, Payment: entered[first].Payment}}
				tied[entered[first].Payment] = true
			}
		}
	}
	return err
}

func midnight(day string) time.Time {
	t, _ := time.Parse(time.DateOnly, day) // the parsers have checked it
	return t
}
