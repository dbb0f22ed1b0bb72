package care

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/why"
)

type historyRequest struct {
	api.Page
	Customer string `json:"-" path:"id"`
	Topic    string `doc:"Only entries of this topic." enum:"notes,payments,services,invoices,sales,tickets" json:"-" query:"topic"`
}

// HistoryEntry is an event with the names and texts that it refers to.
type HistoryEntry struct {
	ID    string    `json:"id"`
	At    time.Time `json:"at"`
	Kind  string    `doc:"The kind of the event, such as payment.received or note.added." json:"kind"`
	Actor string    `doc:"The login of the staff user. Absent when the system acted." json:"actor,omitempty"`

	Subscription string `json:"subscription,omitempty"`
	Login        string `json:"login,omitempty" needs:"personal:read"`
	Plan         string `doc:"The plan's name." json:"plan,omitempty"`
	Imported     bool   `json:"imported,omitempty"`
	Text         string `doc:"A note, an order's reason or a payment's reference." json:"text,omitempty" needs:"personal:read"`
	Amount       string `json:"amount,omitempty" needs:"money:read"`
	Currency     string `json:"currency,omitempty" needs:"money:read"`
	Method       string `doc:"Of a payment." json:"method,omitempty"`

	Action string `doc:"Of an order, or the kind of an adjustment." json:"action,omitempty"`
	Status string `doc:"The order's state now." enum:"open,executed,refused" json:"status,omitempty"`
	Result string `doc:"Why the region refused the order." json:"result,omitempty" needs:"money:read"`

	Invoice       string `doc:"The id of the invoice or note." json:"invoice,omitempty"`
	InvoiceNumber string `json:"invoice_number,omitempty"`
	InvoiceKind   string `json:"invoice_kind,omitempty"`

	Date      string `doc:"Of a warning: when the fee is due, or the new prices start." json:"date,omitempty"`
	Threshold string `doc:"The name of the usage threshold that was crossed." json:"threshold,omitempty"`
	Cause     string `doc:"Of a service that the credit limit or a debt stopped: over_limit, credit_used or in_debt." json:"cause,omitempty"`

	Object string `doc:"The id of the sales order, lead, ticket or mass change that the kind begins with." json:"object,omitempty"`
	Number string `doc:"Its number." json:"number,omitempty"`

	cursor string
}

// EventText is an extension of the customer page (console.Extend). It words a feature's events, and returns "" for others.
type EventText func(ctx context.Context, e *HistoryEntry) string

// history lists a customer's events. An order is one entry, with its outcome.
func (s *service) history(ctx context.Context, c *api.Call, in historyRequest) (api.List[HistoryEntry], error) {
	sales := []string{"lead", "sales_order", "credit_check", "contract", "equipment", "termination"}
	topics := map[string][]string{
		"notes": {"note"}, "payments": {"payment", "adjustment"}, "invoices": {"invoice"}, "services": {"subscription", "service", "order"},
		"sales": sales, "tickets": {"ticket"},
	}[in.Topic]
	hidden := []events.Kind{observe.OrderExecuted, observe.OrderRefused}
	if !c.User.Can(access.MoneyRead) {
		hidden = append(hidden, observe.PaymentReceived, observe.PaymentReversed, observe.AdjustmentPosted, observe.CreditLimitChanged, observe.PromiseChanged)
		hidden = append(hidden, "balance.low", "balance.short")
	}
	if !c.User.Can(access.PersonalRead) {
		hidden = append(hidden, NoteAdded)
	}
	var closed []string
	if !c.User.Can(access.InvoicesRead) || !c.User.Can(access.MoneyRead) {
		closed = append(closed, "invoice")
	}
	if !c.User.Can(access.SalesRead) {
		closed = append(closed, sales...)
	}
	if !c.User.Can(access.TicketsRead) {
		closed = append(closed, "ticket")
	}
	entries, err := store.Read(ctx, s.DB, "care.history", func(ctx context.Context, tx store.Tx) ([]HistoryEntry, error) {
		if _, err := s.customer(ctx, tx, in.Customer); err != nil {
			return nil, err
		}
		// The centre orders a bonus for every payment that may earn one. The statement shows those that were given.
		list, err := events.List(ctx, tx, events.Filter{
			Customer: in.Customer, Objects: topics, Except: hidden, ExceptObjects: closed, Regions: c.User.Regions,
			NoBonuses: true, After: in.After, Limit: in.Limit + 1,
		})
		if err != nil {
			return nil, err
		}
		return s.describe(ctx, tx, in.Customer, list)
	})
	return api.ListOf(entries, in.Limit, func(e HistoryEntry) string { return e.cursor }), err
}

func (s *service) describe(ctx context.Context, tx store.Tx, customer string, list []events.Event) ([]HistoryEntry, error) {
	var n names
	var noteIDs []string
	for i := range list {
		e := &list[i]
		n.want(e.Subscription, e.Data["offering"])
		n.paymentIDs, n.orderIDs = append(n.paymentIDs, e.Data["payment"]), append(n.orderIDs, e.Data["order"])
		if e.Kind == NoteAdded {
			noteIDs = append(noteIDs, e.ID)
		}
	}
	if err := s.readNames(ctx, tx, &n); err != nil {
		return nil, err
	}
	numbered := []string{"sales_order", "lead", "ticket", "mass_change"}
	notes, err := s.noteTexts(ctx, tx, customer, noteIDs)
	return db.Column(list, func(e events.Event) HistoryEntry {
		out := HistoryEntry{
			ID: e.ID, At: e.At.UTC(), Kind: string(e.Kind), Actor: e.Actor, Subscription: e.Subscription, Login: n.logins[e.Subscription],
			Plan: n.plans[e.Data["offering"]], Imported: e.Data["imported"] != "", Text: notes[e.ID], Amount: unlessZero(e.Amount),
			Currency: string(e.Currency), Method: e.Data["method"], Action: e.Data["action"], cursor: e.Cursor(),
		}
		if out.Invoice = e.Data["invoice"]; out.Invoice != "" {
			out.InvoiceNumber, out.InvoiceKind = e.Data["number"], e.Data["kind"]
		}
		if object, _, _ := strings.Cut(out.Kind, "."); slices.Contains(numbered, object) {
			out.Object, out.Number = e.Data[object], e.Data["number"]
		}
		switch e.Kind {
		case "balance.short", "price.changed", "plan.retiring":
			out.Date = cmp.Or(e.Data["due"], e.Data["from"])
		case events.ServiceSuspended, events.ServiceResumed:
			out.Cause = e.Data["cause"]
		case "usage.threshold":
			out.Threshold = e.Data["threshold"]
		case observe.PaymentReceived:
			out.Text = n.payments[e.Data["payment"]].Reference
		}
		if order, ok := n.orders[e.Data["order"]]; ok {
			if out.Status, out.Text = order.Status, order.Reason; order.Status == orders.Refused {
				out.Result = OrderRefusal(order.Detail)
			}
		}
		return out
	}), err
}

// OrderRefusal puts a region's refusal of an order into words for staff.
func OrderRefusal(detail string) string {
	text := strings.TrimPrefix(why.PlainDetail(journal.KindOrder, detail), "refused: ")
	switch {
	case strings.HasPrefix(text, "available balance is"):
		return "the balance is too low"
	case strings.HasPrefix(text, "bucket "):
		return "the account has no money in the region"
	case strings.Contains(text, "micro-units of offline credit"):
		return "the account owes offline credit: order it again"
	}
	return text
}
