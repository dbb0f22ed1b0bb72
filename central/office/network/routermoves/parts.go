package routermoves

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/office/kit/regionlevel"
	"meridian/central/office/network/pools"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/format/cdr"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/diameter/peer"
	"meridian/internal/setting/flowrule"
	"meridian/internal/setting/realm"
	"meridian/internal/setting/reply"
	"meridian/internal/web"
)

// Part is a NAS or a pool of a move.
type Part struct {
	NAS, Pool string
	Note      string // see Note
	Blocks    bool   // the move cannot begin, for the reason in Note

	next pools.AddressPool
}

// Note adds a detail, such as a name, to a text that has a translation.
func Note(text, detail string) string {
	if detail == "" {
		return text
	}
	return text + " (" + detail + ")"
}

// Unheard is the first line of a router's note until the new region has heard from it.
var Unheard = web.Mark("accounts move only after the router has sent the new region a login and accounting: " +
	"start the change, then make that region its first RADIUS server")

// maxRouters bounds the NAS that are read of a region.
const maxRouters = 100_000

// Parts lists the NAS and the pools of a move, with what keeps it from beginning.
func (m *Move) Parts(ctx context.Context, tx store.Tx) (parts []Part, _ error) {
	if m.Stage != Planned {
		note := web.Mark("the router is in the new region already")
		if m.Stage == Listening {
			note = Unheard
		}
		for _, id := range m.NAS {
			parts = append(parts, Part{NAS: id, Note: note})
		}
		return parts, nil
	}
	for _, n := range m.routers {
		p, err := m.router(ctx, tx, n)
		if err != nil {
			return nil, err
		}
		parts = append(parts, p)
	}
	all, err := m.env.DB.Accounts(tx).ListNAS(ctx, m.From, "", maxRouters)
	if err != nil {
		return nil, err
	}
	routers := pools.Routers{From: m.From, To: m.To, Moving: m.NAS}
	for _, n := range all {
		if !slices.Contains(m.NAS, n.ID) {
			routers.Staying = append(routers.Staying, n.ID)
		}
	}
	moving, err := pools.PlanMove(ctx, tx, routers)
	for _, p := range moving {
		part := Part{Pool: p.Name, Note: Note(p.Obstacle, p.Detail), Blocks: p.Obstacle != "", next: p.Next}
		if !part.Blocks && p.Next.Name != p.Name {
			part.Note = Note(web.Mark("the pool gets a new name"), p.Next.Name)
		}
		parts = append(parts, part)
	}
	return parts, err
}

// router finds the first obstacle of a NAS, or else its warnings, one in a line.
func (m *Move) router(ctx context.Context, tx store.Tx, n accounts.NAS) (p Part, err error) {
	p.NAS = n.ID
	for _, obstacle := range []func(context.Context, store.Tx, accounts.NAS) (string, error){
		m.oldLevel, m.addressTaken, m.otherSource, m.proxied,
	} {
		if p.Note, err = obstacle(ctx, tx, n); err != nil || p.Note != "" {
			p.Blocks = true
			return p, err
		}
	}
	if p.Blocks, err = m.onlyOldHas(ctx, tx, reply.KindProfile, n.Vendor); p.Blocks || err != nil {
		p.Note = Note(web.Mark("the new region lacks the router's vendor profile"), n.Vendor)
		return p, err
	}
	warning, err := m.lostSetting(ctx, tx)
	p.Note = strings.TrimSpace(Unheard + "\n" + warning)
	return p, err
}

func (m *Move) oldLevel(ctx context.Context, tx store.Tx, _ accounts.NAS) (string, error) {
	for _, region := range []string{m.From, m.To} {
		if ok, err := regionlevel.Reached(ctx, tx, m.env, region, regionlevel.Moves); !ok {
			return Note(web.Mark("a region is offline or needs an upgrade"), region), err
		}
	}
	return "", nil
}

func (m *Move) addressTaken(ctx context.Context, tx store.Tx, n accounts.NAS) (string, error) {
	there, err := m.env.DB.Accounts(tx).ListNAS(ctx, m.To, "", maxRouters)
	if i := slices.IndexFunc(there, func(other accounts.NAS) bool { return other.Address == n.Address }); i >= 0 {
		return Note(web.Mark("a router of the new region has the same address"), there[i].ID), nil
	}
	return "", err
}

// otherSource finds usage that does not come by RADIUS. The regions could not divide it between them.
func (m *Move) otherSource(ctx context.Context, tx store.Tx, n accounts.NAS) (string, error) {
	for _, kind := range []feed.SettingKind{cdr.Kind, peer.Kind, flowrule.KindExporter} {
		for _, region := range []string{"", m.From} {
			source, err := regionsettings.Get[struct{ Charge bool }](ctx, tx, regionsettings.Ref{Kind: kind, Region: region, Key: n.ID})
			if err != nil {
				return "", err
			}
			if source != nil && (kind != flowrule.KindExporter || source.Charge) {
				return web.Mark("a router that is charged by flows, CDR files or Diameter cannot move with its sessions"), nil
			}
		}
	}
	return "", nil
}

// proxied finds a proxy that takes the NAS's unknown logins. It would get those that the other region serves.
func (m *Move) proxied(ctx context.Context, tx store.Tx, n accounts.NAS) (string, error) {
	routes, err := regionsettings.List[realm.Route](ctx, tx, realm.KindRoute)
	for _, r := range routes {
		if (r.Region == m.From || r.Region == m.To) && (r.Value.Unknown || slices.Contains(r.Value.NAS, n.ID)) {
			return Note(web.Mark("a RADIUS proxy takes the router's unknown logins"), r.Region+"/"+r.Key), nil
		}
	}
	return "", err
}

// lostSetting warns of a setting that the old region has for all its NAS, and the new one lacks.
func (m *Move) lostSetting(ctx context.Context, tx store.Tx) (string, error) {
	for _, kind := range []feed.SettingKind{reply.KindOffering, reply.KindGarden, realm.KindCertificate, realm.KindRoute} {
		all, err := regionsettings.List[json.RawMessage](ctx, tx, kind)
		if err != nil {
			return "", err
		}
		for _, x := range all {
			if lost, err := m.onlyOldHas(ctx, tx, kind, x.Key); lost || err != nil {
				return Note(web.Mark("the new region lacks a setting of the old one"), string(kind)+" "+x.Key), err
			}
		}
	}
	return "", nil
}

func (m *Move) onlyOldHas(ctx context.Context, tx store.Tx, kind feed.SettingKind, key string) (bool, error) {
	all, err := regionsettings.Everywhere[json.RawMessage](ctx, tx, kind, key)
	has := func(region string) bool {
		return slices.ContainsFunc(all, func(x regionsettings.Item[json.RawMessage]) bool { return x.Region == region })
	}
	return has(m.From) && !has(m.To), err
}
