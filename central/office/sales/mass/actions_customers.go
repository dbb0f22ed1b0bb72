package mass

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/statements/revenue"
	"meridian/central/office/support/notify"
	"meridian/internal/pure/money"
)

type fields map[string]any

func (w *worker) estimateAmount(_ context.Context, _ store.Tx, r *row) (err error) {
	if r.Amount, err = money.Parse(w.Terms.Amount); w.action.Name == "credit" {
		r.Amount = -r.Amount
	}
	return err
}

func (w *worker) adjust(ctx context.Context, tx store.Tx, r *row) error {
	t := &w.Terms
	in := fields{"kind": "manual_" + t.Action, "amount": t.Amount, "reason": t.Reason}
	if t.TaxCode != nil { // checkTerms has filled in the default, so an empty code is no tax
		in["tax_code"] = cmp.Or(*t.TaxCode, revenue.NoTax)
	}
	return w.call(ctx, tx, "/v1/accounts/{id}/adjustments", r.Account, in, nil)
}

func (w *worker) tag(ctx context.Context, tx store.Tx, r *row) error {
	record, err := w.Deps.Customers.Masked(ctx, tx, r.Customer)
	if err != nil {
		return err
	}
	tags := append([]string{}, record.Tags...)
	switch i := slices.Index(tags, w.Terms.Tag); {
	case w.action.Name == "tag" && i >= 0:
		return refuse("the customer already has the tag")
	case w.action.Name == "tag":
		tags = append(tags, w.Terms.Tag)
	case i < 0:
		return refuse("the customer does not have the tag")
	default:
		tags = slices.Delete(tags, i, i+1)
	}
	return w.call(ctx, tx, "/v1/customers/change", "", fields{"customer": r.Customer, "tags": tags}, nil)
}

func (w *worker) messageKey() string { return "mass:" + w.ID }

func (w *worker) message(ctx context.Context, tx store.Tx, r *row) error {
	record, err := w.Deps.Customers.Masked(ctx, tx, r.Customer)
	if err != nil {
		return err
	}
	by := notify.Channel(w.Terms.Channel)
	if by == notify.Email && len(record.Emails) == 0 || by == notify.SMS && len(record.Phones) == 0 {
		return refuse("the customer has no address for this channel")
	}
	return w.Notify.Queue(ctx, tx, notify.Message{Key: w.messageKey(), Customer: r.Customer, Channel: by,
		Subject: w.Terms.Subject, Text: w.Terms.Text})
}
