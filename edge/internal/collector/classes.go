package collector

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"

	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/flowrule"
)

// classes are the region's tables, the latest first.
type classes struct {
	tables   []*flowrule.Table
	compiled map[*flowrule.Table]*flowrule.Classifier

	from, until int64 // between which current applies, Unix seconds
	current     *flowrule.Classifier
}

// copiedSettings are settings of one kind, taken out of the state so that they are decoded without its lock.
type copiedSettings struct {
	version uint64
	values  map[string]string
}

func (x *copiedSettings) take(s *fsm.State) {
	x.version, x.values = s.SettingsVersion(flowrule.KindTable), map[string]string{}
	s.EachSetting(flowrule.KindTable, func(key, value string) { x.values[key] = value })
}

// SettingsVersion implements settings.Source.
func (x *copiedSettings) SettingsVersion(feed.SettingKind) uint64 { return x.version }

// EachSetting implements settings.Source.
func (x *copiedSettings) EachSetting(_ feed.SettingKind, fn func(key, value string)) {
	for key, value := range x.values {
		fn(key, value)
	}
}

func (c *Collector) refreshClasses() {
	var copied copiedSettings
	c.cfg.Log.View(copied.take)
	if !c.tableCache.Refresh(&copied) {
		return
	}
	x := classes{tables: slices.Collect(maps.Values(c.tableCache.All())), compiled: map[*flowrule.Table]*flowrule.Classifier{}}
	slices.SortFunc(x.tables, func(a, b *flowrule.Table) int { // the region's own tables before the shared ones
		return cmp.Or(cmp.Compare(b.Region, a.Region), cmp.Compare(b.From, a.From))
	})
	for _, t := range x.tables {
		x.compiled[t] = c.classes.compiled[t]
	}
	c.classes = x
}

// of returns the class of a far address at a time.
func (x *classes) of(a netip.Addr, at int64) string {
	if at < x.from || at >= x.until {
		x.choose(at)
	}
	if x.current == nil {
		return flowrule.DefaultClass
	}
	return x.current.Class(a)
}

func (x *classes) choose(at int64) {
	x.from, x.until, x.current = 0, 1<<62, nil
	for _, t := range x.tables {
		if t.From > at {
			x.until = min(x.until, t.From)
			continue
		}
		if x.compiled[t] == nil {
			x.compiled[t] = t.Classifier()
		}
		x.from, x.current = t.From, x.compiled[t]
		return
	}
}
