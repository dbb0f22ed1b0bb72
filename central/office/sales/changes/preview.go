package changes

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/office/customers/addons"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/offerings/minterm"
	"meridian/central/office/kit/change"
	"meridian/central/office/sales/equipment"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// Preview is what confirming a change or an order will do and cost.
type Preview struct {
	At          time.Time            `doc:"When it will be carried out. Absent for at once." json:"at,omitzero"`
	Guided      bool                 `doc:"Confirming only starts an order, which a person must finish." json:"guided,omitempty"`
	Steps       []Step               `doc:"The optional steps of that order." json:"steps,omitempty"`
	Card        *change.CostCard     `doc:"The whole result for the account. Of a handover: for the previous holder's." json:"card,omitempty" needs:"money:read"`
	Cost        *care.Preview        `doc:"Of a connection or a plan change." json:"cost,omitempty"`
	Termination *termination.Preview `json:"termination,omitempty"`
	Term        *Term                `doc:"The service's running minimum term." json:"term,omitempty"`

	AddOns []addons.EndingAddOn `doc:"The add-ons that end with a plan change. Those of a termination are among its services." json:"add_ons,omitempty"`
	Waits  bool                 `doc:"No date was given, and the change waits for the end of a paid period." json:"waits_for_period_end,omitempty"`

	ToStartNow string `doc:"Set if it waits because the balance does not cover it: the payment that would start it now." json:"to_start_now,omitempty" needs:"money:read"`

	NewTerm   minterm.MinimumTerm `doc:"The minimum term that the offer begins." json:"new_term,omitzero"`
	PaidUntil time.Time           `doc:"Of a handover: the previous holder has paid until then." json:"paid_until,omitzero"`

	ChargedAgain string `doc:"Debited beside the total, for unused days that were already credited." json:"charged_again,omitempty" needs:"money:read"`
}

func (s *service) previewChange(ctx context.Context, c *api.Call, in ChangeRequest) (Preview, error) {
	if in.Process == handOver {
		return s.previewHandover(ctx, c, &in)
	}
	d, err := store.Read(ctx, s.DB, "sales.draft", func(ctx context.Context, tx store.Tx) (draft, error) { return s.draft(ctx, tx, c.User, &in) })
	if err != nil {
		return Preview{}, err
	}
	out, err := s.quote(ctx, c, d)
	out.Guided, out.Steps = d.guided, d.furtherSteps()
	return out, err
}

type orderPreviewRequest struct {
	ID   string `json:"-" path:"id"`
	Date string `doc:"As in POST /v1/service-changes." json:"-" maxLength:"20" query:"date"`
}

func (s *service) previewOrder(ctx context.Context, c *api.Call, in orderPreviewRequest) (Preview, error) {
	d, err := store.Read(ctx, s.DB, "sales.preview", func(ctx context.Context, tx store.Tx) (d draft, err error) {
		if d.record, err = s.load(ctx, tx, c.User, in.ID); err != nil {
			return d, err
		}
		if d.State != Open || d.Step != Activation || d.Process == Relocation {
			return d, conflict("the order has no cost to show", "ask at the last step of a connection, a plan change or a termination")
		}
		d.Date = in.Date
		d.at, err = s.instant(ctx, tx, d.record, in.Date)
		return d, err
	})
	if err != nil {
		return Preview{}, err
	}
	return s.quote(ctx, c, d)
}

// quote has customer care price a draft, as the user. That may ask the region, so it is outside a transaction.
func (s *service) quote(ctx context.Context, c *api.Call, d draft) (Preview, error) {
	out, at := Preview{At: d.at, Waits: d.Date == "" && !d.at.IsZero()}, timeText(d.at)
	out.ToStartNow = unlessZero(d.shortfall)
	var deposits money.Amount
	err := s.DB.View(ctx, "sales.quote", func(ctx context.Context, tx store.Tx) error {
		if d.Process == NewConnection {
			rented, err := equipment.OfOrder(ctx, tx, d.ID)
			deposits = 0
			for i := range rented {
				deposit, _ := money.Parse(rented[i].Deposit) // the stock has checked it
				deposits += deposit
			}
			return err
		}
		terms, err := Terms(ctx, tx, d.Customer, d.Subscription, cmp.Or(d.at, s.Now()))
		if len(terms) > 0 {
			out.Term = &terms[0]
		}
		return err
	})
	if err != nil {
		return out, err
	}
	if d.Process == Termination {
		p, err := s.Termination.QuoteFor(ctx, c, []string{d.Subscription}, cmp.Or(d.past, d.at), d.Cause)
		if err != nil {
			return out, err
		}
		out.Termination = &p
		out.Card, err = s.cardOfEnd(ctx, d.Subscription, d.at, &p)
		return out, err
	}
	if d.Cause == orders.ByTakeover { // the route below refuses a grandfathered plan, which is not on sale
		cost, err := store.Read(ctx, s.DB, "sales.estimate", func(ctx context.Context, tx store.Tx) (care.OrderPreview, error) {
			order := feed.QuoteRequest{Subscription: d.Subscription, Action: feed.ActionChange, Offering: d.Offering}
			return care.EstimateOrder(ctx, tx, s.Env, order, d.at)
		})
		out.Cost, out.ChargedAgain = &cost.Preview, cost.ChargedAgain
		return out, err
	}
	target := web.URL(web.Path("/v1/subscriptions", d.Subscription, "order-preview"), "offering", d.Offering, "channel", d.channel(), "at", at,
		"promo_code", d.PromoCode, "sales_order", d.ID, "card", "true")
	if d.Process == NewConnection {
		target = web.URL(web.Path("/v1/customers", d.Customer, "service-preview"),
			"offering", d.Offering, "account", d.Account, "region", d.Region, "deposit", deposits.String(), "at", at,
			"since", timeText(d.past), "promo_code", d.PromoCode, "sales_order", d.ID, "card", "true")
	}
	var cost care.OrderPreview
	if _, err = s.API.Do(ctx, c.User, api.Local{Method: http.MethodGet, Target: target, From: c.From}, &cost); err != nil {
		return out, err
	}
	out.Card, cost.Card = cost.Card, nil
	out.Cost, out.AddOns, out.ChargedAgain = &cost.Preview, cost.AddOns, cost.ChargedAgain
	if d.Version == 0 || d.Offered { // a saved order has the term of its sale
		out.NewTerm = status.TermOf(cost.Plan.Term, cost.Promotions)
	}
	if !d.Cause.Rules().ExitFee {
		return out, nil
	}
	return out, s.addExitFees(ctx, &out, cmp.Or(d.at, s.Now()))
}

// cardOfEnd draws a termination. Its preview has the credit for days in the past, and the exit fees of its last day.
func (s *service) cardOfEnd(
	ctx context.Context, subscription string, at time.Time, end *termination.Preview,
) (*change.CostCard, error) {
	order := feed.Order{Subscription: subscription, Action: feed.ActionTerminate}
	plan := &change.Plan{Request: change.Request{Order: order}, At: at}
	settle := func(p *pricing) {
		p.Lines = slices.DeleteFunc(p.Lines, func(l change.Line) bool { return l.Kind == change.ExitFee })
		for _, x := range end.Services {
			i := slices.IndexFunc(p.Lines, func(l change.Line) bool { return l.Kind == change.End && l.Subscription == x.Subscription })
			fee, _ := money.Parse(x.ExitFee) // both are absent if they are zero
			credit, _ := money.Parse(x.PastDays)
			for _, l := range []change.Line{{Kind: change.Credit, Amount: -credit}, {Kind: change.ExitFee, Amount: fee}} {
				if i >= 0 && l.Amount != 0 {
					l.Subscription, l.Plan, l.Due = x.Subscription, p.Lines[i].Plan, p.at
					p.Lines = append(p.Lines, l)
				}
			}
		}
	}
	return store.Read(ctx, s.DB, "sales.card", func(ctx context.Context, tx store.Tx) (*change.CostCard, error) {
		return s.card(ctx, tx, plan, settle)
	})
}

// timeText is empty for the zero time.
func timeText(at time.Time) string {
	if at.IsZero() {
		return ""
	}
	return at.Format(time.RFC3339)
}

// addExitFees adds what the add-ons' minimum terms ask if they end at an instant.
func (s *service) addExitFees(ctx context.Context, p *Preview, at time.Time) error {
	ending := p.AddOns
	for i := range ending {
		fee, err := store.Read(ctx, s.DB, "sales.exit_fee", func(ctx context.Context, tx store.Tx) (termination.ExitFee, error) {
			return termination.ExitFeeAt(ctx, tx, ending[i].Subscription, at)
		})
		if err != nil {
			return err
		}
		ending[i].ExitFee = unlessZero(fee.Amount)
		if left, err := money.Parse(p.Cost.Left); err == nil { // it is absent if the money is not enough
			p.Cost.Left = max(left-fee.Amount, 0).String()
		}
	}
	return nil
}
