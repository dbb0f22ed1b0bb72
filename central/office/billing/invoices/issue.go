package invoices

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/kit/events"
)

// SaveDrafts stores documents as drafts. A document whose State is Draft replaces the stored one.
// Like Issue it changes its arguments, so build or load them inside the transaction.
func (s *Service) SaveDrafts(ctx context.Context, tx store.Tx, docs []*Invoice) error {
	if len(docs) == 0 {
		return nil
	}
	if err := s.prepare(ctx, tx, docs); err != nil {
		return err
	}
	for _, v := range docs {
		v.State = Draft
	}
	return s.insert(ctx, tx, docs)
}

// DeleteDrafts removes drafts, and fails if one of the ids is not a draft. The caller reopens their charges.
func (s *Service) DeleteDrafts(ctx context.Context, tx store.Tx, ids []string) error {
	if len(ids) == 0 {
		return nil
	}
	deleted, err := db.Values[string](ctx, tx, "delete drafts", `WITH
		lines AS (DELETE FROM invoice_lines WHERE invoice = ANY($1::TEXT[]) RETURNING 1),
		taxes AS (DELETE FROM invoice_taxes WHERE invoice = ANY($1::TEXT[]) RETURNING 1),
		shares AS (DELETE FROM invoice_shares WHERE invoice = ANY($1::TEXT[]) RETURNING 1)
		DELETE FROM invoices WHERE id = ANY($1::TEXT[]) AND state = 'draft' RETURNING id`, ids)
	if err != nil || len(deleted) == len(ids) {
		return err
	}
	return errNotDraft(ids[max(slices.IndexFunc(ids, func(id string) bool { return !slices.Contains(deleted, id) }), 0)])
}

func errNotDraft(id string) error {
	return fault.New(fault.Conflict, "id", id, "this is not a draft, and an issued document never changes", "correct it with a credit note or a debit note")
}

// IssueDrafts issues stored drafts, and returns them.
func (s *Service) IssueDrafts(ctx context.Context, tx store.Tx, ids []string) ([]*Invoice, error) {
	docs, err := s.LoadMany(ctx, tx, ids)
	if err != nil {
		return nil, err
	}
	return docs, s.Issue(ctx, tx, docs)
}

// Issue numbers, stores and books new documents and loaded drafts, and settles them from their accounts' funds. It takes
// the same few statements for any number of documents; a few hundred make a good batch. Its error may wrap
// entities.ErrUnconfirmed. It changes its arguments, so build or load them inside the transaction.
func (s *Service) Issue(ctx context.Context, tx store.Tx, docs []*Invoice) error {
	if len(docs) == 0 {
		return nil
	}
	if err := s.prepare(ctx, tx, docs); err != nil {
		return err
	}
	accounts := accountsOf(docs)
	p, err := readOpen(ctx, tx, accounts)
	if err != nil {
		return err
	}
	if err := p.readFunds(ctx, tx, accounts); err != nil {
		return err
	}
	if err := p.summarise(ctx, tx, accounts, docs); err != nil {
		return err
	}
	if err := p.readCorrected(ctx, tx, docs); err != nil {
		return err
	}
	if err := s.number(ctx, tx, docs); err != nil {
		return err
	}
	for _, v := range docs {
		p.add(v)
	}
	if err := s.solve(ctx, tx, p); err != nil {
		return err
	}
	issued := make([]events.Event, len(docs))
	for i, v := range docs {
		if v.Kind != KindProForma && v.Total > 0 {
			v.Prepaid = max(v.Total-v.Open, 0)
		}
		issued[i] = v.event(EventIssued)
		issued[i].Amount = v.Total
	}
	if err := s.insert(ctx, tx, docs); err != nil {
		return err
	}
	if err := noteIssued(ctx, tx, docs); err != nil {
		return err
	}
	if err := s.book(ctx, tx, docs); err != nil {
		return err
	}
	if err := s.save(ctx, tx, p, docs[0].CreatedAt, issued); err != nil {
		return err
	}
	if err := s.notifyCorrected(ctx, tx, docs); err != nil {
		return err
	}
	return s.notifyOpen(ctx, tx, p)
}

// noteIssued tells the reports' roll-ups of new documents. A credit note also changes what its accounts have earned.
func noteIssued(ctx context.Context, tx store.Tx, docs []*Invoice) error {
	days := db.Column(docs, func(v *Invoice) time.Time { return v.Date })
	first := slices.MinFunc(days, time.Time.Compare)
	since := map[string]time.Time{}
	for _, account := range accountsOf(slices.DeleteFunc(slices.Clone(docs), (*Invoice).fromLedger)) {
		since[account] = first
	}
	if err := corerows.NoteMonths(ctx, tx, since); err != nil {
		return err
	}
	return corerows.NoteDays(ctx, tx, days, corerows.InvoicesChanged, corerows.TaxesChanged)
}

func (v *Invoice) event(kind events.Kind) events.Event {
	return events.Event{Kind: kind, Customer: v.Customer, Account: v.Account, Currency: v.Currency,
		Data: map[string]string{"invoice": v.ID, "number": v.Number, "kind": string(v.Kind)}}
}

// Prepare does the part of Issue that depends neither on money nor on numbers, so that it can run in an earlier
// snapshot. It takes new documents, and writes nothing. The transaction that issues them must find that their accounts
// have the same customers and payers, and that none of those is erased.
func (s *Service) Prepare(ctx context.Context, tx store.Tx, docs []*Invoice) error {
	err := s.prepare(ctx, tx, docs)
	for _, v := range docs {
		v.prepared = err == nil
	}
	return err
}

// prepare validates documents, fills in their defaults and parties, and removes their stored drafts.
func (s *Service) prepare(ctx context.Context, tx store.Tx, all []*Invoice) error {
	var drafts []string
	var docs []*Invoice
	now, today := s.env.Now().Truncate(time.Microsecond), s.Today()
	for _, v := range all {
		if v.prepared {
			v.CreatedAt, v.prepared = now, false
			continue
		}
		docs = append(docs, v)
		if v.State == Draft {
			drafts = append(drafts, v.ID)
		} else if v.State != "" {
			return errNotDraft(v.ID)
		}
		if v.ID == "" {
			v.ID = s.env.NewID()
		}
		v.Kind, v.CreatedAt, v.Date = cmp.Or(v.Kind, KindInvoice), now, Day(cmp.Or(v.Date, today))
		v.Due = Day(cmp.Or(v.Due, v.Date.AddDate(0, 0, DefaultTermDays)))
		if err := v.Compute(); err != nil {
			return err
		}
		if v.Kind == KindCreditNote && v.Total > 0 || v.Kind == KindDebitNote && v.Total < 0 {
			return fault.Bad("lines", v.Total.String(), "the total has the wrong sign for a "+string(v.Kind),
				"make a credit note negative, and a debit note positive")
		}
	}
	if err := s.DeleteDrafts(ctx, tx, drafts); err != nil || len(docs) == 0 {
		return err
	}
	if err := setLogins(ctx, tx, docs); err != nil {
		return err
	}
	return s.setParties(ctx, tx, docs)
}

// number gives documents their numbers. A date in a closed period moves to the first open day, and the due date with it.
func (s *Service) number(ctx context.Context, tx store.Tx, docs []*Invoice) error {
	order := func(a, b *Invoice) int {
		return cmp.Or(cmp.Compare(a.Entity, b.Entity), cmp.Compare(a.Kind, b.Kind), a.Date.Compare(b.Date))
	}
	for rest := slices.SortedStableFunc(slices.Values(docs), order); len(rest) > 0; {
		first, n := rest[0], 1
		for n < len(rest) && order(first, rest[n]) == 0 {
			n++
		}
		date, err := entities.OpenDate(ctx, tx, first.Date)
		if err != nil {
			return err
		}
		if err := entities.GuardDate(ctx, tx, first.Entity, date, s.env.Now().In(s.zone)); err != nil {
			return err
		}
		numbers, err := entities.TakeNumbers(ctx, tx, first.Entity, string(first.Kind), date, n)
		if err != nil {
			return err
		}
		for i, v := range rest[:n] {
			v.Date, v.Due = date, v.Due.Add(date.Sub(v.Date))
			v.Series, v.Seq, v.Number = numbers[i].Series, numbers[i].Seq, numbers[i].Text
		}
		rest = rest[n:]
	}
	return nil
}

// insert stores documents with four statements.
func (s *Service) insert(ctx context.Context, tx store.Tx, docs []*Invoice) error {
	rows, sellers := make([]stored, len(docs)), map[string]string{}
	for i, v := range docs {
		if sellers[v.Entity] == "" {
			text, err := v.sellerText()
			if err != nil {
				return err
			}
			sellers[v.Entity] = text
		}
		buyer, err := s.sealBuyer(v)
		if err != nil {
			return err
		}
		rows[i] = stored{v, sellers[v.Entity], buyer}
	}
	if err := insertHeaders(ctx, tx, rows); err != nil {
		return err
	}
	if err := insertLines(ctx, tx, docs); err != nil {
		return err
	}
	if err := insertTaxes(ctx, tx, docs); err != nil {
		return err
	}
	return insertShares(ctx, tx, docs)
}
