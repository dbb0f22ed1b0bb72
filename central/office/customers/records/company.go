package records

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/readtx"
)

// Limits of one company.
const (
	maxUnits = 2000
	maxDepth = 8 // levels below the head office
)

func (s *Service) companyRoutes() {
	readtx.Get(s.env, customerOp("/structure", "get-company-structure", "Get the company that a customer is part of", access.CustomersRead), s.structure)
	api.Post(s.env.API, api.Op{
		Path: "/v1/accounts/{id}/payer", ID: "set-payer", Summary: "Choose who pays for an account", Tag: tag,
		Permission: access.CustomersWrite, Scope: api.ByRef, Refs: api.Refs{"id": api.AccountRef, "payer": api.CustomerRef},
	}, s.setPayer)
}

// Unit is the head office, a branch or a department of a company.
type Unit struct {
	ID       string    `json:"id"`
	Name     string    `json:"name" needs:"personal:read"`
	Parent   string    `json:"parent,omitempty"`
	Unit     string    `doc:"branch or department. Empty for the head office." json:"unit,omitempty"`
	Depth    int       `doc:"0 for the head office."                           json:"depth"`
	Accounts []Account `json:"accounts" nullable:"false"`
}

// Structure is a company's units, each before those below it.
type Structure struct {
	Units []Unit `json:"units" nullable:"false"`
}

// lineage returns a customer's id followed by those of the units above it.
func lineage(ctx context.Context, tx store.Tx, id string) ([]string, error) {
	line := []string{id}
	for range maxDepth {
		parent, err := db.Values[string](ctx, tx, "read a parent", `SELECT parent FROM customer_profiles WHERE customer = $1`, line[len(line)-1])
		if err != nil || len(parent) == 0 || parent[0] == "" {
			return line, err
		}
		line = append(line, parent[0])
	}
	return line, nil
}

// subtree returns a customer and all units below it, and how many levels those fill.
func subtree(ctx context.Context, tx store.Tx, id string) (ids []string, depth int, err error) {
	for level := []string{id}; ; depth++ {
		ids = append(ids, level...)
		level, err = db.Values[string](ctx, tx, "read units", `SELECT customer FROM customer_profiles WHERE parent = ANY($1::TEXT[]) AND parent <> ''`, level)
		if err != nil || len(level) == 0 {
			return ids, depth, err
		}
	}
}

// place checks and sets the parent and the kind of unit.
func (s *Service) place(ctx context.Context, tx store.Tx, p *profile, f *Fields) error {
	if f.Parent != nil && *f.Parent != p.Parent {
		if err := s.checkMove(ctx, tx, p, *f.Parent); err != nil {
			return err
		}
		p.Parent = *f.Parent
	}
	var faults fault.Collector
	if p.Parent == "" {
		faults.Need(f.Unit == nil || *f.Unit == "", "unit", p.Unit, "only a customer with a parent is a unit", "name the parent, or leave the unit out")
		p.Unit = ""
	} else {
		p.Unit = choice(&faults, "unit", cmp.Or(p.Unit, "branch"), []string{"branch", "department"})
	}
	return faults.Err()
}

func (s *Service) checkMove(ctx context.Context, tx store.Tx, p *profile, parent string) error {
	moved, depth, err := subtree(ctx, tx, p.ID)
	if err != nil {
		return err
	}
	var above []string
	if parent != "" {
		if above, err = s.checkParent(ctx, tx, p, parent, len(moved), depth); err != nil {
			return err
		}
	}
	stranded, err := db.Values[string](ctx, tx, "check payers", `
		SELECT coalesce(number::TEXT, id) FROM published.accounts WHERE customer = ANY($1::TEXT[]) AND payer <> '' AND NOT payer = ANY($2::TEXT[])`,
		moved, slices.Concat(moved, above))
	if err == nil && len(stranded) > 0 {
		return fault.New(fault.Conflict, "parent", parent,
			"account "+stranded[0]+" is paid by a unit that would no longer be above it", "change its payer first")
	}
	return err
}

// checkParent returns the new parent's lineage. units and depth describe the subtree that joins it.
func (s *Service) checkParent(ctx context.Context, tx store.Tx, p *profile, parent string, units, depth int) ([]string, error) {
	to, err := s.profile(ctx, tx, "parent", parent)
	if err != nil {
		return nil, err
	}
	if err := to.CheckOpen("parent"); err != nil {
		return nil, err
	}
	above, err := lineage(ctx, tx, parent)
	if err != nil {
		return nil, err
	}
	company, _, err := subtree(ctx, tx, above[len(above)-1])
	if err != nil {
		return nil, err
	}
	var faults fault.Collector
	faults.Need(p.Kind == string(accounts.Company) && to.Kind == p.Kind, "parent", parent,
		"only companies have branches and departments", "use customers of the kind company")
	faults.Need(!slices.Contains(above, p.ID), "parent", parent, "a unit cannot be placed below itself", "choose another parent")
	faults.Need(len(above)+depth <= maxDepth, "parent", parent, "a company has at most 8 levels below its head office",
		"choose a parent nearer to the head office")
	faults.Need(slices.Contains(company, p.ID) || len(company)+units <= maxUnits, "parent", parent,
		"a company has at most 2000 units", "give a unit several accounts instead")
	return above, faults.Err()
}

func (s *Service) structure(ctx context.Context, tx store.Tx, c *api.Call, in customerRef) (out Structure, err error) {
	if _, err := s.profile(ctx, tx, "id", in.ID); err != nil {
		return out, err
	}
	above, err := lineage(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	ids, _, err := subtree(ctx, tx, above[len(above)-1])
	if err != nil {
		return out, err
	}
	out.Units, err = s.units(ctx, tx, c.User, ids)
	return out, err
}

// units arranges a tree, whose root is the first id. Units outside the user's regions are left out.
func (s *Service) units(ctx context.Context, tx store.Tx, user access.Principal, ids []string) ([]Unit, error) {
	profiles, err := s.profiles(ctx, tx, ids)
	if err != nil {
		return nil, err
	}
	q := among(user, "c.id", ids)
	q.visibleCustomer()
	visible, err := db.Values[string](ctx, tx, "filter units", `SELECT c.id FROM customers AS c WHERE `+q.SQL(), q.Args...)
	if err != nil {
		return nil, err
	}
	all, err := readAccounts(ctx, tx, among(user, "a.customer", ids))
	owned, children := map[string][]Account{}, map[string][]*profile{}
	for _, a := range all {
		owned[a.Customer] = append(owned[a.Customer], a)
	}
	for _, p := range profiles {
		children[p.Parent] = append(children[p.Parent], p)
	}
	out := []Unit{}
	var walk func(p *profile, depth int)
	walk = func(p *profile, depth int) {
		if slices.Contains(visible, p.ID) {
			out = append(out, Unit{ID: p.ID, Name: p.Name, Parent: p.Parent, Unit: p.Unit, Depth: depth, Accounts: append([]Account{}, owned[p.ID]...)})
		}
		slices.SortFunc(children[p.ID], func(a, b *profile) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID)) })
		for _, child := range children[p.ID] {
			walk(child, depth+1)
		}
	}
	walk(profiles[ids[0]], 0)
	return out, err
}

// Payer is the request and the response of POST /v1/accounts/{id}/payer.
type Payer struct {
	Account string `json:"-" path:"id"`
	Payer   string `doc:"The id of the account's customer, or of a unit above it." json:"payer"`
}

func (s *Service) setPayer(ctx context.Context, tx store.Tx, c *api.Call, in Payer) (Payer, error) {
	found, err := readAccounts(ctx, tx, among(c.User, "a.id", []string{in.Account}))
	if err != nil {
		return in, err
	}
	if len(found) == 0 {
		return in, fault.Missing("id", in.Account, "the account", "check the account id")
	}
	a := found[0]
	above, err := lineage(ctx, tx, a.Customer)
	if err != nil {
		return in, err
	}
	if !slices.Contains(above, in.Payer) {
		return in, fault.Bad("payer", in.Payer, "this customer cannot pay for the account", "choose the account's customer, or a unit above it")
	}
	c.Object, c.Before = "account/"+a.ID, Payer{Payer: a.Payer}
	if in.Payer == a.Payer {
		return in, nil
	}
	if err := corerows.SetPayer(ctx, tx, a.ID, in.Payer); err != nil {
		return in, err
	}
	return in, s.env.Events.Emit(ctx, tx, events.Event{Kind: PayerChanged, Customer: a.Customer, Account: a.ID, Data: map[string]string{"payer": in.Payer}})
}
