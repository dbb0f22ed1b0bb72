package collector

import (
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"net/netip"
	"os"
	"slices"
	"time"
)

const (
	savedFormat = 1
	savedLife   = time.Hour // older templates are not trusted: the exporter may have changed them
)

// savedState is what outlives a restart. Losing it loses no money, so it is not synced. It has no personal data.
type savedState struct {
	Format    int                      `json:"Format"`
	Exporters map[string]savedExporter `json:"Exporters"` // by NAS
}

type savedExporter struct {
	SavedAt int64                      `json:"SavedAt"` // of its setting
	NAT     bool                       `json:"NAT"`
	Devices map[netip.Addr]savedDevice `json:"Devices"`
}

type savedDevice struct {
	Heard     time.Time            `json:"Heard"`
	Templates []*template          `json:"Templates"`
	Streams   []stream             `json:"Streams"` // as of the last batch with a result, so that a batch lost in a crash shows as a gap
	Samplers  map[string]time.Time `json:"Samplers"`
	Metered   map[uint32]int64     `json:"Metered,omitempty"` // interfaces with ingress records, in a file of release 0.3
	Meters    []savedMeter         `json:"Meters"`
}

type savedMeter struct {
	meter
	Heard int64 `json:"Heard"`
}

func (c *Collector) load() {
	data, err := os.ReadFile(c.cfg.StateFile)
	if err == nil {
		err = json.Unmarshal(data, &c.saved)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		c.cfg.Logger.Warn("saved flow templates cannot be read; flows wait until the exporters repeat them", "error", err)
	}
	if err != nil || c.saved.Format != savedFormat {
		c.saved = savedState{}
	}
}

// restore gives an exporter what was saved of it, once.
func (c *Collector) restore(e *exporter) {
	saved := c.saved.Exporters[e.nas]
	delete(c.saved.Exporters, e.nas)
	e.nat.used = e.nat.used || saved.NAT
	for a, was := range saved.Devices {
		d := e.device(a)
		if d == nil {
			return
		}
		d.heard, d.committed = time.Now(), was.Streams //meridian:wallclock
		for in, heard := range was.Metered {
			d.metered[meter{In: in, Direction: ingress}] = heard
			d.metered[meter{In: in, Direction: ingress, IPv6: true}] = heard
		}
		for _, m := range was.Meters {
			d.metered[m.meter] = m.Heard
		}
		if saved.SavedAt == e.setting.SavedAt {
			maps.Copy(d.samplers, was.Samplers)
		}
		for _, s := range was.Streams {
			d.streams[s.streamKey] = &s
		}
		if d.heard.Sub(was.Heard) < savedLife {
			c.learn(d, slices.DeleteFunc(was.Templates, func(t *template) bool { return t == nil || !t.compile() }), was.Heard)
		}
	}
}

func (c *Collector) save() {
	if !c.dirty {
		return
	}
	state := savedState{Format: savedFormat, Exporters: map[string]savedExporter{}}
	for id, e := range c.exporters {
		saved := savedExporter{e.setting.SavedAt, e.nat.used, map[netip.Addr]savedDevice{}}
		for a, d := range e.devices {
			var meters []savedMeter
			for m, heard := range d.metered {
				meters = append(meters, savedMeter{m, heard})
			}
			saved.Devices[a] = savedDevice{d.heard, slices.Collect(maps.Values(d.templates)), d.committed, d.samplers,
				nil, meters}
		}
		state.Exporters[id] = saved
	}
	data, err := json.Marshal(state)
	if err == nil {
		err = os.WriteFile(c.cfg.StateFile+".new", data, 0o600)
	}
	if err == nil {
		err = os.Rename(c.cfg.StateFile+".new", c.cfg.StateFile)
	}
	if c.dirty = false; err != nil {
		c.cfg.Logger.Warn("flow templates cannot be saved", "error", err)
	}
}
