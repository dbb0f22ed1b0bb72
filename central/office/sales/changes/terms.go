package changes

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/addons/bundles"
	"meridian/central/office/customers/offerings/minterm"
	"meridian/central/office/kit/calendar"
	"meridian/central/office/kit/change"
	"meridian/central/office/sales/contracts"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// Term is a service's running minimum term. A later contract can lengthen it and raise its fee, but not the reverse.
type Term struct {
	Subscription string    `json:"subscription"`
	Login        string    `json:"login" needs:"personal:read"`
	EndsAt       time.Time `json:"ends_at"`
	ExitFee      string    `db:"-" doc:"For leaving now, with tax. Absent if there is none, or it is waived." json:"exit_fee,omitempty" needs:"money:read"`
	WaivedUntil  time.Time `db:"-" doc:"After a price rise, leaving is free until then." json:"waived_until,omitzero"`
	Currency     string    `json:"currency"`
	Region       string    `json:"region"`
}

// maxListed bounds a customer's terms, and their scheduled orders, in one response.
const maxListed = 100

// startTerm begins the term of the order's contract.
func (s *service) startTerm(ctx context.Context, tx store.Tx, o *record) error {
	if o.TermMonths == 0 {
		return nil
	}
	from := cmp.Or(o.TermFrom, *o.ActivatedAt).UTC()
	end := cmp.Or(o.TermUntil, calendar.AddMonths(from, o.TermMonths))
	_, err := db.Exec(ctx, tx, "start a minimum term", `UPDATE sales_orders SET term_ends_at = $2 WHERE id = $1`, o.ID, end)
	if err != nil || o.ExitFee == "" || o.FeePassed {
		return err
	}
	fee, err := money.Parse(o.ExitFee)
	if err != nil {
		return err
	}
	plan, err := s.Core.Catalog.Latest(ctx, tx, "offering", o.Offering)
	if err != nil {
		return err
	}
	bound, err := termination.NewExitFee(&plan, tariff.Term{Months: o.TermMonths, ExitFee: fee, Declining: o.Declining}, from, end)
	if err != nil {
		return err
	}
	bound.Subscription, bound.Order, bound.Language = o.Subscription, o.ID, o.Language
	return termination.Bind(ctx, tx, bound)
}

// addExitFeeOfSale adds the exit fee of a new add-on whose plan is scheduled to end within the add-on's term.
func (p *pricing) addExitFeeOfSale() error {
	i := slices.IndexFunc(p.Lines, func(l change.Line) bool { return l.Kind == change.End && l.Subscription == "" })
	if i < 0 || p.Term.ExitFee == 0 {
		return nil
	}
	line := p.Lines[i]
	fee, err := termination.NewExitFee(line.Plan, p.Term, p.at, calendar.AddMonths(p.at.UTC(), p.Term.Months))
	if line.Kind, line.Amount = change.ExitFee, fee.At(line.Due); line.Amount > 0 {
		p.Lines = append(p.Lines, line)
	}
	return err
}

// offerTerm gives an order the promotion that it was sold, and the term of that offer if its cause begins one.
func (s *service) offerTerm(ctx context.Context, tx store.Tx, o *record, promotion string) error {
	if o.Promotion = promotion; !o.Cause.Rules().Term {
		return nil
	}
	plan, err := bundles.InForce(ctx, tx, s.Env, o.Offering)
	if err != nil {
		return err
	}
	if t := minterm.Of(plan.TermWith(promotion)); t.Months > 0 || o.Offered {
		o.Offered, o.TermMonths, o.ExitFee, o.Declining = t.Months > 0, t.Months, t.ExitFee, t.Declining
	}
	return nil
}

func (s *service) issueContract(ctx context.Context, tx store.Tx, o *record, language string) error {
	account, err := s.Core.Accounts.Account(ctx, tx, "account", o.Account)
	if err != nil {
		return err
	}
	issued, err := s.Contracts.Issue(ctx, tx, contracts.Request{
		Order: o.ID, Customer: o.Customer, Account: o.Account, Region: o.Region, Offering: o.Offering, Promotion: o.Promotion,
		Language: language, Address: o.Address.String(), Currency: string(account.Currency),
		TermMonths: o.TermMonths, TermFrom: o.TermFrom, ExitFee: o.ExitFee, Declining: o.Declining,
	})
	o.Contract, o.Language = issued.ID, issued.Language
	s.note(ctx, o, LogSaved, issued.Number)
	return err
}

// ensureContract issues the contract of an offer with a term, if the order has no step for it.
func (s *service) ensureContract(ctx context.Context, tx store.Tx, o *record) error {
	if !o.Offered || o.Contract != "" {
		return nil
	}
	return s.issueContract(ctx, tx, o, "")
}

// selling marks the context in which an order creates its subscription.
type selling struct{}

// bindDirectSales gives an order and a contract to the services that other routes have sold with a term.
func (s *service) bindDirectSales(ctx context.Context, tx store.Tx, changes []observe.Change) error {
	for i := range changes {
		if c := &changes[i]; c.Kind == observe.SubscriptionCreated && !c.Imported && ctx.Value(selling{}) == nil {
			if err := s.bindDirectSale(ctx, tx, c); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *service) bindDirectSale(ctx context.Context, tx store.Tx, c *observe.Change) error {
	plan, err := bundles.InForce(ctx, tx, s.Env, c.Offering)
	if err != nil || plan.Term.Months == 0 && !plan.HasOffers() {
		return err
	}
	return s.beginTerm(ctx, tx, c.Subscription, time.Time{})
}

// beginTerm gives a new service an order and a contract, if its offer has a term. The zero time is now.
func (s *service) beginTerm(ctx context.Context, tx store.Tx, subscription string, from time.Time) error {
	o, err := s.newOrder(ctx, tx, NewConnection, "", subscription)
	if err != nil {
		return err
	}
	sub, err := s.forService(ctx, tx, o)
	if err != nil {
		return err
	}
	o.Steps, o.Step, o.Region, o.Offering, o.DueAt = []Step{Activation}, Activation, sub.Home, sub.Offering, o.CreatedAt
	o.TermFrom = from
	if err := s.offerTerm(ctx, tx, o, sub.Promotion); err != nil || !o.Offered {
		return err
	}
	for _, step := range []func(context.Context, store.Tx, *record) error{s.open, s.ensureContract, s.save, s.activated} {
		if err := step(ctx, tx, o); err != nil {
			return err
		}
	}
	return s.save(ctx, tx, o)
}

// Terms lists the running terms of a customer's services. With a subscription, it lists only its term.
func Terms(ctx context.Context, tx store.Tx, customer, subscription string, now time.Time) ([]Term, error) {
	if none, err := knownTermless(ctx, tx, customer, now); none || err != nil {
		return nil, err
	}
	terms, err := db.Rows[Term](ctx, tx, "list minimum terms",
		`SELECT s.id AS subscription, s.login, max(o.term_ends_at) AS ends_at, a.currency, s.home AS region
		FROM sales_orders AS o JOIN published.subscriptions AS s ON s.id = o.subscription JOIN published.accounts AS a ON a.id = s.account
		WHERE o.customer = $1 AND $2::TEXT IN ('', o.subscription) AND o.term_ends_at > $3 AND NOT s.terminated
		GROUP BY s.id, s.login, a.currency, s.home ORDER BY s.login LIMIT $4`, customer, subscription, now, maxListed)
	for i := range terms {
		fee, err := termination.ExitFeeAt(ctx, tx, terms[i].Subscription, now)
		if err != nil {
			return nil, err
		}
		if terms[i].WaivedUntil = fee.WaivedUntil.UTC(); fee.Amount > 0 {
			terms[i].ExitFee = fee.Amount.String()
		}
	}
	return terms, err
}
