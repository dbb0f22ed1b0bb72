package check

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// base is the subscriber base. Its strings are cloned, because a cell keeps its whole row in memory.
type base struct {
	plans         map[string]*plan
	byPrice       []*plan // that cost something, the cheapest first
	accounts      []*account
	subscriptions []*subscription
	accountByID   map[string]*account
	byID, byLogin map[string]*subscription
	byDevice      map[device]*subscription // the further services of a login

	accountsFile, subscriptionsFile, sessionsFile string
}

type device struct {
	first *subscription
	mac   uint64
}

type plan struct {
	pack.Plan
	list   money.Amount // with tax
	length int64        // of a period, in seconds
	used   bool
}

// monthly converts a price per period. The result is an estimate, so it has two decimals.
func (p *plan) monthly(price money.Amount) money.Amount {
	if p.length == Month {
		return price
	}
	const cent = 10_000
	return scale(scale(price, Month, p.length*cent), cent, 1)
}

// lastCharge is the latest charge for service.
type lastCharge struct {
	at     int64
	amount money.Amount
}

type account struct {
	id                      string
	balance, history        money.Amount
	endlessLimit, monthly   money.Amount
	charged                 lastCharge // of those that name no subscription
	closedAt, lastCharged   int64
	line                    int32
	closed, unlimited, test bool
}

type subscription struct {
	login                       string
	account                     *account
	plan                        *plan
	price                       money.Amount // with tax, after its discount
	charged                     lastCharge
	since, freeUntil, paidUntil int64
	lastStart, lastStop         int64
	pausedAt, activeAt          int64 // the latest of its history
	boundMAC, usedMAC           uint64
	address                     netip.Addr
	line, sessionLine           int32
	active, closed, online      bool
	arrears                     bool
}

// Month is the length of an average month in seconds: a twelfth of 365 days, as in contract.PerMonth.
const Month = 365 * 24 * 3600 / 12

// PeriodLength reads a period such as 3 months, in seconds.
func PeriodLength(period string) (int64, bool) {
	count, unit, _ := strings.Cut(strings.ToLower(cmp.Or(period, "1 month")), " ")
	n, err := strconv.ParseUint(count, 10, 16)
	length := map[string]time.Duration{"minute": time.Minute, "hour": time.Hour, "day": day, "week": 7 * day,
		"month": Month * time.Second, "year": 365 * day}[strings.TrimSuffix(unit, "s")]
	if err != nil || n == 0 || length == 0 {
		return Month, false
	}
	return int64(n) * seconds(length), true
}

func (c *checker) readPlans(ctx context.Context) error {
	c.plans = map[string]*plan{}
	err := each(ctx, c, func(row pack.Plan) {
		length, ok := PeriodLength(row.Period)
		if !ok {
			c.bad(one("", row.Origin, 0), "Plan %q has the period %q: write one such as 1 month or 30 days.", row.ID, row.Period)
		}
		if row.NetPrice && row.TaxRate == "" {
			c.bad(one("", row.Origin, row.Price), "Plan %q has a price without tax, and no tax_rate: add it.", row.ID)
		}
		if c.plans[row.ID] != nil {
			c.bad(one("", row.Origin, 0), "Plan %q is listed twice: keep one row.", row.ID)
			return
		}
		c.plans[row.ID] = &plan{Plan: row, list: row.WithTax(row.Price, c.p.Branch.Currency), length: length}
		if row.Price > 0 && row.PricePerMB == 0 && row.NeedsLogin() {
			c.byPrice = append(c.byPrice, c.plans[row.ID])
		}
	})
	slices.SortStableFunc(c.byPrice, func(a, b *plan) int { return cmp.Compare(a.monthly(a.list), b.monthly(b.list)) })
	return err
}

func (c *checker) readAccounts(ctx context.Context) error {
	isTest := map[string]bool{}
	err := each(ctx, c, func(row pack.Customer) {
		if _, twice := isTest[row.ID]; twice {
			c.bad(one("", row.Origin, 0), "Customer %q is listed twice: keep one row.", row.ID)
		}
		isTest[strings.Clone(row.ID)] = LooksLikeTest(row.Name)
	})
	if err != nil {
		return err
	}
	c.accountByID = make(map[string]*account, len(isTest))
	return each(ctx, c, func(row pack.Account) {
		if c.accountByID[row.ID] != nil {
			c.bad(one(row.ID, row.Origin, row.Balance), "Account %q is listed twice: keep one row.", row.ID)
			return
		}
		test, known := isTest[row.Customer]
		if !known {
			c.bad(one(row.ID, row.Origin, row.Balance), "Account %q names customer %q, who is not in the package.", row.ID, row.Customer)
		}
		a := &account{id: strings.Clone(row.ID), balance: row.Balance, history: row.Before, line: int32(row.Line), test: test, closedAt: unix(row.ClosedAt)}
		a.closed = row.Closed || a.closedAt != 0 && a.closedAt <= c.now
		if row.CreditUntil.IsZero() || unix(row.CreditUntil) > c.now+seconds(EndlessAfter) {
			a.endlessLimit, a.unlimited = row.CreditLimit, row.Unlimited
		}
		c.accountByID[a.id], c.accounts, c.accountsFile = a, append(c.accounts, a), row.File
	})
}

func (c *checker) fold(login string) string {
	if c.p.Branch.IgnoreCase {
		return strings.ToLower(strings.TrimRight(login, " "))
	}
	return login
}

func (c *checker) readSubscriptions(ctx context.Context) error {
	c.byID, c.byLogin = make(map[string]*subscription, len(c.accounts)), make(map[string]*subscription, len(c.accounts))
	c.byDevice = map[device]*subscription{}
	noPlan := &plan{length: Month}
	return each(ctx, c, func(row pack.Subscription) {
		bad := func(format string, args ...any) {
			c.bad(one(row.Account, row.Origin, 0), "Subscription %q %s.", row.ID, fmt.Sprintf(format, args...))
		}
		status := cmp.Or(strings.ToLower(row.Status), "active")
		s := &subscription{login: strings.Clone(row.Login), account: c.accountByID[row.Account], plan: cmp.Or(c.plans[row.Plan], noPlan),
			since: unix(row.Since), freeUntil: unix(row.FreeUntil), paidUntil: unix(row.PaidUntil), boundMAC: macNumber(row.MAC), line: int32(row.Line)}
		switch {
		case c.byID[row.ID] != nil:
			bad("is listed twice: keep one row")
			return
		case s.account == nil:
			bad("names account %q, which is not in the package", row.Account)
			return
		case !slices.Contains([]string{"active", "suspended", "blocked", "paused", "closed"}, status):
			bad("has the status %q: write active, suspended, blocked, paused or closed", row.Status)
		case s.plan == noPlan && row.Plan != "" && status != "closed":
			bad("names plan %q, which is not in the package", row.Plan)
		case row.NextPlan != "" && c.plans[row.NextPlan] == nil && status != "closed":
			bad("names the next plan %q, which is not in the package", row.NextPlan)
		case row.Login == "" && s.plan.NeedsLogin() && status != "closed" && !s.account.closed:
			bad("has no login: fill it in, or give its plan another service than internet")
		case row.DiscountAmount < 0 || row.ExitFee < 0:
			bad("has a negative discount_amount or exit_fee: write it without the sign")
		}
		s.closed = status == "closed" || s.account.closed
		s.active = (status == "active" || status == "suspended") && !s.closed
		s.price = c.feeAt(row, s.plan, c.now)
		s.arrears = row.Arrears || s.plan.Arrears
		if end := unix(row.DiscountUntil); end != 0 && end <= c.now && c.feeAt(row, s.plan, end-1) == 0 {
			s.freeUntil = max(s.freeUntil, end)
		}
		if p := s.plan; p.SpeedUnknown && !p.used && !s.closed {
			p.used = true
			c.add(UnknownSpeed, p.ID, one("", p.Origin, p.list),
				"The speed of plan %q is unknown: map it to an offering, unless its reply attributes set the speed.",
				cmp.Or(p.Name, p.ID))
		}
		if row.Address != "" {
			var err error
			if s.address, err = netip.ParseAddr(row.Address); err != nil {
				bad("has the ip_address %q: write one such as 192.0.2.1", row.Address)
			}
		}
		switch other := c.byLogin[c.fold(s.login)]; {
		case s.login == "":
		case other == nil || other.closed:
			c.byLogin[c.fold(s.login)] = s
		case other.account == s.account && s.boundMAC != 0 && s.boundMAC != other.boundMAC && c.byDevice[device{other, s.boundMAC}] == nil:
			c.byDevice[device{other, s.boundMAC}] = s
		case !s.closed:
			bad("has the login %q, which account %q also uses: close or rename one", s.login, other.account.id)
		}
		c.byID[strings.Clone(row.ID)], c.subscriptions, c.subscriptionsFile = s, append(c.subscriptions, s), row.File
		if !s.closed {
			s.account.monthly = sum(s.account.monthly, s.plan.monthly(s.price))
		}
		c.noteStopped(row, s, status)
		if s.active {
			c.checkTerms(row, s)
		}
	})
}

func (c *checker) readOthers(ctx context.Context) error {
	changed := groups{}
	err := cmp.Or(
		each(ctx, c, func(pack.NAS) {}),
		each(ctx, c, func(pack.Access) {}),
		each(ctx, c, func(row pack.Ticket) {
			if !row.Closed && c.accountByID[row.Account] == nil {
				c.bad(one("", row.Origin, 0), "Ticket %q names account %q, which is not in the package.", row.ID, row.Account)
			}
		}),
		each(ctx, c, func(row pack.Equipment) {
			if c.accountByID[row.Account] == nil {
				c.bad(one("", row.Origin, row.Deposit), "Item %q names account %q, which is not in the package.",
					row.Serial, row.Account)
			}
		}),
		each(ctx, c, func(row pack.Invoice) {
			if c.accountByID[row.Account] == nil {
				c.bad(one("", row.Origin, row.Total), "Invoice %q names account %q, which is not in the package.", row.ID, row.Account)
			}
		}),
		each(ctx, c, func(row pack.Problem) {
			switch {
			case row.ChangesBill:
				c.add(FeeNotKept, fmt.Sprintln(row.Account, row.What, row.Amount), one(row.Account, row.Origin, row.Amount),
					"The bill of account %q would change because of %s: %s.", row.Account, cmp.Or(row.Source, "a row"), row.What)
			case row.Carried:
				e := changed[row.What].and(row.Account, row.Origin, row.Amount)
				if row.Source != "" && e.count <= MaxRows {
					e.rows[e.count-1] += " (" + row.Source + ")"
				}
				changed[row.What] = e
			default:
				c.bad(one(row.Account, row.Origin, row.Amount), "The extract left out %s: %s.", cmp.Or(row.Source, "a row"), row.What)
			}
		}))
	for what, e := range changed.sorted {
		c.add(ChangedRow, what, e, "The extract reports: %s (rows: %d).", what, e.count)
	}
	return err
}
