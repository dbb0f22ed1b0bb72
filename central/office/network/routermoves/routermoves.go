// Package routermoves gives NAS and their pools to another region. The mass change that calls it moves their accounts
// between Begin and Finish, while both regions serve the NAS. See docs/network/moving-a-router.md.
package routermoves

import (
	"context"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/region/pool"
	"meridian/internal/pure/region/routermove"
)

// Stage is how far a move has come.
type Stage int

// Stages.
const (
	Planned   Stage = iota
	Listening       // both regions serve the NAS, and no account moves until the new one has heard from each
	Begun           // accounts move
	Finished        // accounts that stayed behind may still follow
)

// Move is the way of some NAS, as the database has it.
type Move struct {
	routermove.Move
	Stage Stage

	env     *feature.Env
	routers []accounts.NAS
}

// Register keeps a NAS from being changed while two regions serve it, since only one would hear of that.
func Register(env *feature.Env) {
	env.Core.Accounts.WatchNAS(func(ctx context.Context, tx store.Tx, before, after accounts.NAS) error {
		last, err := regionsettings.Get[routermove.Move](ctx, tx, ref(before.Region, before.ID))
		switch {
		case err != nil || last == nil:
			return err
		case !last.Done:
			return errMoving(before.ID, last)
		case after.Removed:
			return regionsettings.Delete(ctx, env, tx, ref(before.Region, before.ID))
		}
		return nil
	})
}

func ref(region, nas string) regionsettings.Ref {
	return regionsettings.Ref{Kind: routermove.Kind, Region: region, Key: nas}
}

func errMoving(nas string, m *routermove.Move) error {
	return fault.New(fault.Conflict, "nas", nas, "the NAS is moving from region "+m.From+" to "+m.To,
		"finish that move first, with a mass change for "+strings.Join(m.NAS, ","))
}

// Read finds how far the move of some NAS to a region has come. It is a fault if they cannot move together.
func Read(ctx context.Context, env *feature.Env, tx store.Tx, nas []string, to string) (*Move, error) {
	m := &Move{env: env, Move: routermove.Move{To: to, NAS: slices.Compact(slices.Sorted(slices.Values(nas)))}}
	for i, id := range m.NAS {
		found, err := env.DB.Accounts(tx).RegisteredNAS(ctx, id)
		if err != nil {
			return nil, err
		}
		if len(found) == 0 {
			return nil, fault.Missing("nas", id, "the NAS", "check the NAS id")
		}
		last, err := regionsettings.Get[routermove.Move](ctx, tx, ref(found[0].Region, id))
		if err != nil {
			return nil, err
		}
		from, stage := found[0].Region, Planned
		switch {
		case last != nil && !last.Done && (last.To != to || !slices.Equal(last.NAS, m.NAS)):
			return nil, errMoving(id, last)
		case from == to && last == nil:
			return nil, fault.Bad("to", to, "NAS "+id+" is in this region already", "choose another region")
		case from == to && last.Done:
			from, stage = last.From, Finished
		case from == to && last.Heard:
			from, stage, m.Move = last.From, Begun, *last
		case from == to:
			from, stage, m.Move = last.From, Listening, *last
		}
		if i > 0 && (from != m.From || stage != m.Stage) {
			return nil, fault.Bad("nas", id, "the NAS are in different regions", "make a mass change for each region")
		}
		m.From, m.Stage, m.routers = from, stage, append(m.routers, found[0])
	}
	return m, nil
}

// Begin has the new region serve the NAS too, with their pools and settings. It does nothing a second time.
func (m *Move) Begin(ctx context.Context, tx store.Tx) error {
	if m.Stage != Planned {
		return nil
	}
	parts, err := m.Parts(ctx, tx)
	if err != nil {
		return err
	}
	for _, p := range parts {
		if p.Blocks {
			return fault.New(fault.Conflict, "nas", p.NAS+p.Pool, p.Note, "put that right, and preview the change again")
		}
		if p.Pool == "" {
			continue
		}
		m.Pools, m.NewPools = append(m.Pools, p.Pool), append(m.NewPools, p.next.Name)
		next := regionsettings.Ref{Kind: pool.Kind, Region: m.To, Key: p.next.Name}
		if err := regionsettings.Put(ctx, m.env, tx, next, p.next.Pool); err != nil {
			return err
		}
	}
	if err := m.save(ctx, tx); err != nil {
		return err
	}
	return m.register(ctx, tx, m.To)
}

// save gives the move to both regions.
func (m *Move) save(ctx context.Context, tx store.Tx) error {
	for _, nas := range m.NAS {
		for _, region := range []string{m.From, m.To} {
			if err := regionsettings.Put(ctx, m.env, tx, ref(region, nas), m.Move); err != nil {
				return err
			}
		}
	}
	return nil
}

// register makes the NAS those of a region.
func (m *Move) register(ctx context.Context, tx store.Tx, region string) error {
	for i, n := range m.routers {
		if err := m.env.Core.Accounts.MoveNASTx(ctx, tx, n, region); err != nil {
			return err
		}
		saved, err := m.env.DB.Accounts(tx).RegisteredNAS(ctx, n.ID)
		if err != nil {
			return err
		}
		m.routers[i] = saved[0]
	}
	return nil
}

// Proceed lets the accounts move. Call it when the new region has heard from every NAS.
func (m *Move) Proceed(ctx context.Context, tx store.Tx) error {
	if m.Stage != Listening {
		return nil
	}
	m.Heard = true
	return m.save(ctx, tx)
}

// Abandon gives the NAS back to the old region, if no account can have moved yet.
func (m *Move) Abandon(ctx context.Context, tx store.Tx) error {
	if m.Stage != Listening {
		return nil
	}
	if err := m.register(ctx, tx, m.From); err != nil {
		return err
	}
	back := *m
	back.From, back.To, back.Pools, back.Stage = m.To, m.From, m.NewPools, Begun
	return back.Finish(ctx, tx, nil)
}

// Finish takes the NAS and their pools from the old region. left are the lines that it still has there.
func (m *Move) Finish(ctx context.Context, tx store.Tx, left []routermove.Line) error {
	if m.Stage != Begun {
		return nil
	}
	for _, n := range m.routers {
		done := routermove.Move{From: m.From, To: m.To, NAS: m.NAS, Done: true}
		for _, l := range left {
			if l.NAS == n.ID {
				done.Held = append(done.Held, l.Addresses...)
			}
		}
		if err := regionsettings.Put(ctx, m.env, tx, ref(m.To, n.ID), done); err != nil {
			return err
		}
		if err := m.env.Core.Accounts.LeaveNASTx(ctx, tx, n, m.From); err != nil {
			return err
		}
		if err := regionsettings.Delete(ctx, m.env, tx, ref(m.From, n.ID)); err != nil {
			return err
		}
	}
	for _, name := range m.Pools {
		if err := regionsettings.Delete(ctx, m.env, tx, regionsettings.Ref{Kind: pool.Kind, Region: m.From, Key: name}); err != nil {
			return err
		}
	}
	return nil
}
