package collector

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"sync/atomic"

	"meridian/edge/fsm"
	"meridian/internal/pure/journal"
	"meridian/internal/setting/flowrule"
)

// exporter is a NAS that exports flows.
type exporter struct {
	nas      string
	overflow atomic.Uint64 // datagrams for which the queue or the list of devices had no room

	setting  *flowrule.Exporter
	networks *flowrule.Index // nil: all
	devices  map[netip.Addr]*device
	marks    map[string]fsm.FlowMark // by device
	nat      natLog
	unstored natMarks
	state    flowrule.ExporterState // what counts does not have
	counts   journal.FlowCounts

	undeclared uint64 // see Exporter
}

// routes find the exporter of a source address. The port does not matter: options may come from another one.
type routes struct {
	exact    map[netip.Addr]*exporter
	prefixes []route // the longest first
}

type route struct {
	prefix   netip.Prefix
	exporter *exporter
}

func (r *routes) find(a netip.Addr) *exporter {
	if e := r.exact[a]; e != nil {
		return e
	}
	for _, x := range r.prefixes {
		if x.prefix.Contains(a) {
			return x.exporter
		}
	}
	return nil
}

// refresh follows the registry and the settings.
func (c *Collector) refresh() {
	var sources map[string]string
	c.cfg.Log.View(func(s *fsm.State) {
		c.level = s.Level
		if version := s.RegistryVersion(); version != c.registry {
			c.registry, sources = version, map[string]string{}
			c.exporterCache.Refresh(s)
			for id, setting := range c.exporterCache.All() {
				if nas, ok := s.NAS(id); ok && nas.Address != "" {
					sources[id] = cmp.Or(setting.Source, nas.Address)
				}
			}
		}
	})
	if sources == nil {
		return
	}
	c.refreshClasses()
	next := &routes{exact: map[netip.Addr]*exporter{}}
	for _, id := range slices.Sorted(maps.Keys(sources)) { // of two with one source, the first by id gets its flows
		e := c.exporters[id]
		if e == nil {
			e = &exporter{nas: id, devices: map[netip.Addr]*device{}, nat: natLog{broken: true}}
			c.exporters[id] = e
		}
		e.configure(c.exporterCache.Get(id))
		c.restore(e)
		switch p, err := flowrule.ParsePrefix(sources[id]); {
		case err != nil: // the centre has checked it
		case !p.IsSingleIP():
			next.prefixes = append(next.prefixes, route{p, e})
		case next.exact[p.Addr()] == nil:
			next.exact[p.Addr()] = e
		}
	}
	slices.SortStableFunc(next.prefixes, func(a, b route) int { return b.prefix.Bits() - a.prefix.Bits() })
	c.routes.Store(next)
	for id, e := range c.exporters {
		if _, ok := sources[id]; !ok {
			for _, d := range e.devices {
				c.forget(d)
			}
			delete(c.exporters, id)
		}
	}
}

func (e *exporter) configure(s *flowrule.Exporter) {
	if s == e.setting {
		return
	}
	e.setting, e.networks = s, nil
	if len(s.Networks) > 0 {
		values := map[netip.Prefix]uint8{}
		for _, text := range s.Networks {
			if p, err := flowrule.ParsePrefix(text); err == nil {
				values[p] = 1
			}
		}
		e.networks = flowrule.NewIndex(values)
	}
	for _, d := range e.devices { // saving the setting is how a user says that sampling is off
		clear(d.samplers)
	}
}
