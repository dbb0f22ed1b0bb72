package postpaid

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

// The classes of accounts that were given none.
const (
	StandardClass = "standard" // of an individual
	BusinessClass = "business" // of a company
)

const maxClasses = 100

// CreditClass is the credit that a group of accounts may get.
type CreditClass struct {
	ID                  string `flag:",required" help:"the class's {id}" json:"id" pattern:"^[a-z0-9][a-z0-9-]{0,39}$" patternDescription:"up to 40 lower-case letters, digits and hyphens"`
	Name                string `flag:",required" help:"the class's {name}" json:"name" maxLength:"100"`
	Currency            string `doc:"Of the amounts. The default is the installation's." help:"the currency {code} of the amounts (default: the installation's)" json:"currency,omitempty" maxLength:"3"`
	Limit               string `doc:"The limit of an account that becomes postpaid without one of its own." flag:",required" help:"the default credit limit as a {decimal}" json:"limit"`
	PromiseAmount       string `doc:"The largest promised payment. Zero allows none." help:"the largest promised payment as a {decimal} (default: none is allowed)" json:"promise_amount,omitempty"`
	PromiseDays         int64  `doc:"The most days that a promised payment lasts." help:"the most {days} that a promised payment lasts" json:"promise_days,omitempty" maximum:"90" minimum:"0"`
	PromiseIntervalDays int64  `doc:"The fewest days from one promised payment's start to the next." flag:"promise-interval" help:"the fewest {days} from one promised payment to the next" json:"promise_interval_days,omitempty" maximum:"366" minimum:"0"`
}

// class is a CreditClass as it is stored.
type class struct {
	ID, Name                         string
	Currency                         money.Currency
	CreditLimit, PromiseAmount       money.Amount
	PromiseDays, PromiseIntervalDays int64
}

func (c class) public() CreditClass {
	return CreditClass{ID: c.ID, Name: c.Name, Currency: string(c.Currency), Limit: c.CreditLimit.String(), PromiseAmount: c.PromiseAmount.String(),
		PromiseDays: c.PromiseDays, PromiseIntervalDays: c.PromiseIntervalDays}
}

func builtInClasses(currency money.Currency) []class {
	const unit = money.Micro
	return []class{
		{StandardClass, "Standard", currency, 50 * unit, 30 * unit, 5, 30},
		{"trusted", "Trusted", currency, 200 * unit, 100 * unit, 10, 15},
		{BusinessClass, "Business", currency, 1000 * unit, 500 * unit, 10, 30},
		{"restricted", "Restricted", currency, 0, 0, 0, 0},
	}
}

func (s service) currency() money.Currency { return cmp.Or(s.Installation.Currency, "EUR") }

func indexOf(list []class, id string) int {
	return slices.IndexFunc(list, func(c class) bool { return c.ID == id })
}

// classes returns the built-in classes as staff have changed them, and then the others by id.
func (s service) classes(ctx context.Context, tx store.Tx) ([]class, error) {
	stored, err := db.Rows[class](ctx, tx, "list credit classes", `
		SELECT id, name, currency, credit_limit, promise_amount, promise_days, promise_interval_days FROM credit_classes ORDER BY id`)
	list := builtInClasses(s.currency())
	for _, c := range stored {
		if i := indexOf(list, c.ID); i >= 0 {
			list[i] = c
		} else {
			list = append(list, c)
		}
	}
	return list, err
}

func (s service) class(ctx context.Context, tx store.Tx, id string) (class, error) {
	list, err := s.classes(ctx, tx)
	if err != nil {
		return class{}, err
	}
	i := indexOf(list, id)
	if i < 0 {
		return class{}, fault.Bad("class", id, "there is no such credit class", "choose one from the list of credit classes")
	}
	return list[i], nil
}

func (s service) listClasses(ctx context.Context, tx store.Tx, _ *api.Call, _ struct{}) (api.List[CreditClass], error) {
	list, err := s.classes(ctx, tx)
	return api.List[CreditClass]{Items: db.Column(list, class.public)}, err
}

func (s service) parseClass(in CreditClass) (class, error) {
	out := class{ID: in.ID, Name: strings.TrimSpace(in.Name), Currency: cmp.Or(money.Currency(in.Currency), s.currency()),
		PromiseDays: in.PromiseDays, PromiseIntervalDays: in.PromiseIntervalDays}
	var faults fault.Collector
	var err error
	faults.Need(out.Name != "", "name", "", "this field is required", "fill it in")
	faults.Need(out.Currency.Validate() == nil, "currency", in.Currency, "not a valid currency", "use a code such as EUR")
	out.CreditLimit, err = parseAmount("limit", in.Limit, out.Currency)
	faults.Add(err)
	out.PromiseAmount, err = parseAmount("promise_amount", cmp.Or(in.PromiseAmount, "0"), out.Currency)
	faults.Add(err)
	faults.Need(out.PromiseAmount == 0 || out.PromiseDays > 0, "promise_days", "0", "a promised payment must last at least one day", "give 1 to 90 days")
	return out, faults.Err()
}

func (s service) setClass(ctx context.Context, tx store.Tx, c *api.Call, in CreditClass) (CreditClass, error) {
	k, err := s.parseClass(in)
	if err != nil {
		return CreditClass{}, err
	}
	list, err := s.classes(ctx, tx)
	if err != nil {
		return CreditClass{}, err
	}
	raised := k.PromiseAmount
	if i := indexOf(list, k.ID); i >= 0 {
		c.Before, raised = list[i].public(), max(raised-list[i].PromiseAmount, 0)
	} else if len(list) >= maxClasses {
		return CreditClass{}, fault.Bad("id", k.ID, fmt.Sprintf("there can be at most %d credit classes", maxClasses), "change an existing class")
	}
	c.Object = "credit-class/" + k.ID
	// Customers take promised payments themselves. The class's credit limit is counted when an account gets it.
	api.Count(ctx, api.Value{Limit: access.PaymentsTake, Object: "promised payments of credit class " + k.ID, Amount: raised, Currency: k.Currency})
	_, err = db.Exec(ctx, tx, "store a credit class", `
		INSERT INTO credit_classes (id, name, currency, credit_limit, promise_amount, promise_days, promise_interval_days) VALUES ($1, $2, $3, $4, $5, $6, $7)
		ON CONFLICT (id) DO UPDATE SET name = excluded.name, currency = excluded.currency, credit_limit = excluded.credit_limit,
			promise_amount = excluded.promise_amount, promise_days = excluded.promise_days, promise_interval_days = excluded.promise_interval_days`,
		k.ID, k.Name, string(k.Currency), int64(k.CreditLimit), int64(k.PromiseAmount), k.PromiseDays, k.PromiseIntervalDays)
	return k.public(), err
}
