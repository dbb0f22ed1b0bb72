package mass

import (
	"context"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	door "meridian/central/office/kit/change"
	"meridian/central/office/network/loginrules"
	"meridian/central/office/network/routermoves"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/routermove"
	"meridian/internal/web"
)

// MoveRouter gives some NAS to another region, with their pools and accounts. Each of the three is a row.
const MoveRouter = "move_router"

// The units of rows that are no accounts begin with these.
const (
	nasUnit  = "!nas/"
	poolUnit = "!pool/"
)

func (r *row) ofNetwork() bool {
	return r.Account == "" && (strings.HasPrefix(r.Unit, nasUnit) || strings.HasPrefix(r.Unit, poolUnit))
}

// network returns the NAS or the pool that a row stands for, if any.
func (r *row) network() (nas, pool string) {
	if !r.ofNetwork() {
		return "", ""
	}
	if name, ok := strings.CutPrefix(r.Unit, poolUnit); ok {
		return "", name
	}
	return strings.TrimPrefix(r.Unit, nasUnit), ""
}

func routerAction() *Action {
	return &Action{Name: MoveRouter, Permission: access.ServicesWrite, unit: corerows.ByAccount,
		required: "nas to", optional: "force", apply: (*worker).moveAccount}
}

func (s *service) readMove(ctx context.Context, tx store.Tx, t *MassTerms) (*routermoves.Move, error) {
	nas := strings.FieldsFunc(t.NAS, func(r rune) bool { return r == ',' || r == ' ' })
	if len(nas) == 0 {
		return nil, fault.Bad("nas", t.NAS, "this field is required", "fill it in")
	}
	return routermoves.Read(ctx, s.Env, tx, nas, t.To)
}

func (s *service) loadMove(ctx context.Context, t *MassTerms) (*routermoves.Move, error) {
	return store.Read(ctx, s.DB, "mass.routers", func(ctx context.Context, tx store.Tx) (*routermoves.Move, error) {
		return s.readMove(ctx, tx, t)
	})
}

// checkMove is readMove for a user, who needs both regions.
func (s *service) checkMove(ctx context.Context, tx store.Tx, user access.Principal, t *MassTerms) (*routermoves.Move, error) {
	if t.When != Now {
		return nil, fault.Bad("when", t.When, "this action does not take the field", "omit the field")
	}
	if err := s.API.CheckScope(ctx, tx, user, api.Ref{Field: "to", Kind: api.RegionRef, ID: t.To}); err != nil {
		return nil, err
	}
	if err := s.Core.Orders.Serves(ctx, tx, "to", t.To); err != nil {
		return nil, err
	}
	m, err := s.readMove(ctx, tx, t)
	if err != nil {
		return nil, err
	}
	return m, s.API.CheckScope(ctx, tx, user, api.Ref{Field: "nas", Kind: api.RegionRef, ID: m.From})
}

// withRouters completes a part of the selection. The first part gets the routers, their pools and their accounts.
func (w *worker) withRouters(ctx context.Context, rows []row) ([]row, error) {
	m, err := w.loadMove(ctx, &w.Terms)
	if err != nil {
		return nil, err
	}
	if w.progress.Checkpoint != "" {
		return placeRows(ctx, m, rows)
	}
	parts, err := store.Read(ctx, w.DB, "mass.routers", m.Parts)
	if err != nil {
		return nil, err
	}
	for _, p := range parts {
		r := row{MassChange: w.ID, Unit: nasUnit + p.NAS, Region: m.From, State: Ready, Note: p.Note}
		if p.Pool != "" {
			r.Unit = poolUnit + p.Pool
		}
		if p.Blocks {
			r.State = Skipped
		}
		rows = append(rows, r)
	}
	found, err := w.accountsBehind(ctx, m)
	if err != nil {
		return nil, err
	}
	rows = append(rows, found...)
	slices.SortStableFunc(rows, func(a, b row) int { return strings.Compare(a.Unit, b.Unit) })
	return placeRows(ctx, m, slices.CompactFunc(rows, func(a, b row) bool { return a.Unit == b.Unit }))
}

// accountsBehind returns a row for each account that the old region has at the routers.
func (w *worker) accountsBehind(ctx context.Context, m *routermoves.Move) (rows []row, _ error) {
	ids, err := m.Accounts(ctx)
	if err != nil {
		return nil, err
	}
	for part := range slices.Chunk(ids, selectBatch) {
		found, err := store.Read(ctx, w.DB, "mass.accounts", func(ctx context.Context, tx store.Tx) ([]accounts.Account, error) {
			return w.DB.Accounts(tx).Accounts(ctx, part)
		})
		if err != nil {
			return nil, err
		}
		for _, a := range found {
			rows = append(rows, row{MassChange: w.ID, Unit: a.ID, Customer: a.Customer, Account: a.ID, Region: m.From,
				Currency: string(a.Currency), State: Previewing})
		}
	}
	return rows, nil
}

// placeRows skips the accounts that cannot go with the routers for where their services are.
func placeRows(ctx context.Context, m *routermoves.Move, rows []row) ([]row, error) {
	places, err := m.Places(ctx, db.Column(rows, func(r row) string { return r.Account }))
	for i := range rows {
		r := &rows[i]
		switch at, served := places[r.Account]; {
		case r.State != Previewing:
		case !served: // it does not hold the routers up, as a row with an account would
			r.State, r.Account, r.Note = Skipped, "", web.Mark("the account has no service in the router's region")
		case at.Staying != "":
			r.State, r.Note = Skipped, routermoves.Note(web.Mark("the account also uses a router that stays"), at.Staying)
		}
	}
	return rows, err
}

// moveAccount orders the move of an account, with its aliases.
func (w *worker) moveAccount(ctx context.Context, tx store.Tx, r *row) error {
	subs, err := accounts.Served(ctx, w.DB.Accounts(tx), r.Account)
	subs = slices.DeleteFunc(subs, func(sub accounts.Subscription) bool { return sub.Terminated })
	if err != nil || len(subs) == 0 || subs[0].Home == w.Terms.To { // it has ended or moved since the preview
		return err
	}
	if subs[0].Home != r.Region {
		return refuse(web.Mark("the account has no service in the router's region"))
	}
	if err := w.checkMovable(ctx, tx, subs); err != nil {
		return err
	}
	made, err := w.Door.Submit(ctx, tx, door.Request{Cause: orders.ByOperator, Order: feed.Order{
		ID: routermove.OrderID(w.NewID()), Subscription: subs[0].ID, Action: feed.ActionMove, To: w.Terms.To, Reason: w.Terms.Reason,
	}})
	if err != nil {
		return err
	}
	r.Command = made.Command.ID
	for i := range subs {
		err := loginrules.CopyAliases(ctx, w.Env, tx, &subs[i], w.Terms.To)
		if fault.Is(err, fault.Conflict) {
			return refuse(web.Mark("an alias of the account is another service's login in the new region"))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// checkMovable finds what the old region would refuse, and the addresses that would be lost.
func (w *worker) checkMovable(ctx context.Context, tx store.Tx, subs []accounts.Subscription) error {
	pauses, err := orders.Pauses(ctx, w.DB.Orders(tx), db.Column(subs, func(sub accounts.Subscription) string { return sub.ID }))
	if err != nil {
		return err
	}
	if slices.ContainsFunc(pauses, func(p orders.Pause) bool { return p.State == orders.PauseActive }) {
		return refuse(web.Mark("a service of the account is paused"))
	}
	fixed := db.Column(subs, func(sub accounts.Subscription) string { return sub.Address })
	if fixed = slices.DeleteFunc(fixed, func(a string) bool { return a == "" }); len(fixed) == 0 {
		return nil
	}
	taken, err := w.DB.Accounts(tx).AddressesTaken(ctx, w.Terms.To, fixed)
	if len(taken) > 0 {
		return refuse(web.Mark("a service of the new region has the same fixed address"))
	}
	return err
}
