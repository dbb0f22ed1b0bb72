package collections

import (
	"context"
	"maps"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
)

// AccountCollections is all that collections know of a paying account.
type AccountCollections struct {
	Debtor
	Invoices []OverdueInvoice    `json:"invoices" nullable:"false"`
	Services []RestrictedService `json:"services" nullable:"false"`
	Steps    []TakenStep         `doc:"The latest 100, newest first." json:"steps" nullable:"false"`
	Holds    []CollectionHold    `json:"holds" nullable:"false"`
}

// OverdueInvoice is an open item that is due.
type OverdueInvoice struct {
	ID      string        `json:"id"`
	Number  string        `json:"number"`
	Kind    invoices.Kind `enum:"invoice,debit_note,chargeback,opening_debt,deposit,other_debt" json:"kind"`
	LateFee bool          `doc:"It is a late fee, which takes no steps of its own." json:"late_fee,omitempty"`
	CollectionProgress
}

// RestrictedService is a subscription that collections have restricted.
type RestrictedService struct {
	Subscription string `json:"subscription"`
	Login        string `json:"login,omitempty" needs:"personal:read"`
	SpeedKbps    int64  `json:"speed_kbps,omitempty"`
	Suspension   string `doc:"The state of its pause, as the region has reported it." enum:"scheduled,active,ended,cancelled,refused" json:"suspension,omitempty"`
	Terminating  bool   `doc:"Its termination waits for the region." json:"terminating,omitempty"`
}

// TakenStep is a step that an invoice has taken.
type TakenStep struct {
	At      time.Time `json:"at"`
	Action  Action    `json:"action"`
	Invoice string    `json:"invoice"`
	Number  string    `json:"number"`
	Amount  string    `doc:"The fee, the sum written off, or else what was overdue." json:"amount" needs:"money:read"`
	Note    string    `doc:"The id of a late fee's debit note." json:"note,omitempty"`
	Agency  string    `json:"agency,omitempty"`
}

type collectionsOfAccount struct {
	ID string `json:"-" path:"id"`
}

func (s *Service) getAccount(ctx context.Context, tx store.Tx, c *api.Call, in collectionsOfAccount) (out AccountCollections, err error) {
	r, err := s.rules(ctx, tx)
	if err != nil {
		return out, err
	}
	found, err := s.load(ctx, tx, r, []string{in.ID})
	if err != nil {
		return out, err
	}
	if len(found) == 0 {
		return out, fault.Missing("id", in.ID, "the account", "check the account id")
	}
	d := found[0]
	hidden, err := conceal(ctx, tx, c.User, found)
	if err != nil {
		return out, err
	}
	out.Debtor, out.Invoices = d.public(r.moment), db.Column(d.debts, func(v *debt) OverdueInvoice {
		return OverdueInvoice{ID: v.ID, Number: v.Number, Kind: v.Kind, LateFee: v.feeOf != "", CollectionProgress: d.progress(r.moment, v)}
	})
	if out.Services, err = s.restricted(ctx, tx, c.User, d); err != nil {
		return out, err
	}
	if out.Steps, err = takenSteps(ctx, tx, d); err != nil {
		return out, err
	}
	out.Holds, err = s.holds(ctx, tx, `h.account = $1`, in.ID)
	out.Steps = slices.DeleteFunc(out.Steps, func(step TakenStep) bool { return hidden[step.Invoice] })
	out.Holds = slices.DeleteFunc(out.Holds, func(h CollectionHold) bool { return hidden[h.Invoice] })
	return out, err
}

// conceal removes from the debtors the invoices that lie outside the user's regions, such as a consolidated one with
// a branch elsewhere, and their late fees. It returns the ids of such invoices. The debtors are then only fit for display.
func conceal(ctx context.Context, tx store.Tx, user access.Principal, debtors []*debtor) (map[string]bool, error) {
	hidden := map[string]bool{}
	if !user.Limited() {
		return hidden, nil
	}
	ids, err := db.Values[string](ctx, tx, "find invoices of other regions", `SELECT i.id FROM published.invoices AS i
		WHERE i.account = ANY($1::TEXT[]) AND NOT `+invoices.InRegions(2), db.Column(debtors, func(d *debtor) string { return d.Account }), user.Regions)
	for _, id := range ids {
		hidden[id] = true
	}
	for _, d := range debtors {
		all := len(d.debts)
		if d.debts = slices.DeleteFunc(d.debts, func(v *debt) bool { return hidden[v.ID] || hidden[v.feeOf] }); len(d.debts) < all {
			d.problem = "" // it may name one of them
		}
	}
	return hidden, err
}

// restricted leaves out the branches in regions that the user lacks.
func (s *Service) restricted(ctx context.Context, tx store.Tx, user access.Principal, d *debtor) ([]RestrictedService, error) {
	ids, out := slices.Sorted(maps.Keys(d.restrictions)), []RestrictedService{}
	if len(ids) == 0 {
		return out, nil
	}
	subs, err := s.env.DB.Accounts(tx).Subscriptions(ctx, ids)
	if err != nil {
		return nil, err
	}
	pauses, err := orders.Pauses(ctx, s.env.DB.Orders(tx), ids)
	states := map[string]string{}
	for i := range pauses {
		states[pauses[i].ID] = pauses[i].State
	}
	for i := range subs {
		if sub, r := &subs[i], d.restrictions[subs[i].ID]; d.live[sub.ID] && user.InRegion(sub.Home) {
			out = append(out, RestrictedService{
				Subscription: sub.ID, Login: sub.Login, SpeedKbps: r.SpeedKbps, Suspension: states[r.Pause],
				Terminating: r.Terminating,
			})
		}
	}
	return out, err
}

func takenSteps(ctx context.Context, tx store.Tx, d *debtor) ([]TakenStep, error) {
	type row struct {
		takenStep
		Number string
	}
	rows, err := db.Rows[row](ctx, tx, "list collection steps", `SELECT s.invoice, s.action, s.at, s.amount, s.detail, i.number
		FROM collection_steps AS s JOIN published.invoices AS i ON i.id = s.invoice
		WHERE s.account = $1 AND s.action <> '' ORDER BY s.at DESC, i.number, s.step LIMIT 100`, d.Account)
	return db.Column(rows, func(r row) TakenStep {
		out := TakenStep{At: r.At.UTC(), Action: r.Action, Invoice: r.Invoice, Number: r.Number, Amount: invoices.AmountText(r.Amount, d.Currency)}
		if r.Action == LateFee {
			out.Note = r.Detail
		} else {
			out.Agency = r.Detail
		}
		return out
	}), err
}
