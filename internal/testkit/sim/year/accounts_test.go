package year

import (
	"fmt"
	"slices"
	"time"

	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// charge is what an account is to be invoiced for.
type charge struct {
	at     time.Time
	amount money.Amount
	usage  bool
}

// account is a customer, an account and a subscription of one id, with the model of its money.
type account struct {
	id       string
	payer    *account // itself, or the head of its company
	postpaid bool
	exempt   bool
	overruns bool // its NAS ignores limits
	steady   bool // it stays postpaid on the offering flat, often beyond its limit
	careful  bool // it stays prepaid, and staff never put it in debt
	indebted bool // a region has let it use more than it had
	ended    bool

	discarded bool // a draft of it was deleted since the last check

	entries []string // for the message of a failure
	charges []charge
	funds   money.Amount // payments, bonuses and transfers in, less chargebacks, payouts, transfers out and expiries
	relief  money.Amount // write-offs and credit notes, less debit notes
	until   time.Time    // how far it was billed at the last check

	allowances       []string     // the buckets of its money allowances
	unspent, covered money.Amount // of those: what is left, and what they have paid for usage
}

// followAllowances notes an entry of a money allowance.
func (a *account) followAllowances(e *journal.Entry) {
	if e.Kind == journal.KindGiven {
		a.allowances = append(a.allowances, e.Bucket)
		a.unspent += money.Amount(e.Amount)
	}
	if !slices.Contains(a.allowances, e.Bucket) {
		return
	}
	if e.Kind == journal.KindCharge {
		a.covered += money.Amount(e.Amount)
	}
	if e.Kind == journal.KindCharge || e.Kind == journal.KindExpired {
		a.unspent -= money.Amount(e.Amount)
	}
}

func (a *account) path(name string) string { return "/v1/accounts/" + a.id + "/" + name }

// charged sums the charges that belong on invoices up to an instant.
func (a *account) charged(until time.Time) (sum money.Amount) {
	for _, c := range a.charges {
		if c.at.Before(until) || !c.usage && c.at.Equal(until) {
			sum += c.amount
		}
	}
	return sum
}

// unbilledRefunds sums the refunds and credits after the account's last cut-off.
func (a *account) unbilledRefunds() (sum money.Amount) {
	for _, c := range a.charges {
		if c.amount < 0 && c.at.After(a.until) {
			sum -= c.amount
		}
	}
	return sum
}

// populate opens the accounts. Of every 30, the first four are a company, and every second company gets one invoice.
func (w *world) populate(n int) {
	for i := range n {
		a := &account{id: fmt.Sprintf("a%03d", i), overruns: w.rng.IntN(3) == 0, exempt: i%13 == 5}
		a.payer, w.accounts, w.byID[a.id] = a, append(w.accounts, a), a
		customer, profile := fields{"id": a.id, "kind": "individual", "name": "Customer " + a.id}, w.profile(a)
		offering, limit := pick(w, []string{"fibre", "arrears", "bundle", "payg", "payg"}), pick(w, []string{"30", "80", "400"})
		switch place := i % 30; {
		case place < 4:
			customer["kind"], a.postpaid, limit = "company", true, "500"
			offering = []string{"business", "business", "arrears", "fibre"}[place]
			head, consolidated := w.accounts[i-place], i%60 < 30
			if place > 0 {
				customer["parent"] = w.accounts[i-place+place/3].id
			}
			if profile["consolidated"] = consolidated && place == 0; consolidated {
				a.payer = head
			}
		case place < 6:
			a.steady, a.postpaid, offering, limit = true, true, "flat", "30"
		case place < 12:
			a.careful, a.overruns = true, false
		case place < 22:
			a.postpaid = true
		}
		w.Post("/v1/customers", customer, nil)
		w.Post("/v1/accounts", fields{"id": a.id, "customer": a.id}, nil)
		if a.postpaid {
			w.Post(a.path("credit-limit"), fields{"amount": limit, "kind": "fixed"}, nil)
		}
		w.Post(a.path("billing-profile"), profile, nil)
		w.Post("/v1/subscriptions", fields{
			"id": a.id, "account": a.id, "home": pick(w, w.regions).name, "login": a.id, "password": "secret",
			"offering": offering,
		}, nil)
	}
}

func (w *world) profile(a *account) fields {
	p := fields{
		"cycle": pick(w, []string{"monthly", "monthly", "monthly", "half_monthly", "quarterly", "yearly"}),
		"zone":  pick(w, []string{"UTC", "Europe/Berlin"}), "anchor": "calendar",
	}
	if w.rng.IntN(4) == 0 {
		p["anchor"], p["anniversary"] = "anniversary", pick(w, []string{"2024-05-10", "2024-01-31"})
	}
	if a.exempt {
		p["tax_exemption"] = "Diplomatic mission"
	}
	return p
}

// count adds an entry that the centre has taken to the model.
func (w *world) count(r *region, e *journal.Entry) {
	if e.Kind == journal.KindUsage {
		r.record = time.Unix(e.Usage.From, 0)
	}
	a := w.byID[e.Account]
	if w.seen[e.Kind.String()]++; a == nil {
		return
	}
	a.entries = append(a.entries, fmt.Sprintf("\n%s %s %s %s %s %s", time.UnixMicro(e.At).UTC().Format(time.DateTime),
		r.name, e.Kind, money.Amount(e.Amount), e.Ref, e.Detail))
	if !e.Unit.IsMoney() {
		return
	}
	a.followAllowances(e)
	c := charge{at: time.UnixMicro(e.At), amount: money.Amount(e.Amount)}
	switch e.Kind {
	case journal.KindCharge:
		c.at, c.usage = r.record, true
	case journal.KindOverrun:
		if w.seen["overrun "+e.Detail]++; e.Detail != "owed" {
			return
		}
		c.at, c.usage, a.indebted = r.record, true, true
	case journal.KindRecurring, journal.KindOwed, journal.KindOneTime:
		a.indebted = a.indebted || e.Kind == journal.KindOwed
		if due, err := journal.PeriodOf(e.Ref); err == nil && e.Kind != journal.KindOneTime {
			if e.Offering == "arrears" {
				due += e.Quantity
			}
			c.at = time.Unix(min(due, c.at.Unix()), 0) // a prepaid account's fee is booked when it can be paid
		}
	case journal.KindCredit:
		c.amount = -c.amount
	case journal.KindOrderDebit:
		if to := w.byID[e.Detail]; to != nil {
			a.funds, to.funds = a.funds-c.amount, to.funds+c.amount
			w.seen["transfer made"]++
			return
		}
	case journal.KindGiven, journal.KindBonus:
		a.funds += c.amount
		return
	case journal.KindExpired, journal.KindBonusBack:
		a.funds -= c.amount
		return
	default:
		a.indebted = a.indebted || e.Kind == journal.KindBorrowed
		return
	}
	a.charges = append(a.charges, c)
}
