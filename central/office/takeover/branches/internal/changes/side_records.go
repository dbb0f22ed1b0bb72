package changes

import (
	"context"
	"strings"

	"meridian/central/base/store"
	"meridian/central/office/sales/equipment"
	"meridian/central/office/sales/mass"
	"meridian/internal/pure/contract"
	"meridian/internal/web"
)

// readSideValues reads Meridian's side of an account's cashback and equipment.
func (s Service) readSideValues(ctx context.Context, tx store.Tx, a *account) error {
	shares, err := s.Core.Payments.CashbacksTx(ctx, tx, []string{a.ID})
	if err != nil {
		return err
	}
	a.set("", Cashback, Value{Text: DiscountText(shares[a.ID], 0)})
	serials, err := equipment.SerialsOf(ctx, tx, a.Customer, a.ID)
	a.set("", Equipment, Value{Text: strings.Join(serials, " ")})
	return err
}

// nextPlanOf allows for a change that is scheduled just before its first day.
func (a *account) nextPlanOf(l *line) Value {
	if l.change.At == 0 {
		return Value{}
	}
	return Value{Text: l.change.Offering, Until: a.day(l.change.At + contract.EndMargin)}
}

// planNext replaces or withdraws the scheduled plan change.
func (a *account) planNext(x *Item, r *record) {
	switch l := a.running[x.Service]; {
	case x.Now.Text != "" && x.Now.Text == x.PlanKey:
		x.ByHand = web.Mark("map the new plan, and repeat the dry run")
	case r.find(x.Service, Plan).Was != nil, x.Now.Text != "" && r.find(x.Service, End).Now.Text != "":
		x.ByHand = web.Mark("the service also has another plan or an end, so order the change on the customer's page")
	case l.change.At != 0 && !l.change.Sales:
		x.ByHand = web.Mark("its region has a plan change already, so order the change on the customer's page after it")
	default:
		x.Cancel = l.change.ID
		if x.Now.Text != "" {
			x.add(mass.MassTerms{Action: "change_plan", Offering: x.Now.Text, When: x.Now.Until})
		}
	}
}
