package collections

import (
	"context"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
)

// maxBatches bounds the accounts that one request for a list looks at.
const maxBatches = 25

// CollectionAccount names a paying account.
type CollectionAccount struct {
	Account  string `json:"account"`
	Number   string `json:"number,omitempty"`
	Customer string `json:"customer"`
	Name     string `json:"name,omitempty" needs:"personal:read"`
	Currency string `json:"currency"`
}

func (d *debtor) identity() CollectionAccount {
	return CollectionAccount{Account: d.Account, Number: d.Number, Customer: d.Customer, Name: d.Name, Currency: string(d.Currency)}
}

// CollectionProgress says how far an invoice or an account has come in its policy.
type CollectionProgress struct {
	Overdue    string `doc:"What is due, open and not disputed." json:"overdue" needs:"money:read"`
	Disputed   string `json:"disputed,omitempty" needs:"money:read"`
	Due        string `doc:"The oldest due date." format:"date" json:"due,omitempty"`
	Days       int    `doc:"Since that date." json:"days"`
	Stage      Action `doc:"The harshest step taken." json:"stage,omitempty"`
	NextAction Action `json:"next_action,omitempty"`
	NextDate   string `doc:"Absent while the account is held." format:"date" json:"next_date,omitempty"`
}

// progress sums up some of the account's debts.
func (d *debtor) progress(m moment, debts ...*debt) (out CollectionProgress) {
	part := *d
	part.debts = debts
	owed, disputed := part.totals()
	if out.Overdue = invoices.AmountText(owed, d.Currency); disputed > 0 {
		out.Disputed = invoices.AmountText(disputed, d.Currency)
	}
	if len(debts) > 0 {
		out.Due, out.Days = date(debts[0].Due), int(m.today().Sub(debts[0].Due)/day)
	}
	for _, action := range Actions() {
		taken := func(v *debt) bool {
			return !v.done[string(action)+"/1"].IsZero() || action == Suspend && v.hasImportedStep()
		}
		if slices.ContainsFunc(debts, taken) {
			out.Stage = action
		}
	}
	if u, ok := part.first(m); ok {
		if out.NextAction = d.policy.Steps[u.step].Action; d.held() == "" {
			out.NextDate = date(u.at)
		}
	}
	return out
}

// Debtor is an account with overdue invoices.
type Debtor struct {
	CollectionAccount
	CollectionProgress
	Class   string `doc:"The credit class." json:"class"`
	Held    string `doc:"Why no step is taken. policy: the class has no active one." enum:"policy,promise,hold,dispute,minimum" json:"held,omitempty"`
	Problem string `doc:"Why the last run could not take a step." json:"problem,omitempty" needs:"money:read"`
}

func (d *debtor) public(m moment) Debtor {
	return Debtor{CollectionAccount: d.identity(), CollectionProgress: d.progress(m, d.debts...), Class: d.Class, Held: d.held(), Problem: d.problem}
}

// scan pages through accounts by id, and collects at most one item of each.
func scan[T any](ctx context.Context, s *Service, tx store.Tx, r rules, user access.Principal, page api.Page,
	ids func(after string) ([]string, error), item func(*debtor) (T, bool),
) (api.List[T], error) {
	out, after := api.List[T]{Items: []T{}}, ""
	if err := db.ParseCursor(page.After, &after); err != nil {
		return out, err
	}
	for range maxBatches {
		next, err := ids(after)
		if err != nil || len(next) == 0 {
			return out, err
		}
		found, err := s.load(ctx, tx, r, next)
		if err != nil {
			return out, err
		}
		if _, err := conceal(ctx, tx, user, found); err != nil {
			return out, err
		}
		for _, d := range found {
			if v, ok := item(d); ok && len(out.Items) == page.Limit {
				out.Next = db.Cursor(after)
				return out, nil
			} else if ok {
				out.Items = append(out.Items, v)
			}
			after = d.Account
		}
		if len(next) < batch {
			return out, nil
		}
	}
	out.Next = db.Cursor(after)
	return out, nil
}

type debtorFilter struct {
	api.Page
	Class string `json:"-" query:"class"`
	Stage string `doc:"The harshest step taken." enum:"none,remind,late_fee,slow_down,suspend,terminate,agency,write_off" json:"-" query:"stage"`
	State string `doc:"held: no step is taken. failed: the last run could not take one." enum:"held,failed" json:"-" query:"state"`
}

func (f *debtorFilter) matches(d *Debtor) bool {
	return (f.Class == "" || f.Class == d.Class) && (f.Stage == "" || f.Stage == string(d.Stage) || f.Stage == "none" && d.Stage == "") &&
		(f.State != "held" || d.Held != "") && (f.State != "failed" || d.Problem != "")
}

func (s *Service) listDebtors(ctx context.Context, tx store.Tx, c *api.Call, in debtorFilter) (api.List[Debtor], error) {
	r, err := s.rules(ctx, tx)
	if err != nil {
		return api.List[Debtor]{}, err
	}
	ids := func(after string) ([]string, error) { return dueAccounts(ctx, tx, r.today(), after, c.User.Regions) }
	return scan(ctx, s, tx, r, c.User, in.Page, ids, func(d *debtor) (Debtor, bool) {
		out := d.public(r.moment)
		return out, len(d.debts) > 0 && in.matches(&out)
	})
}

// PlannedCollection is what a run would do to one account.
type PlannedCollection struct {
	CollectionAccount
	Overdue  string   `doc:"Before the run." json:"overdue" needs:"money:read"`
	Days     int      `doc:"Since the oldest due date." json:"days"`
	Actions  []Action `doc:"In their order. restore lifts a restriction." json:"actions" nullable:"false"`
	Invoices []string `doc:"The numbers of the invoices that take a step." json:"invoices,omitempty"`
	Fee      string   `doc:"The sum of the late fees." json:"fee,omitempty" needs:"money:read"`
	Services int      `doc:"How many services are restricted, terminated or restored." json:"services"`
}

func (d *debtor) planned(m moment) (PlannedCollection, bool) {
	before := d.progress(m, d.debts...)
	out, services := PlannedCollection{CollectionAccount: d.identity(), Overdue: before.Overdue, Days: before.Days}, map[string]bool{}
	for _, a := range d.plan(m) {
		if a.silent && (a.key == "" || a.action.cutsOff()) {
			continue
		}
		if out.Actions = append(out.Actions, a.action); a.action == LateFee {
			out.Fee = invoices.AmountText(amountOf(out.Fee)+a.total(), d.Currency)
		}
		for _, v := range a.debts {
			if !slices.Contains(out.Invoices, v.Number) {
				out.Invoices = append(out.Invoices, v.Number)
			}
		}
		for _, r := range a.services {
			services[r.Subscription] = true
		}
	}
	out.Services = len(services)
	return out, len(out.Actions) > 0
}

type dryRunRequest struct {
	api.Page
	Date  string `doc:"A later day, as 2027-07-01, on which nothing has been paid and no other run was made. The default is now." json:"-" query:"date"`
	Class string `doc:"Only this credit class, as if its policy were on." json:"-" query:"class"`
}

func (s *Service) dryRun(ctx context.Context, tx store.Tx, c *api.Call, in dryRunRequest) (api.List[PlannedCollection], error) {
	r, err := s.assumedRules(ctx, tx, in)
	if err != nil {
		return api.List[PlannedCollection]{}, err
	}
	ids := func(after string) ([]string, error) { return candidates(ctx, tx, r, after) }
	return scan(ctx, s, tx, r, c.User, in.Page, ids, func(d *debtor) (PlannedCollection, bool) {
		out, ok := d.planned(r.moment)
		return out, ok && (in.Class == "" || in.Class == d.Class)
	})
}

func (s *Service) assumedRules(ctx context.Context, tx store.Tx, in dryRunRequest) (rules, error) {
	r, err := s.rules(ctx, tx)
	if err != nil {
		return r, err
	}
	if in.Date != "" {
		on, err := time.Parse(time.DateOnly, in.Date)
		if err != nil || on.Before(r.today()) || on.After(r.today().AddDate(0, 0, MaxDays)) {
			return r, fault.Bad("date", in.Date, "this is not today or a later date", "write it as 2027-07-01")
		}
		r.clock = later(r.clock, on.Add(time.Duration(r.calendar.FromHour)*time.Hour))
	}
	if in.Class == "" {
		return r, nil
	}
	all, err := s.policies(ctx, tx)
	if err != nil {
		return r, err
	}
	i := slices.IndexFunc(all, func(p CollectionPolicy) bool { return p.Class == in.Class })
	if i < 0 {
		return r, errNoClass(in.Class)
	}
	if len(all[i].Steps) > 0 {
		r.policies[in.Class] = &all[i]
	}
	return r, nil
}
