package acquisition

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"meridian/internal/pure/money"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/takeover/check"
	"meridian/internal/takeover/pack"
)

// reader joins a package's tables. Its strings are cloned, because a cell keeps its whole row in memory.
type reader struct {
	*Book
	p        *pack.Package
	tests    map[string]bool // customers
	plans    map[string]pack.Plan
	accounts map[string]*oldAccount
	order    []*oldAccount
	sessions map[string]lastSession // by login
}

type oldAccount struct {
	Account
	closed, test bool
	postpaid     bool
	closedAt     int64
}

type lastSession struct{ start, seen int64 }

// OfPackage returns the statement of a package, with the sums of its check. hash names the package.
func OfPackage(ctx context.Context, p *pack.Package, hash string, rule QualifyingRule) (Figures, error) {
	report, err := check.Run(ctx, p)
	if err != nil {
		return Figures{}, err
	}
	head := Figures{Branch: p.Branch.Name, Currency: money.Currency(p.Branch.Currency), At: p.Branch.ExtractedAt,
		Hash: hash, Mapping: p.MappingHash, Rule: rule}
	r := &reader{Book: NewBook(head, p.Location()), p: p, tests: map[string]bool{}, plans: map[string]pack.Plan{},
		accounts: map[string]*oldAccount{}, sessions: map[string]lastSession{}}
	r.NoMoney, r.NoPayments, r.NoCharges, r.NoSessions = p.Branch.NoMoney, true, true, true
	for _, read := range []func(context.Context, *pack.Package) error{
		each(r.customer), each(r.plan), each(r.account), each(r.session), each(r.subscription), each(r.charge), each(r.payment),
	} {
		if err := read(ctx, p); err != nil {
			return Figures{}, fmt.Errorf("read the package: %w", err)
		}
	}
	for _, a := range r.order {
		r.Add(&a.Account)
	}
	out := r.Close()
	for _, t := range report.Rules {
		if t.Count > 0 {
			out.Values[t.Rule], out.Values[t.Rule+amountSuffix] = strconv.Itoa(t.Count), out.Currency.Round(t.Amount).String()
		}
	}
	return out, nil
}

// each leaves out the rows that cannot be read, which the check counts.
func each[T pack.Row](visit func(T)) func(context.Context, *pack.Package) error {
	return func(ctx context.Context, p *pack.Package) error {
		for row, err := range pack.Rows[T](ctx, p) {
			if err == nil {
				visit(row)
			} else if _, bad := errors.AsType[*pack.RowError](err); !bad {
				return err
			}
		}
		return nil
	}
}

func unix(t time.Time) int64 { return max(t.Unix(), 0) }

func (r *reader) fold(login string) string {
	if r.p.Branch.IgnoreCase {
		login = loginrule.Fold(login)
	}
	return strings.Clone(login)
}

func (r *reader) customer(row pack.Customer) {
	if check.LooksLikeTest(row.Name) {
		r.tests[row.ID] = true
	}
}

func (r *reader) plan(row pack.Plan) { r.plans[row.ID] = row }

func (r *reader) account(row pack.Account) {
	if r.accounts[row.ID] != nil {
		return
	}
	a := &oldAccount{Account: Account{Balance: row.Balance}, test: r.tests[row.Customer], closedAt: unix(row.ClosedAt)}
	a.postpaid = row.Postpaid || row.CreditUntil.IsZero() && (row.Unlimited || row.CreditLimit != 0)
	a.closed = row.Closed || a.closedAt != 0 && a.closedAt <= r.now
	r.accounts[strings.Clone(row.ID)], r.order = a, append(r.order, a)
}

// session takes a login's newest session. An earlier one that is open has only lost its Stop.
func (r *reader) session(row pack.Session) {
	r.NoSessions = false
	if login := r.fold(row.Login); unix(row.Start) >= r.sessions[login].start {
		r.sessions[login] = lastSession{unix(row.Start), cmp.Or(unix(row.Stop), r.now)}
	}
}

func (r *reader) subscription(row pack.Subscription) {
	a, plan, status, login := r.accounts[row.Account], r.plans[row.Plan], strings.ToLower(row.Status), r.fold(row.Login)
	if a == nil {
		return
	}
	period, _ := check.PeriodLength(plan.Period) // the check counts one that cannot be read
	ended := unix(row.EndsAt) != 0 && unix(row.EndsAt) <= r.now
	if row.PaidUntil.IsZero() && (row.Arrears || plan.Arrears) && status != "closed" && !a.closed { // its last fee paid for no day ahead
		row.PaidUntil = r.p.Branch.ExtractedAt
	}
	currency, nextFee := r.p.Branch.Currency, time.Unix(max(r.now, unix(row.PaidUntil)), 0)
	a.Services = append(a.Services, Service{
		List: plan.WithTax(plan.Price, currency), Price: row.OldFee(plan, nextFee, currency), TaxPercent: plan.TaxRate,
		Period: period, Metered: plan.PricePerMB > 0, AddOn: plan.AddOn, NoLogin: !plan.NeedsLogin(),
		Since: unix(row.Since), Ended: cmp.Or(unix(row.EndsAt), a.closedAt), Seen: r.sessions[login].seen,
		PaidUntil: unix(row.PaidUntil), FreeUntil: unix(row.FreeUntil),
		Closed:     a.closed || status == "closed",
		Stopped:    status == "blocked" || status == "paused" || ended || unix(row.StartsAt) > r.now,
		Paused:     status == "paused",
		Unpaid:     status == "suspended" && !a.postpaid,
		Test:       a.test || check.LooksLikeTest(login),
		Identities: []string{login, loginrule.ParseMAC(row.MAC), strings.Clone(row.Address)},
	})
}

func (r *reader) charge(row pack.Charge) {
	if a := r.accounts[row.Account]; a != nil {
		r.NoCharges = false
		r.Charge(&a.Account, unix(row.Time), row.Amount, cmp.Or(strings.ToLower(row.Kind), "fee") == "fee")
	}
}

func (r *reader) payment(row pack.Payment) {
	if a := r.accounts[row.Account]; a != nil {
		r.NoPayments = false
		r.Payment(&a.Account, unix(row.Time), row.Amount, strings.ToLower(row.Method))
	}
}
