package branches

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/regions"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/network/realms"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/realm"
	"meridian/internal/takeover/shadow"
)

// routeOf names the proxy route to a branch's old server.
func routeOf(branch string) string { return "branch-" + branch }

func readRoute(ctx context.Context, c *call) (*realm.Route, error) {
	ref := regionsettings.Ref{Kind: realm.KindRoute, Region: c.branch.Region, Key: routeOf(c.branch.ID)}
	return regionsettings.Get[realm.Route](ctx, c.tx, ref)
}

type shadowRequest struct {
	Ref
	shadow.OldServer
}

// setUpShadow registers the package's NAS, and sends their unknown logins to the old server.
func (s *service) setUpShadow(ctx context.Context, c *call, in shadowRequest) (out shadow.ShadowMode, err error) {
	if err := c.branch.ready(KindMap); err != nil {
		return out, err
	}
	route := realms.ProxyRoute{Name: routeOf(in.Branch), AllowUnsigned: in.AllowUnsigned,
		Servers: []realms.HomeServer{{Auth: in.Server, Secret: in.Secret}}}
	if route.NAS, err = s.registerNAS(ctx, c); err != nil {
		return out, err
	}
	route.Unknown = len(route.NAS) == 0
	err = realms.SetRoute(ctx, s.Env, c.tx,
		realms.ProxyRouteChange{InRegion: realms.InRegion{Region: c.branch.Region}, ProxyRoute: route})
	for _, f := range fault.List(err) {
		f.Field = map[string]string{"servers[0].auth": "server", "servers[0].secret": "secret"}[f.Field]
	}
	return shadow.ShadowMode{Route: route.Name, Server: in.Server, AllowUnsigned: in.AllowUnsigned, NAS: route.NAS}, err
}

func (s *service) registerNAS(ctx context.Context, c *call) (ids []string, _ error) {
	p, err := s.open(ctx, c.tx, c.branch.ID, c.branch.Package)
	if err != nil {
		return nil, err
	}
	listed, err := s.packageNAS(ctx, &c.branch, p)
	if err != nil {
		return nil, err
	}
	for _, nas := range listed {
		known, err := registeredAs(ctx, c.tx, nas)
		if err == nil && len(known) == 0 {
			known = []string{nas.ID}
			_, err = s.Core.Accounts.RegisterNASTx(ctx, c.tx, nas)
		}
		if fault.Is(err, fault.Invalid) || fault.Is(err, fault.Exists) {
			f := fault.List(err)[0]
			return nil, conflict("the NAS "+nas.Address+" cannot be registered: "+f.Message, f.Remedy)
		} else if err != nil {
			return nil, err
		}
		ids = append(ids, known[0])
	}
	slices.Sort(ids)
	return slices.Compact(ids), nil
}

// testShadow has the region's nodes try the old server.
func (s *service) testShadow(ctx context.Context, c *api.Call, in Ref) (out shadow.ShadowMode, _ error) {
	route, err := readtx.Wrap(s.DB, "branches.read", onBranch(s, func(ctx context.Context, c *call, _ Ref) (*realm.Route, error) {
		return readRoute(ctx, c)
	}))(ctx, c, in)
	if err != nil || route == nil {
		return out, err
	}
	out = shadow.ShadowMode{Route: routeOf(in.Branch), Server: route.Servers[0].Auth,
		AllowUnsigned: route.AllowUnsigned, NAS: route.NAS}
	probe := shadow.Probe{Route: out.Route, Server: out.Server, Secret: route.Servers[0].Secret,
		AllowUnsigned: out.AllowUnsigned}
	body, err := s.Core.Regions.Ask(ctx, route.Region, shadow.ProbeQuery, jsonText(probe))
	if err != nil && !errors.Is(err, regions.ErrNoAnswer) {
		return out, err
	}
	if json.Unmarshal(body, &out.Nodes) != nil {
		out.Nodes = []shadow.ProbeResult{{Node: route.Region, Outcome: shadow.NodeSilent}}
	}
	return out, nil
}
