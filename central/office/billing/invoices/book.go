package invoices

import (
	"context"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/buckets"
	"meridian/central/core/ledger"
	"meridian/central/core/payments"
	"meridian/central/office/platform/giveaway"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// TaxIncluded is the account of the general ledger that reduces revenue, which is booked gross, by the tax in it.
const TaxIncluded = "income/tax-included"

// ownAdjustment marks the context of this package's adjustments. Their caller allocates, so the observer does not.
type ownAdjustment struct{}

func (s *Service) adjust(ctx context.Context, tx store.Tx, list []payments.Adjustment) error {
	if len(list) == 0 {
		return nil
	}
	_, err := s.env.Core.Payments.AdjustAllTx(context.WithValue(ctx, ownAdjustment{}, true), tx, list)
	return err
}

// book moves the money that the core has not moved yet, and posts the documents' tax to tax payable.
func (s *Service) book(ctx context.Context, tx store.Tx, docs []*Invoice) error {
	var adjustments []payments.Adjustment
	var journals []journal.Journal
	var gifts []giveaway.Gift
	for _, v := range docs {
		if v.Kind == KindProForma {
			continue
		}
		if v.Corrects != "" {
			api.Concerns(ctx, "invoices/"+v.Corrects)
		}
		tax := v.Tax
		for i := range v.Shares {
			a := v.adjustment(&v.Shares[i])
			if a.Kind == payments.InvoiceTax {
				tax -= a.Amount // the core posts it with the debit
			}
			if a.Amount != 0 {
				adjustments = append(adjustments, a)
			}
			if a.Kind == payments.CreditNote && !v.fromLedger() {
				gifts = append(gifts, giveaway.Gift{Kind: giveaway.CreditNote, Source: v.ID, Account: a.Account,
					Amount: a.Amount, Currency: v.Currency, Reason: v.Reason})
			}
		}
		if unit := journal.Unit(v.Currency); tax != 0 {
			journals = append(journals, journal.Journal{Source: v.taxJournal(), At: v.CreatedAt.UnixMicro(), Kind: "invoice_tax",
				Postings: []journal.Posting{
					{Account: TaxIncluded, Unit: unit, Amount: int64(tax)},
					{Account: journal.TaxPayable, Unit: unit, Amount: -int64(tax)},
				}})
		}
	}
	if err := giveaway.Give(ctx, tx, s.env, gifts...); err != nil {
		return err
	}
	if err := s.adjust(ctx, tx, adjustments); err != nil || len(journals) == 0 {
		return err
	}
	return ledger.NewBooks(s.env.DB.Ledger).Post(ctx, tx, journals[0].Source, journals)
}

// adjustment is what a share changes of its account's balance. Charges from the ledger lack only the tax on net prices.
func (v *Invoice) adjustment(s *Share) payments.Adjustment {
	var amount money.Amount
	var kind payments.AdjustmentKind
	if v.fromLedger() {
		amount, kind = s.AddedTax, payments.InvoiceTax
	} else {
		amount, kind = s.Total, payments.DebitNote
	}
	if amount < 0 {
		kind = payments.CreditNote
	}
	return payments.Adjustment{Key: "invoice/" + v.ID + "/" + s.Account, Account: s.Account, Kind: kind, Amount: abs(amount), Reason: v.Number}
}

func (v *Invoice) taxJournal() string { return "invoice-tax/" + v.Region + "/" + v.ID }

// taxJournals lists the sources of the journals that may post the document's tax.
func (v *Invoice) taxJournals() []string {
	sources := []string{v.taxJournal()}
	for i := range v.Shares {
		if a := v.adjustment(&v.Shares[i]); a.Kind == payments.InvoiceTax && a.Amount > 0 {
			claim := buckets.Claim{ID: payments.AdjustmentID(a.Key), Account: a.Account, Unit: journal.Unit(v.Currency), Kind: buckets.InvoiceTax}
			sources = append(sources, claim.Owed().Source)
		}
	}
	return sources
}
