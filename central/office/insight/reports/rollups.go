package reports

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/billing/runs"
	"meridian/central/office/payments/books"
	"meridian/central/office/platform/projection/rollup"
	"meridian/internal/pure/tariff"
)

// maxChanged is how many changes of services a report reads from the source. With more, it reads all from there.
const maxChanged = 5000

// dailySum is a daily roll-up of a fact. Its labels and sums are columns of that fact.
type dailySum struct {
	rollup.Daily
	source fact
}

func dailySums() []dailySum {
	of := func(name, table, day string, source fact, labels, sums string) dailySum {
		d := dailySum{rollup.Daily{Name: name, From: table, Day: day, Labels: strings.Fields(labels), Sums: strings.Fields(sums)}, source}
		d.Source = d.selectDay
		return d
	}
	const labels, sums = "region branch currency offering component kind", "booked revenue charged"
	return []dailySum{
		of(corerows.FeesChanged, "daily_charges", "day", chargeFacts().and(`x.kind <> 'usage'`), labels, sums),
		of(corerows.UsageChanged, "daily_charges", "day", chargeFacts().and(`x.kind = 'usage'`), labels, sums),
		of(corerows.InvoicesChanged, "invoices", "issue_date", documentFacts(), "region branch currency", "invoiced"),
		// A move or a change of plan would change all days of traffic, so neither is a label.
		of(corerows.TrafficChanged, "daily_traffic", "day", trafficFacts(), "branch", "download upload online"),
		runningFeesSum(),
	}
}

// dailies lists every daily roll-up of the centre.
func dailies() []rollup.Daily {
	return append(db.Column(dailySums(), func(d dailySum) rollup.Daily { return d.Daily }), books.TaxRollUp())
}

func (d dailySum) selectDay(settings string, day time.Time) (string, []any, error) {
	known := parameters{"from": {"DATE", day}, "through": {"DATE", day}, "minor_units": minorUnits()}
	if settings != "" {
		var kept feeSettings
		if err := json.Unmarshal([]byte(settings), &kept); err != nil {
			return "", nil, fmt.Errorf("read the settings of the roll-up %s: %w", d.Name, err)
		}
		known.addTax(kept.schedule())
		known["zones"] = texts(kept.Zones)
	}
	sql, args := known.bind((&plan{keys: d.Labels}).selectFact(d.source, d.Sums))
	return sql, args, nil
}

// answers reports whether the roll-up can give a fact's values of some dimensions.
func (d dailySum) answers(dimensions []string) bool {
	return !slices.ContainsFunc(dimensions, func(name string) bool {
		known := slices.Contains(d.Labels, name) || name == "day" || name == "service" // which follows from offering and component
		_, join := d.source.dimension(name)
		return !known && (join != "" || d.source.columns[name] != "")
	})
}

// facts returns the roll-up's rows, and the source's for the days that have changed.
func (d dailySum) facts(changed []time.Time, known parameters) []fact {
	days := "changed_" + d.Name
	known[days] = parameter{"DATE[]", changed}
	rolled := fact{
		from: d.Rows() + ` AS x`, where: inDays + ` AND x.day <> ALL(@` + days + `)`,
		columns: columns{"day": `x.day`, "service": d.source.columns["service"]},
	}
	for _, name := range slices.Concat(d.Labels, d.Sums) {
		rolled.columns[name] = `x.` + name
	}
	if len(changed) == 0 {
		return []fact{rolled}
	}
	return []fact{rolled, d.source.and(`x.day = ANY(@` + days + `)`)}
}

// taxSettings is a tax schedule in a form whose JSON is the same for the same rules.
type taxSettings struct {
	Spans       []taxSpan         `json:"Spans"`
	Sellers     map[string]string `json:"Sellers"`
	Net         []string          `json:"Net"`
	Except      []string          `json:"Except"`
	DefaultCode string            `json:"DefaultCode"`
}

// feeSettings is what both roll-ups of the fees depend on.
type feeSettings struct {
	taxSettings
	Zones []string `json:"Zones"`
}

type taxSpan struct {
	Entity string    `json:"Entity"`
	Code   string    `json:"Code"`
	From   time.Time `json:"From"`
	Until  time.Time `json:"Until"`
	Rate   int64     `json:"Rate"`
}

func (t *taxSettings) schedule() *runs.TaxSchedule {
	return &runs.TaxSchedule{Sellers: t.Sellers, Net: t.Net, Except: t.Except, DefaultCode: t.DefaultCode,
		Spans: db.Column(t.Spans, func(s taxSpan) runs.TaxSpan {
			return runs.TaxSpan{Entity: s.Entity, Code: s.Code, From: s.From, Until: s.Until, Percent: tariff.Percent(s.Rate)}
		})}
}

// settings returns what each roll-up depends on besides its source. One that is absent depends on nothing.
func (s *Service) settings(ctx context.Context, tx store.Tx, c catalog) (map[string]string, error) {
	tax := taxSettings{Sellers: c.tax.Sellers, Net: slices.Sorted(slices.Values(c.tax.Net)), Except: c.tax.Except, DefaultCode: c.tax.DefaultCode,
		Spans: db.Column(c.tax.Spans, func(x runs.TaxSpan) taxSpan { return taxSpan{x.Entity, x.Code, x.From, x.Until, int64(x.Percent)} })}
	slices.SortFunc(tax.Spans, func(a, b taxSpan) int {
		return cmp.Or(cmp.Compare(a.Entity, b.Entity), cmp.Compare(a.Code, b.Code), a.From.Compare(b.From), a.Until.Compare(b.Until))
	})
	services := serviceSettings{Zone: s.zone.String(), Rules: serviceRules}
	for _, versions := range c.offerings {
		for _, turn := range tariff.Turns(versions) {
			services.Versions = append(services.Versions, time.Unix(turn, 0).UnixMicro())
		}
	}
	slices.Sort(services.Versions)
	var err error
	services.Histories, err = historyStarts(ctx, tx)
	if err != nil {
		return nil, err
	}
	months, err := s.monthSettings(ctx, tx, c, tax, services)
	fees := jsonOf(feeSettings{tax, c.zoneNames(s.zone)})
	return map[string]string{
		corerows.FeesChanged: fees, rollup.RunningFees: fees, corerows.UsageChanged: jsonOf(tax),
		corerows.ServicesChanged: jsonOf(services), corerows.MonthsChanged: jsonOf(months),
	}, err
}

// useRollUps replaces those of the plan's facts that a roll-up can answer, and adds their parameters. The other facts
// keep reading their source.
func (s *Service) useRollUps(ctx context.Context, tx store.Tx, p *plan, c catalog, known parameters) error {
	isRolled := func(f fact) bool { return f.daily != nil || f.rolled != nil || f.running }
	if p.name != listPriceName && !slices.ContainsFunc(p.facts, isRolled) {
		return nil
	}
	v, err := rollup.Read(ctx, tx)
	if err != nil || len(v.States) == 0 {
		return err
	}
	settings, err := s.settings(ctx, tx, c)
	if err != nil {
		return err
	}
	for name := range v.States {
		if v.Outdated(name, settings[name]) {
			s.roller.wake.Poke()
		}
	}
	if v.Usable(corerows.MonthsChanged, settings[corerows.MonthsChanged]) {
		if err := p.useMonths(ctx, tx, v.States[corerows.MonthsChanged], known); err != nil {
			return err
		}
	}
	if p.needsCustomers() {
		return nil
	}
	if err := p.findCountedFees(ctx, tx, v, settings[rollup.RunningFees], known); err != nil {
		return err
	}
	var facts []fact
	for _, f := range p.facts {
		var instead []fact
		if f.rolled != nil && v.Usable(corerows.ServicesChanged, settings[corerows.ServicesChanged]) {
			instead, err = p.fromServices(ctx, tx, f, known)
		} else if f.daily != nil {
			instead, err = p.fromDays(ctx, tx, f, v, settings, known)
		}
		if err != nil {
			return err
		}
		if instead == nil {
			instead = []fact{f}
		}
		facts = append(facts, instead...)
	}
	p.facts = facts
	return nil
}

// fromDays returns nil if a daily roll-up of the fact cannot answer.
func (p *plan) fromDays(ctx context.Context, tx store.Tx, f fact, v rollup.View, settings map[string]string, known parameters) (facts []fact, _ error) {
	dimensions := slices.Clone(p.keys)
	if !p.weighs() {
		dimensions = p.grain(dimensions)
	}
	for name := range p.filters {
		dimensions = append(dimensions, name)
	}
	for _, d := range dailySums() {
		if !slices.Contains(f.daily, d.Name) {
			continue
		}
		if !d.answers(dimensions) {
			return nil, nil
		}
		changed, usable, err := d.Changed(ctx, tx, v, settings[d.Name], p.period.first, p.period.last())
		if err != nil || !usable {
			return nil, err
		}
		facts = append(facts, d.facts(changed, known)...)
	}
	if f.derive != nil {
		facts = db.Column(facts, f.derive)
	}
	return facts, nil
}

// fromServices returns nil if too many accounts have changed.
func (p *plan) fromServices(ctx context.Context, tx store.Tx, f fact, known parameters) ([]fact, error) {
	changes, err := rollup.Pending(ctx, tx, corerows.ServicesChanged, maxChanged+1)
	if err != nil || len(changes) > maxChanged {
		return nil, err
	}
	owned, err := withSiblings(ctx, tx, rollup.Keys(changes))
	known["accounts"] = texts(idsOf(owned))
	p.byService = p.byService || p.users != ""
	return []fact{f.rolled(func(crowdedSince string) string { return rolledServices(crowdedSince, p.users, len(owned) > 0) })}, err
}
