// Package letter tells customers that their account has moved to Meridian.
package letter

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/projection"
	"meridian/central/office/support/notify"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
	"meridian/internal/web"
)

const (
	topic       = "account.moved"
	textContext = web.Context("branches/letter")
	maxCycles   = 72 // in which the next bill is looked for: three years of half months
)

// Sender queues the letters.
type Sender struct {
	*feature.Env
	Customers *records.Service
	Notify    *notify.Service
	Billing   *runs.Service
}

// Letter holds the contents of the letter for one account.
type Letter struct {
	Account     records.Account
	Day, Amount string // of the next bill, with tax; empty if none is scheduled
	Unreached   bool   // by e-mail or SMS
	seller      entities.Entity
}

// Check refuses letters that nobody would get. A nil Sender has no channel.
func (s *Sender) Check(ctx context.Context, tx store.Tx) error {
	if s != nil {
		on, err := s.Notify.Enabled(ctx, tx)
		if err != nil {
			return err
		}
		if slices.Contains(on, notify.Email) || slices.Contains(on, notify.SMS) {
			return nil
		}
	}
	return fault.New(fault.Conflict, "letters", "", web.Mark("neither e-mail nor SMS is set up"),
		web.Mark("set up a channel for notifications, or move without letters"))
}

// Send queues the letter of an account that has just been stored. Unless extra is zero, the account gets an invoice
// at that time, before its first cycle ends.
func (s *Sender) Send(ctx context.Context, tx store.Tx, account string, extra time.Time) (l Letter, err error) {
	if l.Account, err = records.AccountByID(ctx, tx, account); err != nil {
		return l, err
	}
	profile, err := s.Billing.Profile(ctx, tx, account)
	if err != nil {
		return l, err
	}
	if l.seller, err = entities.Get(ctx, tx, profile.Entity); err != nil {
		return l, err
	}
	if err := s.addNextBill(ctx, tx, &l, profile.Zone, extra); err != nil {
		return l, err
	}
	on, err := s.Notify.Enabled(ctx, tx)
	if err != nil {
		return l, err
	}
	to, err := s.Customers.Masked(ctx, tx, l.Account.Customer)
	if err != nil {
		return l, err
	}
	l.Unreached = !slices.ContainsFunc(on, func(by notify.Channel) bool {
		return by == notify.Email && len(to.Emails) > 0 || by == notify.SMS && len(to.Phones) > 0
	})
	notice := notify.Notice{Key: topic + ":" + account, Topic: topic}
	return l, s.Notify.TellAll(ctx, tx, notice, []string{l.Account.Customer}, l.values)
}

// addNextBill has billing compose the next invoice from the timeline. A prepaid account gets its next fee instead.
func (s *Sender) addNextBill(ctx context.Context, tx store.Tx, l *Letter, zoneName string, extra time.Time) error {
	zone, err := zones.Load(zones.Latest, zoneName)
	if err != nil {
		return err
	}
	fees, plans, err := s.comingFees(ctx, tx, l.Account.ID, zone)
	if err != nil {
		return err
	}
	if len(fees) == 0 {
		return nil
	}
	f, err := s.Billing.Forecaster(ctx, tx, plans...)
	if err != nil {
		return err
	}
	if f, err = f.For(ctx, tx, l.Account.ID); err != nil {
		return err
	}
	ends := f.Ends(s.Now(), maxCycles)
	if !extra.IsZero() {
		ends = slices.Insert(ends, 0, extra)
	}
	if !l.Account.Postpaid {
		first := slices.MinFunc(fees, func(a, b projection.Unbilled) int { return a.FirstAt.Compare(b.FirstAt) })
		ends = []time.Time{first.FirstAt}
	}
	for _, end := range ends {
		bills, err := f.Invoices(ctx, l.Account.Region, []time.Time{end}, fees)
		if err != nil {
			return err
		}
		if bills[0] != nil && bills[0].Total > 0 {
			l.Day, l.Amount = end.In(zone).Format(time.DateOnly), bills[0].Total.String()
			break
		}
	}
	return nil
}

func (s *Sender) comingFees(
	ctx context.Context, tx store.Tx, account string, zone *time.Location,
) (fees []projection.Unbilled, plans []*tariff.Offering, _ error) {
	services, err := s.DB.Accounts(tx).SubscriptionsOfAll(ctx, []string{account})
	if err != nil {
		return nil, nil, err
	}
	lines, err := timeline.Load(ctx, tx, s.Env, services)
	if err != nil {
		return nil, nil, err
	}
	for id, line := range lines {
		steps, err := stepsOf(line)
		if err != nil {
			return nil, nil, err
		}
		plans = append(plans, line.Versions()...)
		for i := range steps {
			step := &steps[i]
			fee := invoices.ForecastCharge(step.Plan, projection.Fee, step.Component, step.Net(), time.Unix(step.At, 0).In(zone))
			fee.Subscription, fee.PeriodStart, fee.PeriodEnd = id, time.Unix(step.From, 0), time.Unix(step.To, 0)
			fees = append(fees, invoices.SplitCharge(step.Plan, fee)...)
		}
	}
	return fees, plans, nil
}

// stepsOf returns the charges of at least a year. A walk leaves out the fees that are due at the cut-over itself.
func stepsOf(line *timeline.Line) (steps []contract.Step, _ error) {
	x, err := line.Position()
	if err != nil {
		return nil, err
	}
	paused := slices.ContainsFunc(x.Pauses, func(p contract.Pause) bool { return p.Covers(x.Now + 1) })
	if !x.Barred && !paused {
		if steps, err = line.Compare(nil, 0, x.Now); err != nil {
			return nil, err
		}
	}
	_, later, err := x.Walk(max(line.Horizon(1), time.Unix(x.Now, 0).AddDate(1, 0, 0).Unix()))
	return append(steps, later...), err
}

func (l *Letter) values(language string) map[string]string {
	locale := web.Locale{Language: language, Context: textContext, Now: time.Unix(0, 0)} // dates get their year
	ctx := web.WithLocale(context.Background(), locale)
	number := cmp.Or(l.Account.Number, l.Account.ID)
	pay := web.T(ctx, "Quote the number {account} with every payment.", number)
	if bank := cmp.Or(l.seller.Bank.IBAN, l.seller.Bank.Account); bank != "" {
		bank = web.Join(ctx, bank, cmp.Or(l.seller.Bank.BIC, l.seller.Bank.BIK))
		pay = web.T(ctx, "Pay by transfer to {company}, {bank}.", l.seller.Name, bank) + " " + pay
	}
	next := web.T(ctx, "No fee is scheduled.")
	if l.Day != "" {
		next = web.T(ctx, "Your next bill is on {date}: {amount} with tax, plus any usage.",
			web.Day(ctx, l.Day), web.Money(ctx, l.Amount, l.Account.Currency))
	}
	return map[string]string{
		"account": number, "company": l.seller.Name, "how_to_pay": web.Plain(pay), "next_bill": web.Plain(next),
		"balance": web.Plain(web.Money(ctx, l.Account.Balance, l.Account.Currency)),
	}
}
