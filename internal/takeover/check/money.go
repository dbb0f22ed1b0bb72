package check

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"unicode"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

func (c *checker) readCharges(ctx context.Context) error {
	unknown := groups{}
	err := each(ctx, c, func(row pack.Charge) {
		a, at := c.accountByID[row.Account], unix(row.Time)
		if a == nil {
			unknown.add(row.Account, "", row.Origin, row.Amount)
			return
		}
		c.firstCharge = min(cmp.Or(c.firstCharge, at), at)
		a.history, a.lastCharged = sum(a.history, -row.Amount), max(a.lastCharged, at)
		if row.Amount < 0 && row.Employee != "" {
			c.adjustments.add(row.Employee, a.id, row.Origin, -row.Amount)
		}
		last := &a.charged
		if s := c.byID[row.Subscription]; s != nil {
			last = &s.charged
		}
		if row.Amount > 0 && (row.Kind == "" || strings.EqualFold(row.Kind, "fee")) && (at > last.at || at == last.at && row.Amount > last.amount) {
			*last = lastCharge{at, row.Amount}
		}
	})
	for id, e := range unknown.sorted {
		c.bad(e, "Charges name account %q, which is not in the package.", id)
	}
	c.byID = nil
	return err
}

// bankNumber drops the blanks and dashes that people write in an account number.
func bankNumber(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToUpper(r)
		}
		return -1
	}, text)
}

func (c *checker) readPayments(ctx context.Context) error {
	own := map[string]bool{}
	if err := each(ctx, c, func(row pack.BankAccount) { own[bankNumber(row.Number)] = true }); err != nil {
		return err
	}
	unknown, closed, foreign, twins := groups{}, groups{}, groups{}, newTwins()
	hasPayee := false
	err := each(ctx, c, func(row pack.Payment) {
		c.payments++
		a, id, method := c.accountByID[row.Account], "", strings.ToLower(row.Method)
		if a == nil {
			unknown.add(row.Account, "", row.Origin, row.Amount)
		} else {
			id, a.history = a.id, sum(a.history, row.Amount)
		}
		adjustment := method == "adjustment" || method == "bonus"
		if adjustment && row.Amount > 0 && row.Employee != "" {
			c.adjustments.add(row.Employee, id, row.Origin, row.Amount)
		}
		if row.Amount < 0 {
			twins.reverse(row)
		}
		if adjustment || method == "transfer" || row.Amount <= 0 {
			return
		}
		twins.add(row)
		// Without a date, an account counts as closed once its last fee has run out.
		if a != nil && a.closed && unix(row.Time) > cmp.Or(a.closedAt, a.lastCharged+seconds(UnbilledAfter)) {
			closed.add(id, id, row.Origin, row.Amount)
		}
		if number := bankNumber(row.PaidTo); number != "" && len(own) > 0 {
			if hasPayee = true; !own[number] {
				foreign.add(number, id, row.Origin, row.Amount)
			}
		}
	})
	if err != nil {
		return err
	}
	if c.payments == 0 {
		c.skip("the package has no payments", DuplicatePayment, PaymentToClosed, PaymentToUnknown, ForeignBankAccount)
	} else if !hasPayee {
		c.skip("it needs bank_accounts.csv, and paid_to in payments.csv", ForeignBankAccount)
	}
	for id, e := range unknown.sorted {
		c.add(PaymentToUnknown, id, e, "%v was paid to account %q, which does not exist.", e.amount, id)
	}
	for id, e := range closed.sorted {
		c.add(PaymentToClosed, id, e, "%v was paid to account %q after it was closed.", e.amount, id)
	}
	for number, e := range foreign.sorted {
		c.add(ForeignBankAccount, number, e, "%v was paid to bank account %s, which is not the company's.", e.amount, number)
	}
	return c.checkTwins(ctx, twins)
}

func (c *checker) checkAccounts() {
	if c.payments == 0 && c.firstCharge == 0 {
		c.skip("the package has no payments or charges", BalanceMismatch, AdjustmentCluster)
	}
	minorUnit := money.Amount(1_000_000)
	for range money.Currency(c.p.Branch.Currency).Places() {
		minorUnit /= 10
	}
	for _, a := range c.accounts {
		at := pack.Origin{File: c.accountsFile, Line: int(a.line)}
		if gap := sum(a.balance, -a.history); abs(gap) >= minorUnit {
			c.add(BalanceMismatch, fmt.Sprintf("%q %v", a.id, scale(gap, 1, int64(minorUnit))), one(a.id, at, gap),
				"Account %q has a balance of %v, and its payments and charges give %v.", a.id, a.balance, a.history)
		}
		switch exposure := max(a.endlessLimit, -a.balance, 0); {
		case a.closed:
		case a.unlimited:
			c.add(EndlessCredit, a.id, one(a.id, at, exposure), "Account %q has credit without a limit.", a.id)
		case a.endlessLimit > max(scale(a.monthly, CreditMonths, 1), 0):
			c.add(EndlessCredit, fmt.Sprintf("%q %v", a.id, a.endlessLimit), one(a.id, at, exposure),
				"Account %q has a credit of %v that does not end within a year, and monthly fees of %v.", a.id, a.endlessLimit, a.monthly)
		}
	}
}

func (c *checker) checkAdjustments() {
	var total money.Amount
	for _, e := range c.adjustments {
		total = sum(total, e.amount)
	}
	others := max(int64(len(c.adjustments))-1, 1)
	for employee, e := range c.adjustments.sorted {
		if e.count >= ClusterMin && e.amount >= min(scale(total, ClusterPercent, 100), scale(total-e.amount, clusterTimes, others)) {
			c.add(AdjustmentCluster, employee, e, "Employee %q credited %v in %d adjustments, and all others together %v.",
				employee, e.amount, e.count, total-e.amount)
		}
	}
}
