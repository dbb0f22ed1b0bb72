package assurance

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/payments/bank"
	"meridian/central/office/payments/intake"
)

// pageReader returns what it found after a key, and the key from which to continue, or "".
type pageReader[T any] func(ctx context.Context, tx store.Tx, env *feature.Env, after string) ([]T, string, error)

// readPages reads each page in a transaction of its own.
func readPages[T any](ctx context.Context, s *scan, read pageReader[T]) (all []T, _ error) {
	for after := ""; ; {
		var last string
		page, err := store.Read(ctx, s.Reports, "assurance.transfers", func(ctx context.Context, tx store.Tx) (page []T, err error) {
			page, last, err = read(ctx, tx, s.Env, after)
			return page, err
		})
		all = append(all, page...)
		if err != nil || last == "" {
			return all, err
		}
		after = last
	}
}

// accountFindings returns a finding with the customer, region and currency of each account.
func (s *scan) accountFindings(ctx context.Context, accounts []string) (map[string]finding, error) {
	rows, err := query[finding](ctx, s, `SELECT `+accountColumns()+` FROM published.accounts AS a
		WHERE a.id = ANY($1::TEXT[])`, accounts)
	byAccount := map[string]finding{}
	for _, f := range rows {
		byAccount[f.Subject] = f
	}
	return byAccount, err
}

func (s *scan) misdirectedTransfers(ctx context.Context) ([]finding, error) {
	all, err := readPages(ctx, s, bank.FindMisdirected)
	if err != nil {
		return nil, err
	}
	accounts, err := s.accountFindings(ctx, db.Column(all, func(m bank.Misdirected) string { return m.Account }))
	return db.Column(all, func(m bank.Misdirected) finding {
		f := accounts[m.Account]
		day, _ := time.Parse(time.DateOnly, m.Day) // the statement's parser has checked it
		f.Subject, f.Other, f.Since, f.Amount = m.Transaction, m.OtherCustomer, &day, m.Amount
		return f
	}), err
}

func (s *scan) doubledTransfers(ctx context.Context) ([]finding, error) {
	all, err := readBatches(ctx, s, payers, func(ctx context.Context, tx store.Tx, ids []string) ([]intake.Doubled, error) {
		return intake.FindDoubled(ctx, tx, s.Env, ids)
	})
	if err != nil {
		return nil, err
	}
	accounts, err := s.accountFindings(ctx, db.Column(all, func(d intake.Doubled) string { return d.Entered.Account }))
	return db.Column(all, func(d intake.Doubled) finding {
		f := accounts[d.Entered.Account]
		f.Subject, f.Documents = d.Entered.Payment, d.OnStatement.Payment
		f.Since, f.Amount = &d.OnStatement.Day, d.Entered.Amount
		return f
	}), err
}
