// Package exporters has the routes and pages of flow accounting: which NAS export flows, and the tables from prefix to
// traffic class. The regions collect and charge the flows.
package exporters

import (
	"cmp"
	"context"
	"encoding/json"
	"net/netip"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/flowrule"
	"meridian/internal/web"
)

const textContext = web.Context("exporters")

const (
	tablesPath = "/v1/traffic-classes"
	askTimeout = 2 * time.Second
)

type service struct{ *feature.Env }

// Register adds the routes and pages.
func Register(env *feature.Env) {
	s := service{env}
	regionsettings.OfNAS(env, flowrule.KindExporter, nil)
	nas := func(path, id, summary string, need access.Permission) api.Op {
		return api.Op{
			Path: "/v1/nas/{id}/flows" + path, ID: id, Summary: summary, Tag: "Network", Permission: need,
			Scope: api.ByRef, Refs: api.Refs{"id": api.NASRef},
		}
	}
	api.Get(env.API, nas("", "get-nas-flows", "Get how a NAS exports flows, and what has arrived", access.NetworkRead), s.getExporter)
	api.Post(env.API, nas("", "set-nas-flows", "Register a NAS as an exporter of flows, or replace its settings", access.NASWrite), s.setExporter)
	api.Post(env.API, nas("/remove", "remove-nas-flows", "Stop taking a NAS's flows", access.NASWrite), s.removeExporter)

	table := func(path, id, summary string, need access.Permission) api.Op {
		return api.Op{
			Path: tablesPath + path, ID: id, Summary: summary, Tag: "Network", Permission: need, Scope: api.Filtered,
			Refs: api.Refs{"region": api.RegionRef},
		}
	}
	readtx.Get(env, table("", "list-traffic-class-tables", "List the tables of traffic classes", access.NetworkRead), s.listTables)
	readtx.Get(env, table("/table", "get-traffic-class-table", "Get a table of traffic classes with its prefixes", access.NetworkRead), s.getTable)
	set := table("", "set-traffic-class-table", "Publish a table of traffic classes", access.RadiusConfigure)
	set.Description, set.MaxBody, set.Unpacks = "It replaces the table before it as a whole, from its time on.", flowrule.MaxFile/3*4+api.MaxBody, true
	api.Post(env.API, set, s.setTable)
	api.Post(env.API, table("/remove", "remove-traffic-class-table",
		"Withdraw a table of traffic classes that has not begun", access.RadiusConfigure), s.removeTable)
	registerPages(env.Console)
}

// ExporterName is the id of the NAS in a request's path.
type ExporterName struct {
	ID string `json:"-" path:"id"`
}

// ExporterChange replaces the settings of an exporter.
type ExporterChange struct {
	ExporterName
	flowrule.Exporter
}

// NASFlows says whether and how a NAS exports flows.
type NASFlows struct {
	NAS      string                  `json:"nas"`
	Region   string                  `json:"region"`
	Exporter *flowrule.Exporter      `doc:"Absent if the NAS is no exporter." json:"exporter,omitempty"`
	SendTo   string                  `doc:"Where the region's leader listens. Absent if the region does not respond." json:"send_to,omitempty"`
	State    *flowrule.ExporterState `doc:"Absent if the region does not respond, or does not have the exporter yet." json:"state,omitempty"`
	Stranger string                  `doc:"The last unregistered address that has sent flows to the leader." json:"stranger,omitempty"`
}

func exporterRef(n accounts.NAS) regionsettings.Ref {
	return regionsettings.Ref{Kind: flowrule.KindExporter, Region: n.Region, Key: n.ID}
}

func (s service) load(ctx context.Context, tx store.Tx, id string) (accounts.NAS, NASFlows, error) {
	found, err := s.DB.Accounts(tx).RegisteredNAS(ctx, id)
	if err != nil {
		return accounts.NAS{}, NASFlows{}, err
	}
	if len(found) == 0 {
		return accounts.NAS{}, NASFlows{}, fault.Missing("id", id, "the NAS", "check the NAS id, or register the NAS first")
	}
	stored, err := regionsettings.Get[flowrule.Exporter](ctx, tx, exporterRef(found[0]))
	return found[0], NASFlows{NAS: id, Region: found[0].Region, Exporter: stored}, err
}

func (s service) getExporter(ctx context.Context, _ *api.Call, in ExporterName) (NASFlows, error) {
	out, err := store.Read(ctx, s.DB, "flows.exporter", func(ctx context.Context, tx store.Tx) (NASFlows, error) {
		_, out, err := s.load(ctx, tx, in.ID)
		return out, err
	})
	if err != nil || out.Exporter == nil {
		return out, err
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	var status struct {
		NAS struct {
			Flows    *flowrule.ExporterState
			At       string `json:"flows_at"`
			Stranger string `json:"flows_stranger"`
		}
	}
	if body, err := s.Core.Regions.Ask(ctx, out.Region, feed.QueryStatus, in.ID); err == nil && json.Unmarshal(body, &status) == nil {
		out.State, out.SendTo, out.Stranger = status.NAS.Flows, status.NAS.At, status.NAS.Stranger
	}
	return out, nil
}

func (s service) setExporter(ctx context.Context, tx store.Tx, c *api.Call, in ExporterChange) (NASFlows, error) {
	nas, out, err := s.load(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	c.Object, c.Before = "nas/"+in.ID, out
	var faults fault.Collector
	faults.Need(!in.Charge || !in.Sampled, "sampled", "true", "sampled flows are never charged",
		"turn sampling off at the exporter, or leave RADIUS as the source of charged bytes")
	in.Networks = append([]string(nil), in.Networks...)
	for i := range in.Networks {
		in.Networks[i] = readPrefix(&faults, "networks", in.Networks[i]).String()
	}
	if in.Source != "" {
		readPrefix(&faults, "source", in.Source)
	}
	if err := faults.Err(); err != nil {
		return out, err
	}
	if err := s.checkSource(ctx, tx, nas, in.Source); err != nil {
		return out, err
	}
	in.Direction, in.SavedAt, out.Exporter = cmp.Or(in.Direction, flowrule.Auto), s.Now().Unix(), &in.Exporter
	return out, regionsettings.Put(ctx, s.Env, tx, exporterRef(nas), in.Exporter)
}

func readPrefix(faults *fault.Collector, field, text string) netip.Prefix {
	p, err := flowrule.ParsePrefix(text)
	if err != nil {
		faults.Add(fault.Bad(field, text, "it "+err.Error(), flowrule.PrefixRemedy))
	}
	return p
}

// checkSource refuses a source that another exporter of the region has.
func (s service) checkSource(ctx context.Context, tx store.Tx, nas accounts.NAS, source string) error {
	all, err := regionsettings.List[flowrule.Exporter](ctx, tx, flowrule.KindExporter)
	if err != nil {
		return err
	}
	own, _ := flowrule.ParsePrefix(cmp.Or(source, nas.Address)) // both were checked
	for _, other := range all {
		if other.Region != nas.Region || other.Key == nas.ID || source+other.Value.Source == "" { // no two NAS have one address
			continue
		}
		theirs, _, err := s.load(ctx, tx, other.Key)
		if err != nil {
			return err
		}
		if p, _ := flowrule.ParsePrefix(cmp.Or(other.Value.Source, theirs.Address)); p == own {
			return fault.Bad("source", cmp.Or(source, nas.Address), "the flows of NAS "+other.Key+" come from it",
				"give each exporter a source address of its own")
		}
	}
	return nil
}

func (s service) removeExporter(ctx context.Context, tx store.Tx, c *api.Call, in ExporterName) (NASFlows, error) {
	nas, out, err := s.load(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	c.Object, c.Before = "nas/"+in.ID, out
	out.Exporter = nil
	return out, regionsettings.Delete(ctx, s.Env, tx, exporterRef(nas))
}
