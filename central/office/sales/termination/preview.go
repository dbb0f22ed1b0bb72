package termination

import (
	"context"
	"net/http"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/invoices/charged"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/timeline"
	door "meridian/central/office/kit/change"
	"meridian/central/office/sales/equipment"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// funds is an account's money, with a change of the balance that is still to come.
type funds struct {
	payments.Balance
	change, payable money.Amount
}

func (s *Service) fundsOf(ctx context.Context, tx store.Tx, account string, change money.Amount) (f funds, err error) {
	if f.Balance, err = s.env.Core.Payments.BalanceTx(ctx, tx, account); err != nil {
		return f, err
	}
	withheld, err := timeline.Forfeit(ctx, tx, s.env, account) // the change of a final settlement includes it
	if err != nil {
		return f, err
	}
	f.change = change
	f.payable, err = s.env.Core.Payments.PayableAfterTx(ctx, tx, account, change+withheld)
	return f, err
}

// outcome returns what can be paid out and what is owed, in whole minor units.
func (f *funds) outcome() (refund, debt money.Amount) {
	unit := invoices.MinorUnit(f.Currency)
	return f.payable / unit * unit, max(-f.Balance.Balance-f.change, 0) / unit * unit
}

// Settlement is how an account ends. Amounts of zero are absent, except the balance.
type Settlement struct {
	Currency  string             `json:"currency"`
	Balance   string             `doc:"Now." json:"balance" needs:"money:read"`
	Deposits  string             `doc:"Held for equipment that is not back yet." json:"deposits,omitempty" needs:"money:read"`
	Bonuses   string             `doc:"The part of the remainder that is never paid out." json:"bonuses,omitempty" needs:"money:read"`
	Refund    string             `doc:"To pay out with POST /v1/payouts." json:"refund,omitempty" needs:"money:read"`
	Debt      string             `json:"debt,omitempty" needs:"money:read"`
	Equipment []equipment.Rental `doc:"The items to take back." json:"equipment,omitempty"`
}

func (f *funds) settlement(rented []equipment.Rental, final bool) Settlement {
	out := Settlement{Currency: string(f.Currency), Balance: f.Balance.Balance.String(), Deposits: unlessZero(equipment.Deposits(rented)), Equipment: rented}
	if final {
		refund, debt := f.outcome()
		out.Refund, out.Debt, out.Bonuses = unlessZero(refund), unlessZero(debt), unlessZero(max(f.Balance.Balance+f.change-f.payable, 0))
	}
	return out
}

func unlessZero(a money.Amount) string {
	if a == 0 {
		return ""
	}
	return a.String()
}

// Preview is what a termination would do. Its refund and debt assume that all equipment comes back intact, and leave
// out usage that has not reached the centre.
type Preview struct {
	Customer string           `json:"customer"`
	Services []PreviewService `json:"services" nullable:"false"`
	Final    bool             `doc:"The account gets a final invoice and is settled." json:"final"`
	Exact    bool             `doc:"The region computed the fees. Otherwise they are the centre's estimate." json:"exact"`
	Credit   string           `doc:"The limit and promised payment that are withdrawn." json:"credit_withdrawn,omitempty" needs:"money:read"`
	Card     bool             `doc:"Automatic payment ends." json:"card_removed,omitempty"`
	At       time.Time        `doc:"Set for a later date. The refund and the debt then assume no further payment." json:"at,omitzero"`
	Settlement
}

// PreviewService is one service of a Preview.
type PreviewService struct {
	Subscription string    `json:"subscription"`
	Login        string    `json:"login" needs:"personal:read"`
	Plan         string    `json:"plan"`
	Change       string    `doc:"Refunded fees less closing charges." json:"balance_change" needs:"money:read"`
	FeesUntil    string    `doc:"The fees that fall due before a later date." json:"fees_until,omitempty" needs:"money:read"`
	ExitFee      string    `doc:"For leaving within the minimum term, with tax." json:"exit_fee,omitempty" needs:"money:read"`
	FreeFrom     time.Time `doc:"From then on that fee is not due." json:"free_from,omitzero"`
	AddOn        bool      `doc:"It was not named, and ends because it requires one of the others." json:"add_on,omitempty"`
	PastDays     string    `doc:"The credit for the days after a last day in the past, or after an end by the operator." json:"past_days,omitempty" needs:"money:read"`
}

type previewRequest struct {
	Subscriptions []string `json:"subscriptions" maxItems:"20" nullable:"false"`
}

func (s *Service) preview(ctx context.Context, c *api.Call, in previewRequest) (Preview, error) {
	return s.Quote(ctx, c, in.Subscriptions, time.Time{})
}

// Quote previews the end of services at an instant, or now if that is zero. Call it outside a transaction.
func (s *Service) Quote(ctx context.Context, c *api.Call, subscriptions []string, at time.Time) (Preview, error) {
	return s.QuoteFor(ctx, c, subscriptions, at, orders.ByCustomer)
}

// QuoteFor is Quote for an end with a cause, which decides about exit fees and unused days.
func (s *Service) QuoteFor(ctx context.Context, c *api.Call, subscriptions []string, at time.Time, why orders.Cause) (Preview, error) {
	return s.quote(ctx, c, subscriptions, at, why, func(string) bool { return !why.Rules().ExitFee })
}

// QuoteWithoutFee is Quote for a service that ends now, and whose minimum term passes to somebody else.
func (s *Service) QuoteWithoutFee(ctx context.Context, c *api.Call, subscription string) (Preview, error) {
	return s.quote(ctx, c, []string{subscription}, time.Time{}, orders.ByCustomer, func(id string) bool { return id == subscription })
}

func (s *Service) quote(
	ctx context.Context, c *api.Call, subscriptions []string, at time.Time, why orders.Cause,
	free func(subscription string) bool,
) (Preview, error) {
	subs, err := store.Read(ctx, s.env.DB, "termination.endable", func(ctx context.Context, tx store.Tx) ([]accounts.Subscription, error) {
		return s.withAddOns(ctx, tx, subscriptions)
	})
	if err != nil {
		return Preview{}, err
	}
	quoted, when := Preview{Exact: true, At: at}, ""
	end := EndAt(at, s.env.Now(), why)
	switch {
	case at.IsZero():
		at = end.At
	case end.Backdated:
		quoted.At = time.Time{}
	default:
		when = at.UTC().Format(time.RFC3339)
	}
	var change money.Amount
	var credits []charged.EndCredits
	var toTax []untaxed
	for i := range subs {
		var quote care.Preview
		target := web.URL(web.Path("/v1/subscriptions", subs[i].ID, "order-preview"), "action", string(feed.ActionTerminate), "at", when)
		if _, err := s.env.API.Do(ctx, c.User, api.Local{Method: http.MethodGet, Target: target, From: c.From}, &quote); err != nil {
			return Preview{}, err
		}
		ahead, err := s.chargesUntilEnd(ctx, &subs[i], at)
		if err != nil {
			return Preview{}, err
		}
		total, lines, err := s.totalOf(ctx, &subs[i], &quote, ahead, at)
		if err != nil {
			return Preview{}, err
		}
		fee, err := store.Read(ctx, s.env.DB, "termination.exit_fee", func(ctx context.Context, tx store.Tx) (ExitFee, error) {
			return ExitFeeAt(ctx, tx, subs[i].ID, at)
		})
		if err != nil {
			return Preview{}, err
		}
		if free(subs[i].ID) {
			fee = ExitFee{}
		}
		credit, err := s.creditsOf(ctx, &subs[i], end, quote.Lines)
		if err != nil {
			return Preview{}, err
		}
		credits = append(credits, credit)
		feesUntil, _ := money.Parse(quote.FeesUntil) // absent if there are none
		fees := untaxed{offering: subs[i].Offering, amount: feesUntil - credit.Unbilled - credit.Outages}
		toTax = slices.Concat(toTax, lines, feesBefore(ahead, at, fees))
		change, quoted.Exact = change-total-feesUntil-fee.Amount, quoted.Exact && quote.Exact
		quoted.Services = append(quoted.Services,
			PreviewService{subs[i].ID, subs[i].Login, quote.Plan.Name, (-total).String(), unlessZero(feesUntil), unlessZero(fee.Amount), fee.FreeFrom,
				!slices.Contains(subscriptions, subs[i].ID), unlessZero(credit.PastDays)})
	}
	return store.Read(ctx, s.env.DB, "termination.preview", func(ctx context.Context, tx store.Tx) (Preview, error) {
		credited, err := s.withCredits(ctx, tx, subs[0].Account, end, change, credits)
		if err != nil {
			return Preview{}, err
		}
		tax, err := s.taxToAdd(ctx, tx, subs[0].Account, at, toTax)
		if err != nil {
			return Preview{}, err
		}
		return s.withAccount(ctx, tx, quoted, subs[0].Account, credited, tax)
	})
}

// totalOf is a quote's charges less its refunds, as far as these will reach the balance. It also returns the lines that no
// invoice has taxed.
func (s *Service) totalOf(
	ctx context.Context, sub *accounts.Subscription, quote *care.Preview, ahead []door.Line, end time.Time,
) (total money.Amount, lines []untaxed, _ error) {
	err := s.env.DB.View(ctx, "termination.refunds", func(ctx context.Context, tx store.Tx) error {
		lines = nil
		total, _ = money.Parse(quote.Total) // absent for a user who gets no amounts of this preview either
		for i := range quote.Lines {
			line := untaxed{offering: sub.Offering, component: quote.Lines[i].Component}
			line.amount, _ = money.Parse(quote.Lines[i].Amount)
			line.dated = datedLike(ahead, &quote.Lines[i], line.amount)
			ofLaterFee := false // which no invoice has yet
			if line.dated != nil {
				line.offering, ofLaterFee = line.dated.Plan.ID, line.dated.Supplied.After(s.env.Now())
			}
			if line.amount < 0 && !ofLaterFee {
				paused := quote.Lines[i].To.Before(end.Add(time.Minute)) // any other refund is for days after the end
				effect, err := s.billing.RefundEffect(ctx, tx, sub, line.component, -line.amount, paused)
				if err != nil {
					return err
				}
				if effect != -line.amount { // its invoice has decided the tax
					total -= line.amount + effect
					continue
				}
			}
			lines = append(lines, line)
		}
		return nil
	})
	return total, lines, err
}

// withAccount adds to a preview what becomes of the account, whose balance the services' end changes by change.
func (s *Service) withAccount(
	ctx context.Context, tx store.Tx, p Preview, account string, change money.Amount, tax addedTax,
) (Preview, error) {
	ids := db.Column(p.Services, func(x PreviewService) string { return x.Subscription })
	standing, err := runs.StandingWithout(ctx, tx, account, ids)
	if err != nil {
		return p, err
	}
	rented, err := equipment.Rented(ctx, tx, ids)
	if err != nil {
		return p, err
	}
	f, err := s.fundsOf(ctx, tx, account, change+equipment.Deposits(rented)-(tax.atEnd-tax.now))
	if err != nil {
		return p, err
	}
	f.change -= tax.now // what is payable leaves it out already
	row, err := db.Row[struct {
		Customer     string
		Card, Served bool
	}](ctx, tx, "read an ending account", `SELECT a.customer,
			EXISTS (SELECT 1 FROM card_tokens AS k WHERE k.account = a.id) AS card,
			EXISTS (SELECT 1 FROM published.subscriptions AS s WHERE s.account = a.id AND NOT s.terminated AND s.id <> ALL($2::TEXT[])) AS served
		FROM published.accounts AS a WHERE a.id = $1`, account, ids)
	if !row.Served {
		p.Credit = unlessZero(f.Limit + f.Promised)
	}
	p.Customer, p.Final, p.Card = row.Customer, standing.Final(), row.Card && standing.Ended
	p.Settlement = f.settlement(rented, p.Final)
	return p, err
}
