package postpaid

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/customers/care/fixedlimit"
	"meridian/internal/pure/money"
)

// AccountCredit is an account's balance and credit, by the usage that has reached the centre.
type AccountCredit struct {
	Account       string      `json:"account"`
	Currency      string      `json:"currency"`
	Postpaid      bool        `json:"postpaid"`
	Balance       string      `doc:"Money less debt. It does not include credit." json:"balance" needs:"money:read"`
	CreditLimit   string      `json:"credit_limit" needs:"money:read"`
	Promised      string      `doc:"The running promised payment." json:"promised,omitempty" needs:"money:read"`
	PromisedUntil time.Time   `json:"promised_until,omitzero"`
	NextPromiseAt time.Time   `doc:"When the class allows the next promised payment, if that is later than now." json:"next_promise_at,omitzero"`
	Available     string      `doc:"The balance plus the limit, the promised payment and the uncounted fees, or zero." json:"available" needs:"money:read"`
	Class         CreditClass `json:"class" needs:"money:read"`

	Kind          string `doc:"Of a postpaid account's limit." enum:"fixed,usage" json:"kind,omitempty"`
	UncountedFees string `doc:"Unpaid fees and charges that do not count against a usage limit." json:"uncounted_fees,omitempty" needs:"money:read"`
	LimitNeeded   string `doc:"What the fees can reach before an invoice is due. A fixed limit below it stops the service." json:"limit_needed,omitempty" needs:"money:read"`

	CashbackPercent string `doc:"The share of each payment that the account gets as a bonus." json:"cashback_percent,omitempty" needs:"money:read"`

	Warning string `doc:"Says that the limit can stop a customer who pays on time." json:"warning,omitempty" needs:"money:read"`
}

// Kinds of credit limits.
const (
	fixedLimit = "fixed" // fees and usage count against it
	usageLimit = "usage" // fees do not, while the account pays on time
)

// defaultKind is the kind of a new limit for which nobody names one.
func (c AccountCredit) defaultKind() string { return cmp.Or(c.Kind, usageLimit) }

// account is what decisions about an account's credit depend on.
type account struct {
	payments.Balance
	class                     class
	promise                   string // the id of the latest promised payment
	promisedAt, promisedUntil time.Time
}

func (s service) account(ctx context.Context, tx store.Tx, id string) (a account, err error) {
	if a.Balance, err = s.Core.Payments.BalanceTx(ctx, tx, id); err != nil {
		return a, err
	}
	row, err := db.Row[struct {
		Class, Promise            string
		PromisedAt, PromisedUntil *time.Time
	}](ctx, tx, "read an account's credit class", `
		SELECT `+ClassSQL+` AS class,
			coalesce(k.promise, '') AS promise, k.promised_at, k.promised_until
		FROM published.accounts AS a JOIN published.customers AS c ON c.id = a.customer LEFT JOIN account_credit AS k ON k.account = a.id WHERE a.id = $1`, id)
	if err != nil {
		return a, err
	}
	if a.promise = row.Promise; row.PromisedAt != nil && row.PromisedUntil != nil {
		a.promisedAt, a.promisedUntil = row.PromisedAt.UTC(), row.PromisedUntil.UTC()
	}
	a.class, err = s.class(ctx, tx, row.Class)
	return a, err
}

func (a *account) public(now time.Time) AccountCredit {
	out := AccountCredit{Account: a.Account, Currency: string(a.Currency), Postpaid: a.Postpaid, Balance: a.Balance.Balance.String(),
		CreditLimit: a.Limit.String(), Available: a.Available.String(), Class: a.class.public()}
	if a.UsageOnly {
		out.Kind, out.UncountedFees = usageLimit, a.UncountedFees.String()
	} else if a.Postpaid {
		out.Kind = fixedLimit
	}
	if a.Promised > 0 {
		out.Promised, out.PromisedUntil = a.Promised.String(), a.promisedUntil
	}
	if next := a.nextPromise(); next.After(now) {
		out.NextPromiseAt = next
	}
	return out
}

// sameCurrency refuses to apply a class's amounts to an account in another currency.
func (a *account) sameCurrency() error {
	if a.class.Currency == a.Currency {
		return nil
	}
	return fault.New(fault.Conflict, "class", a.class.ID, "the credit class is in another currency than the account",
		"give the account a class in "+string(a.Currency))
}

func (s service) credit(ctx context.Context, tx store.Tx, id string) (AccountCredit, error) {
	a, err := s.account(ctx, tx, id)
	if err != nil {
		return AccountCredit{}, err
	}
	out := a.public(s.Now())
	if out.CashbackPercent, err = s.cashbackOf(ctx, tx, id); err != nil {
		return out, err
	}
	if out.Kind == usageLimit {
		if out.Warning, err = s.warnOfLongTerms(ctx, tx, id); err != nil {
			return out, err
		}
	}
	needed, err := fixedlimit.OfAccount(ctx, tx, s.Env, id, "")
	if needed > 0 {
		out.LimitNeeded = needed.String()
	}
	if out.Kind == fixedLimit && needed > a.Limit {
		out.Warning = fmt.Sprintf("the fixed credit limit is too small: fees can reach %s %s before an invoice "+
			"is due, and stop the service: raise the limit, or set its kind to usage", needed, a.Currency)
	}
	return out, err
}

type accountRequest struct {
	Account string `json:"-" path:"id"`
}

func (s service) getCredit(ctx context.Context, tx store.Tx, _ *api.Call, in accountRequest) (AccountCredit, error) {
	return s.credit(ctx, tx, in.Account)
}

// begin loads an account for a change, and gives it a class unless that is empty.
func (s service) begin(ctx context.Context, tx store.Tx, c *api.Call, id, class string) (account, error) {
	a, err := s.account(ctx, tx, id)
	c.Object, c.Before = "account/"+id, a.public(s.Now())
	if err != nil || class == "" || class == a.class.ID {
		return a, err
	}
	if a.class, err = s.class(ctx, tx, class); err != nil {
		return a, err
	}
	if err := a.sameCurrency(); err != nil {
		return a, err
	}
	_, err = db.Exec(ctx, tx, "store an account's credit class", `
		INSERT INTO account_credit (account, class) VALUES ($1, $2) ON CONFLICT (account) DO UPDATE SET class = excluded.class`, id, class)
	return a, err
}

// LimitRequest is the request to set a credit limit.
type LimitRequest struct {
	Account string `json:"-" path:"id"`
	Amount  string `doc:"The limit as a decimal. The default is that of the credit class." help:"the limit as a {decimal} (default: that of the credit class)" json:"amount,omitempty" minLength:"1"`
	Class   string `doc:"A new credit class for the account." help:"also give the account the credit class with this {id}" json:"class,omitempty" maxLength:"40"`
	Kind    string `doc:"With usage, fees do not count against the limit. A postpaid account keeps its kind by default, and any other gets usage." enum:"fixed,usage" help:"the {kind} of limit: usage leaves fees out of it, fixed counts them (default: the account's, or usage)" json:"kind,omitempty"`
}

func (s service) setLimit(ctx context.Context, tx store.Tx, c *api.Call, in LimitRequest) (AccountCredit, error) {
	a, err := s.begin(ctx, tx, c, in.Account, in.Class)
	if err != nil {
		return AccountCredit{}, err
	}
	var amount money.Amount
	if in.Amount == "" {
		amount, err = a.class.CreditLimit, a.sameCurrency()
	} else {
		amount, err = parseAmount("amount", in.Amount, a.Currency)
	}
	if err != nil {
		return AccountCredit{}, err
	}
	kind := cmp.Or(in.Kind, a.public(s.Now()).defaultKind())
	limit := payments.CreditLimit{Account: in.Account, Amount: amount, Postpaid: true, UsageOnly: kind == usageLimit}
	if err := s.Core.Payments.SetCreditLimitTx(ctx, tx, limit); err != nil {
		return AccountCredit{}, err
	}
	return s.credit(ctx, tx, in.Account)
}

// PrepaidRequest is the request to make an account prepaid.
type PrepaidRequest struct {
	Account string `json:"-" path:"id"`
	Class   string `doc:"A new credit class for the account." help:"also give the account the credit class with this {id}" json:"class,omitempty" maxLength:"40"`
}

func (s service) setPrepaid(ctx context.Context, tx store.Tx, c *api.Call, in PrepaidRequest) (AccountCredit, error) {
	if _, err := s.begin(ctx, tx, c, in.Account, in.Class); err != nil {
		return AccountCredit{}, err
	}
	if err := s.Core.Payments.SetCreditLimitTx(ctx, tx, payments.CreditLimit{Account: in.Account}); err != nil {
		return AccountCredit{}, err
	}
	return s.credit(ctx, tx, in.Account)
}
