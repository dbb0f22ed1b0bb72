package wallet

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/database/db"
	"meridian/central/office/customers/care"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// Forms of the parameter period, beside time.DateOnly.
const (
	sincePayment = "since-payment"
	monthLayout  = "2006-01"
	yearLayout   = "2006"
)

const firstYear, lastYear = 2000, 2999

// periodLengths has years, months and days, by layout.
func periodLengths() map[string][3]int {
	return map[string][3]int{yearLayout: {1, 0, 0}, monthLayout: {0, 1, 0}, time.DateOnly: {0, 0, 1}}
}

type expensesRequest struct {
	api.Page
	Account string `json:"-" own:"account" path:"account"`
	Period  string `doc:"2027, 2027-01, 2027-01-31 or since-payment. The default is this month." json:"-" maxLength:"20" query:"period"`
}

// Expenses is what changed a balance in a period. Closing = Opening + Credits - Charges + Other.
type Expenses struct {
	Currency money.Currency `json:"currency"`
	Opening  string         `json:"opening"`
	Credits  string         `doc:"Payments and transfers received." json:"credits"`
	Charges  string         `doc:"Net of refunds and credits, so it can be negative." json:"charges"`
	Other    string         `doc:"The rest, such as equipment deposits, bonuses, transfers sent and reversed payments." json:"other,omitempty"`
	Closing  string         `json:"closing"`
	Shown    ShownExpenses  `json:"shown"`
	Months   []MonthCharges `doc:"The charges by month, newest first." json:"months,omitempty"`
	Items    []Expense      `doc:"One page, newest first. Usage is summed by day, unless the period is a day." json:"items" nullable:"false"`
	Next     string         `json:"next"`
}

// ShownExpenses are the sums of the items' shown amounts. They lead from the rounded opening balance to the rounded closing one.
type ShownExpenses struct {
	Credits string `json:"credits"`
	Charges string `json:"charges"`
	Other   string `json:"other,omitempty"`
}

// MonthCharges is the sum of a month's charges, net of refunds and credits.
type MonthCharges struct {
	Month   string `json:"month"`
	Charges string `json:"charges"`
	Shown   string `doc:"The sum of the month's shown amounts." json:"shown"`
}

// Expense is a charge, payment or credit.
type Expense struct {
	At      time.Time `json:"at"`
	Kind    string    `enum:"payment,payment_reversed,fee,usage,refund,one_off,transfer_in,transfer_out,bonus,bonus_ended,correction,late_fee,exit_fee,tax,credit,payout,deposit,deposit_returned,company,brought_forward,adjustment,refund_reduced,write_off_reversed" json:"kind"`
	Plan    string    `json:"plan,omitempty"`
	Fee     string    `doc:"The name of a fee." json:"fee,omitempty"`
	Login   string    `json:"login,omitempty"`
	Bytes   uint64    `json:"bytes,omitempty"`
	Amount  string    `doc:"Negative for a charge." json:"amount"`
	Shown   string    `doc:"The amount in whole minor units, as pages show it: the change of the rounded balance." json:"shown"`
	Reduced string    `doc:"The part of a refund that a credit note had already given back. It is not in the amount." json:"reduced,omitempty"`
	Entry   string    `doc:"For GET /my/api/why. A sum has none: ask for its day." json:"entry,omitempty"`
	Payment string    `doc:"The id of a payment that has a receipt." json:"payment,omitempty"`
}

func (s *service) periodQuery(period string) ([]string, error) {
	if period == sincePayment {
		return []string{"period", "since_payment"}, nil
	}
	period = cmp.Or(period, s.Now().In(s.zone).Format(monthLayout))
	for layout, length := range periodLengths() {
		if from, err := time.ParseInLocation(layout, period, s.zone); err == nil && from.Year() >= firstYear && from.Year() <= lastYear {
			to := from.AddDate(length[0], length[1], length[2])
			return []string{"from", from.Format(time.RFC3339), "to", to.Format(time.RFC3339), "itemized", strconv.FormatBool(layout == time.DateOnly)}, nil
		}
	}
	return nil, fault.Bad("period", period, "this is not a period", "give a year, month or day, such as 2027-01")
}

func (s *service) expenses(ctx context.Context, c *portal.Call, in expensesRequest) (Expenses, error) {
	query, err := s.periodQuery(in.Period)
	if err != nil {
		return Expenses{}, err
	}
	var a care.Activity
	if err := c.Get(ctx, web.URL(web.Path("/v1/accounts", in.Account, "activity"), query...), &a); err != nil {
		return Expenses{}, withoutDetails(err)
	}
	items := netRefunds(db.Column(a.Rows, expenseOf), money.Currency(a.Currency))
	slices.Reverse(items)
	page, err := pageOf(items, in.Page)
	out := Expenses{Currency: money.Currency(a.Currency), Opening: a.Opening, Closing: a.Closing,
		Items: page.Items, Next: page.Next}
	exact, shown := s.sumExpenses(items, func(e Expense) string { return e.Amount }), s.sumExpenses(items, func(e Expense) string { return e.Shown })
	out.Credits, out.Charges, out.Other = exact.credits.String(), exact.charges.String(), unlessZero(exact.other)
	out.Shown = ShownExpenses{Credits: shown.credits.String(), Charges: shown.charges.String(), Other: unlessZero(shown.other)}
	for _, month := range slices.Backward(slices.Sorted(maps.Keys(exact.byMonth))) {
		out.Months = append(out.Months, MonthCharges{month, exact.byMonth[month].String(), shown.byMonth[month].String()})
	}
	return out, err
}

// netRefunds takes what was debited again off the refunds before it, newest first. The items are oldest first. A debit
// whose refund is in an earlier period stays an item.
func netRefunds(items []Expense, currency money.Currency) []Expense {
	for i := range items {
		debit := &items[i]
		for k := i - 1; k >= 0 && debit.Kind == "refund_reduced" && amountOf(debit.Amount) < 0; k-- {
			refund := &items[k]
			part, shown := min(amountOf(refund.Amount), -amountOf(debit.Amount)), amountOf(refund.Shown)
			if part <= 0 || refund.Kind != "refund" && refund.Kind != "correction" {
				continue
			}
			if part == -amountOf(debit.Amount) { // the shown amounts must still add up
				shown = -amountOf(debit.Shown)
			}
			refund.Amount, refund.Shown = (amountOf(refund.Amount) - part).String(), currency.Show(amountOf(refund.Shown)-shown)
			debit.Amount, debit.Shown = (amountOf(debit.Amount) + part).String(), currency.Show(amountOf(debit.Shown)+shown)
			refund.Reduced = (amountOf(refund.Reduced) + part).String()
		}
	}
	return slices.DeleteFunc(items, func(e Expense) bool { return e.Kind == "refund_reduced" && amountOf(e.Amount) == 0 })
}

type expenseSums struct {
	credits, charges, other money.Amount
	byMonth                 map[string]money.Amount // of charges
}

func (s *service) sumExpenses(items []Expense, figure func(Expense) string) expenseSums {
	sums := expenseSums{byMonth: map[string]money.Amount{}}
	for i := range items {
		e := items[i]
		var spent money.Amount
		switch amount := amountOf(figure(e)); e.Kind {
		case "fee", "usage", "one_off", "late_fee", "exit_fee", "tax", "refund", "correction", "credit", "refund_reduced", "write_off_reversed":
			spent = -amount
		case "payment", "transfer_in":
			sums.credits += amount
		default:
			sums.other += amount
		}
		sums.charges += spent
		sums.byMonth[e.At.In(s.zone).Format(monthLayout)] += spent
	}
	return sums
}

// withoutDetails replaces the refusals about archived and unreadable entries, whose remedies are for staff.
func withoutDetails(err error) error {
	if fault.Is(err, fault.Conflict) {
		return fault.New(fault.Conflict, "", "", "these details are not available online", "contact support")
	}
	return err
}

func expenseOf(r care.ActivityRow) Expense {
	out := Expense{At: r.At, Kind: kindOf(r.Kind), Plan: r.Plan, Fee: r.Component, Login: r.Login, Bytes: r.Bytes, Amount: r.Amount, Shown: r.Shown}
	payment, isPayment := strings.CutPrefix(r.Source, "payment/")
	switch {
	case strings.HasPrefix(r.Source, "archive/"):
	case !isPayment || out.Kind != "payment":
		out.Entry = r.Source
	case slices.Contains(bookkeepingMethods(), r.Method):
		out.Kind = "adjustment"
	case r.Method == "transfer":
		out.Kind, out.Payment = "transfer_in", payment
	default:
		out.Payment = payment
	}
	return out
}

// kindOf turns the kind of a statement's line, or of an explanation, into that of an Expense.
func kindOf(kind string) string {
	return cmp.Or(map[string]string{
		"payment": "payment", "taken": "payment", "chargeback": "payment_reversed", "recurring": "fee", "one_time": "fee", "owed": "fee", "credit": "refund",
		"usage": "usage", "charge": "usage", "overrun": "usage", "refund": "usage", "overrun_reversed": "usage", "correction": "correction",
		"order_debit": "one_off", "manual_charge": "one_off", "debit_note": "one_off", "transfer": "transfer_out",
		"deposit_held": "deposit", "deposit_released": "deposit_returned", "exit_fee": "exit_fee",
		"bonus": "bonus", "given": "bonus", "bonus_back": "bonus_ended", "expired": "bonus_ended", "late_fee": "late_fee", "invoice_tax": "tax",
		"manual_credit": "credit", "credit_note": "credit", "write_off": "credit", "payout": "payout",
		"paid_for_account": "company", "paid_by_account": "company",
		"cashback_reversed": "bonus_ended",
		"refund_reduced":    "refund_reduced", "write_off_reversed": "write_off_reversed",
		"opening_balance": "brought_forward", "opening_debt": "brought_forward", "migration_credit": "brought_forward", "migration_debit": "brought_forward",
	}[kind], "adjustment")
}
