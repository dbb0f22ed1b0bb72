package branches

import (
	"context"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/sales/mass"
	"meridian/central/office/support/notify"
	"meridian/central/office/support/tickets"
	"meridian/central/office/takeover/branches/internal/changes"
	"meridian/central/office/takeover/branches/internal/letter"
)

// pauseBecameBar is the warning that waves up to release 0.4.0 stored for each paused subscription.
const pauseBecameBar = "the paused subscription becomes a blocked one, which pays no fees"

// Register adds the routes and jobs, also those of what follows a cut-over: letters, and mass changes of moved accounts.
func Register(
	env *feature.Env, base *records.Service, bills *runs.Service, messages *notify.Service, requests *tickets.Service,
	waves mass.Waves,
) {
	s := &service{Env: env, customers: base, billing: bills, tickets: requests}
	s.letters = &letter.Sender{Env: env, Customers: base, Notify: messages, Billing: bills}
	s.register()
	lists := followUp{s.changes(), s}
	waves.ServeBranches(lists)
	readtx.Get(env, readOp("/{id}/changes", "list-branch-changes", "List the old system's open changes to accounts that have moved"),
		onBranch(s, lists.route(mass.CatchUp)))
	readtx.Get(env, readOp("/{id}/bars", "list-branch-bars", "List the bars that stand for a pause or an end"),
		onBranch(s, lists.route(mass.ConvertBars)))
}

func (s *service) changes() changes.Service {
	return changes.Service{Env: s.Env, Customers: s.customers}
}

// followUp serves a branch's lists of changes and of bars, to the API and to mass changes.
type followUp struct {
	changes.Service
	branches *service
}

type changesRequest struct {
	Ref
	api.Page
	Only string `doc:"Kinds, or ids of accounts or services, separated by commas." json:"-" query:"only"`
}

func (f followUp) route(action string) func(context.Context, *call, changesRequest) (api.List[changes.MovedChange], error) {
	return func(ctx context.Context, c *call, in changesRequest) (api.List[changes.MovedChange], error) {
		items, next, err := f.page(ctx, c.tx, &mass.MassTerms{Action: action, Branch: in.Branch, Only: in.Only}, in.Page)
		views := append([]changes.MovedChange{}, db.Column(items, changes.Item.View)...)
		return api.List[changes.MovedChange]{Items: views, Next: next}, err
	}
}

// page returns the items of the next accounts that have any. Its limit counts accounts.
func (f followUp) page(ctx context.Context, tx store.Tx, t *mass.MassTerms, page api.Page) (items []changes.Item, next string, err error) {
	find := changes.Changed
	var paused func(account, source string) int
	if t.Action == mass.ConvertBars {
		find = changes.Barred
		if paused, err = f.readPaused(ctx, tx, t.Branch); err != nil {
			return nil, "", err
		}
	}
	for next = page.After; len(items) == 0; {
		accounts, err := find(ctx, tx, t.Branch, next, page.Limit)
		if err != nil {
			return nil, "", err
		}
		if items, err = f.items(ctx, tx, t, accounts, paused); err != nil {
			return nil, "", err
		}
		if len(accounts) < page.Limit {
			return items, "", nil
		}
		next = accounts[len(accounts)-1]
	}
	return items, next, nil
}

func (f followUp) items(
	ctx context.Context, tx store.Tx, t *mass.MassTerms, accounts []string, paused func(account, source string) int,
) (items []changes.Item, err error) {
	if t.Action == mass.ConvertBars {
		items, err = f.Bars(ctx, tx, t.Branch, accounts, paused)
	} else {
		items, err = f.Open(ctx, tx, t.Branch, accounts)
	}
	only := setOf(strings.Fields(strings.ReplaceAll(t.Only, ",", " ")))
	return slices.DeleteFunc(items, func(x changes.Item) bool {
		return len(only) > 0 && !only[x.Kind] && !only[x.Source] && !only[x.Account] && !only[x.Subscription]
	}), err
}

// readPaused counts each account's paused services from the warnings of its wave, which outlast the package.
func (f followUp) readPaused(ctx context.Context, tx store.Tx, branch string) (func(account, source string) int, error) {
	b, err := f.branches.branch(ctx, tx, branch)
	if err != nil {
		return nil, err
	}
	prefixes := map[string][]string{} // of the wave's account ids, by old account
	for i := range b.Waves {
		warnings, err := allLines[Problem](ctx, f.branches, tx, b.Waves[i].list(problemList), Warning)
		if err != nil {
			return nil, err
		}
		for _, p := range warnings {
			if p.Message == pauseBecameBar {
				prefixes[p.Account] = append(prefixes[p.Account], "a-"+b.idPrefix(KindWave, b.Waves[i].Number))
			}
		}
	}
	return func(account, source string) (n int) {
		for _, prefix := range prefixes[source] {
			if strings.HasPrefix(account, prefix) {
				n++
			}
		}
		return n
	}, nil
}

func taskOf(x changes.Item) mass.Task { return x.Task }

// Check implements mass.Branches.
func (f followUp) Check(ctx context.Context, tx store.Tx, user access.Principal, branch string) error {
	b, err := f.branches.branch(ctx, tx, branch)
	if err != nil {
		return err
	}
	if !user.InRegion(b.Region) {
		return missingBranch(branch)
	}
	return nil
}

// Tasks implements mass.Branches.
func (f followUp) Tasks(ctx context.Context, tx store.Tx, t *mass.MassTerms, after string) ([]mass.Task, string, error) {
	items, next, err := f.page(ctx, tx, t, api.Page{After: after, Limit: 200})
	return db.Column(items, taskOf), next, err
}

// TasksOf implements mass.Branches. It does not read the waves' warnings again, because Tasks has selected by them.
func (f followUp) TasksOf(ctx context.Context, tx store.Tx, t *mass.MassTerms, account string) ([]mass.Task, error) {
	items, err := f.items(ctx, tx, t, []string{account}, func(string, string) int { return maxSubscriptions })
	return db.Column(items, taskOf), err
}
