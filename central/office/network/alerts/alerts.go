// Package alerts configures the regions' early alarms and the receivers of their alarms. The nodes raise and deliver
// their alarms themselves. This package sends the centre's alarms to the same receivers.
package alerts

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/alerting"
)

// Path is where the API has these settings.
const Path = "/v1/region-alarms"

const centrePath = Path + "/centre"

// askTimeout is longer than a leader waits for a node that is down.
const askTimeout = 2500 * time.Millisecond

// RegionAlarms are a region's settings, without their secrets, and what its nodes report.
type RegionAlarms struct {
	Region     string                    `json:"region"`
	Thresholds *alerting.AlarmThresholds `doc:"Without them, the region raises no early alarms." json:"thresholds,omitempty"`
	Receivers  []AlarmReceiver           `json:"receivers" nullable:"false"`
	Report     alerting.RegionReport     `doc:"Empty if the region is offline." json:"report"`
}

// AlarmThresholdsChange replaces a region's thresholds.
type AlarmThresholdsChange struct {
	Region string `json:"region" minLength:"1"`
	alerting.AlarmThresholds
}

type service struct{ *feature.Env }

// Register adds the routes and pages.
func Register(env *feature.Env) {
	s, region := service{env}, api.Refs{"region": api.RegionRef}
	regionsettings.HasSecrets(env, alerting.KindReceiver, func(name string, r *alerting.Receiver) []regionsettings.Secret {
		return []regionsettings.Secret{{Sealed: &r.Secret, AAD: alerting.SecretAAD(name)}, {Sealed: &r.URL, AAD: alerting.URLAAD(name)}}
	})
	op := func(path, id, summary string) api.Op {
		return api.Op{Path: Path + path, ID: id, Summary: summary, Tag: "Network", Permission: access.RadiusConfigure, Scope: api.ByRef, Refs: region}
	}
	api.Get(env.API, api.Op{Path: Path, ID: "list-region-alarms", Summary: "List the regions' alarms, thresholds and receivers", Tag: "Network",
		Permission: access.NetworkRead, Scope: api.Filtered, Refs: region}, s.list)
	api.Post(env.API, op("/thresholds", "set-alarm-thresholds", "Set the thresholds of a region's early alarms"), s.setThresholds)
	api.Post(env.API, op("/receivers", "set-alarm-receiver", "Create or replace a receiver of alarms, and have each node test it"), s.setReceiver)
	api.Post(env.API, op("/receivers/remove", "remove-alarm-receiver", "Remove a receiver of alarms"), s.removeReceiver)
	api.Get(env.API, api.Op{Path: centrePath, ID: "get-centre-alarms", Summary: "Get this centre server's alarms, and their delivery", Tag: "Network",
		Permission: access.NetworkRead, Scope: api.National}, startCentre(env).report)
	registerPages(env.Console)
}

// Reports asks regions for their nodes' reports. One that does not respond is left out.
func Reports(ctx context.Context, env *feature.Env, regions []string) map[string]alerting.RegionReport {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	out := map[string]alerting.RegionReport{}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, region := range regions {
		wg.Go(func() {
			var report alerting.RegionReport
			if body, err := env.Core.Regions.Ask(ctx, region, alerting.Query, ""); err == nil && json.Unmarshal(body, &report) == nil {
				mu.Lock()
				defer mu.Unlock()
				out[region] = report
			}
		})
	}
	wg.Wait()
	return out
}

type listRequest struct {
	Region string `json:"-" query:"region"`
}

func (s service) list(ctx context.Context, c *api.Call, in listRequest) (api.List[RegionAlarms], error) {
	items, err := store.Read(ctx, s.DB, "alerts.list", func(ctx context.Context, tx store.Tx) ([]RegionAlarms, error) {
		items := []RegionAlarms{}
		regions, err := s.Core.Registry.ListTx(ctx, tx)
		for _, r := range regions {
			if c.User.InRegion(r.Name) && (in.Region == "" || in.Region == r.Name) {
				item, err := read(ctx, tx, r.Name)
				if err != nil {
					return nil, err
				}
				items = append(items, item)
			}
		}
		return items, err
	})
	var names []string
	for _, item := range items {
		names = append(names, item.Region)
	}
	reports := Reports(ctx, s.Env, names)
	for i := range items {
		items[i].Report = reports[items[i].Region]
	}
	return api.List[RegionAlarms]{Items: items}, err
}

func thresholdsRef(region string) regionsettings.Ref {
	return regionsettings.Ref{Kind: alerting.KindThresholds, Region: region, Key: alerting.Single}
}

func read(ctx context.Context, tx store.Tx, region string) (RegionAlarms, error) {
	out := RegionAlarms{Region: region, Receivers: []AlarmReceiver{}}
	all, err := regionsettings.List[alerting.Receiver](ctx, tx, alerting.KindReceiver)
	if err != nil {
		return out, err
	}
	for _, r := range all {
		if r.Region == region {
			out.Receivers = append(out.Receivers, AlarmReceiver{AlarmReceiverName{region, r.Key}, r.Value.Target})
		}
	}
	out.Thresholds, err = regionsettings.Get[alerting.AlarmThresholds](ctx, tx, thresholdsRef(region))
	return out, err
}

func (s service) setThresholds(ctx context.Context, tx store.Tx, c *api.Call, in AlarmThresholdsChange) (AlarmThresholdsChange, error) {
	c.Object = "alarm-thresholds/" + in.Region
	return in, regionsettings.Put(ctx, s.Env, tx, thresholdsRef(in.Region), in.AlarmThresholds)
}
