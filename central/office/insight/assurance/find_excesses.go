package assurance

import (
	"context"
	"maps"
	"slices"
	"strings"

	"meridian/central/office/billing/invoices"
	"meridian/internal/pure/money"
)

func (s *scan) refundedTooMuch(ctx context.Context) ([]finding, error) { return s.tooMuch(ctx, false) }

func (s *scan) paidOutTooMuch(ctx context.Context) ([]finding, error) { return s.tooMuch(ctx, true) }

// tooMuch has one finding for each account whose payouts, or else whose refunds, broke the rules.
func (s *scan) tooMuch(ctx context.Context, payouts bool) ([]finding, error) {
	if err := s.readExcesses(ctx); err != nil {
		return nil, err
	}
	amounts, documents := map[string]money.Amount{}, map[string][]string{}
	for _, e := range s.excesses {
		if e.Payout == payouts {
			amounts[e.Account] += e.Amount
			documents[e.Account] = append(documents[e.Account], e.Document)
		}
	}
	found, err := query[finding](ctx, s, `SELECT `+accountColumns()+` FROM published.accounts AS a
		WHERE a.id = ANY($1::TEXT[])`, slices.Collect(maps.Keys(amounts)))
	for i := range found {
		f := &found[i]
		f.Amount, f.Documents = amounts[f.Subject], strings.Join(documents[f.Subject], ", ")
		f.Key = f.Amount.String() // accepting one loss must not hide the next
	}
	return found, err
}

// readExcesses checks the accounts of the scope, once in a run.
func (s *scan) readExcesses(ctx context.Context) (err error) {
	if s.excesses == nil {
		s.excesses, err = readBatches(ctx, s, changedAccounts, invoices.Excesses)
	}
	return err
}
