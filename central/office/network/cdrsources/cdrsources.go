// Package cdrsources has the routes and pages that say how each switch's CDR files are read. The regions read them.
package cdrsources

import (
	"context"
	"path/filepath"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/network/alerts"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/format/cdr"
)

// Path is where the API has the sources.
const Path = "/v1/cdr-sources"

// CDRSourceName names a source.
type CDRSourceName struct {
	NAS string `doc:"The registered NAS whose usage the files hold. It decides the region and the service." json:"nas" minLength:"1"`
}

// CDRSource is how the files of a NAS are read.
type CDRSource struct {
	CDRSourceName
	cdr.Source
}

// CDRSourceState is a source and what its region's nodes report of it.
type CDRSourceState struct {
	CDRSource
	Region string       `json:"region"`
	Nodes  []cdr.Intake `doc:"Empty if the region is offline or does not have the source yet." json:"nodes" nullable:"false"`
}

type service struct{ *feature.Env }

// Register adds the routes and pages.
func Register(env *feature.Env) {
	s, nas := service{env}, api.Refs{"nas": api.NASRef}
	regionsettings.OfNAS(env, cdr.Kind, nil)
	api.Get(env.API, api.Op{Path: Path, ID: "list-cdr-sources", Summary: "List the sources of CDR files and their error queues", Tag: "Network",
		Permission: access.NetworkRead, Scope: api.Filtered}, s.list)
	api.Post(env.API, api.Op{Path: Path, ID: "set-cdr-source", Summary: "Create or replace a source of CDR files", Tag: "Network",
		Permission: access.UsageImport, Scope: api.ByRef, Refs: nas}, s.set)
	api.Post(env.API, api.Op{Path: Path + "/remove", ID: "remove-cdr-source", Summary: "Remove a source of CDR files", Tag: "Network",
		Permission: access.UsageImport, Scope: api.ByRef, Refs: nas}, s.remove)
	registerPages(env.Console)
}

func (s service) list(ctx context.Context, c *api.Call, _ struct{}) (api.List[CDRSourceState], error) {
	all, err := store.Read(ctx, s.DB, "cdrsources.list", func(ctx context.Context, tx store.Tx) ([]regionsettings.Item[cdr.Source], error) {
		return regionsettings.List[cdr.Source](ctx, tx, cdr.Kind)
	})
	all = slices.DeleteFunc(all, func(item regionsettings.Item[cdr.Source]) bool { return !c.User.InRegion(item.Region) })
	var regions []string
	for _, item := range all {
		regions = append(regions, item.Region)
	}
	slices.Sort(regions)
	reports := alerts.Reports(ctx, s.Env, slices.Compact(regions))
	out := api.List[CDRSourceState]{Items: []CDRSourceState{}}
	for _, item := range all {
		state := CDRSourceState{CDRSource{CDRSourceName{item.Key}, item.Value}, item.Region, []cdr.Intake{}}
		for _, node := range reports[item.Region].Nodes {
			if i := slices.IndexFunc(node.CDR, func(in cdr.Intake) bool { return in.NAS == item.Key }); i >= 0 {
				state.Nodes = append(state.Nodes, node.CDR[i])
			}
		}
		out.Items = append(out.Items, state)
	}
	return out, err
}

// find returns where the source of a NAS is stored, and notes the stored one for the audit log.
func find(ctx context.Context, tx store.Tx, c *api.Call, nas string) (ref regionsettings.Ref, exists bool, err error) {
	c.Object = "cdr-source/" + nas
	regions, err := db.Values[string](ctx, tx, "region of a NAS", `SELECT region FROM nas WHERE id = $1`, nas)
	if err != nil {
		return ref, false, err
	}
	if len(regions) == 0 {
		return ref, false, fault.Bad("nas", nas, "there is no such NAS", "register the switch as a NAS first")
	}
	ref = regionsettings.Ref{Kind: cdr.Kind, Region: regions[0], Key: nas}
	old, err := regionsettings.Get[cdr.Source](ctx, tx, ref)
	if old != nil {
		c.Before = CDRSource{CDRSourceName{nas}, *old}
	}
	return ref, old != nil, err
}

func (s service) set(ctx context.Context, tx store.Tx, c *api.Call, in CDRSource) (CDRSource, error) {
	ref, _, err := find(ctx, tx, c, in.NAS)
	if err != nil {
		return in, err
	}
	if !filepath.IsLocal(in.NAS) {
		return in, fault.Bad("nas", in.NAS, "this id cannot name a folder", "register the switch under another id")
	}
	if _, p := in.Layout(); p != nil {
		return in, fault.Bad(p.Field, "", p.Message, p.Remedy)
	}
	return in, regionsettings.Put(ctx, s.Env, tx, ref, in.Source)
}

func (s service) remove(ctx context.Context, tx store.Tx, c *api.Call, in CDRSourceName) (CDRSourceName, error) {
	ref, exists, err := find(ctx, tx, c, in.NAS)
	if err != nil {
		return in, err
	}
	if !exists {
		return in, fault.Missing("nas", in.NAS, "the CDR source", "choose one from the list")
	}
	return in, regionsettings.Delete(ctx, s.Env, tx, ref)
}
