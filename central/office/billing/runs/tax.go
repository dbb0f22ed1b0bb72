package runs

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/statements/revenue"
	"meridian/central/database/db"
	"meridian/central/office/billing/entities"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/settings"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
)

// maxTaxRules bounds the entities' rates, and the offerings with net prices.
const maxTaxRules = 1000

// rate is a tax rate from a day on.
type rate struct {
	Entity  string         `json:"entity"` // empty for the core's rates, which all entities share
	Code    string         `json:"code"`
	From    string         `json:"from"` // a date; empty for always
	Percent tariff.Percent `json:"ppm"`
}

// taxRules are what the centre adds to the core's tax codes. Regions never see them.
type taxRules struct {
	Rates []rate   `json:"rates"` // by entity, code and date
	Net   []string `json:"net"`   // offerings
}

// taxTable finds the rate of a charge.
type taxTable struct {
	taxRules
	fallback revenue.DefaultTax
	shared   []rate
	byCode   map[[2]string][]rate // by entity and code
}

func (s *Service) loadTax(ctx context.Context, tx store.Tx) (*taxTable, error) {
	return loadTaxTable(ctx, tx, s.env)
}

func loadTaxTable(ctx context.Context, tx store.Tx, env *feature.Env) (*taxTable, error) {
	rules, err := loadTaxRules(ctx, tx)
	if err != nil {
		return nil, err
	}
	t := &taxTable{taxRules: rules, byCode: map[[2]string][]rate{}}
	if t.fallback, err = loadDefaultTax(ctx, tx); err != nil {
		return nil, err
	}
	core, err := env.DB.Revenue(tx).TaxRates(ctx)
	for i := range core {
		r := rate{Code: core[i].Code, From: core[i].Day(), Percent: core[i].Percent}
		if n := len(t.shared); n > 0 && t.shared[n-1].Code == r.Code && t.shared[n-1].From == r.From {
			t.shared = t.shared[:n-1] // of several from one day, the last holds
		}
		t.shared = append(t.shared, r)
	}
	for _, r := range slices.Concat(t.shared, t.Rates) {
		key := [2]string{r.Entity, r.Code}
		t.byCode[key] = append(t.byCode[key], r)
	}
	return t, err
}

// rate returns an entity's own rate of a code on a day, or else the shared one. A charge without a
// code has no tax, unless the entity has a rate for the empty code.
func (t *taxTable) rate(entity, code string, day time.Time) (tariff.Percent, error) {
	for _, owner := range [...]string{entity, ""} {
		for _, r := range slices.Backward(t.byCode[[2]string{owner, code}]) {
			if r.From == "" || r.From <= day.Format(time.DateOnly) {
				return r.Percent, nil
			}
		}
	}
	if code == "" {
		return 0, nil
	}
	return 0, fault.New(fault.Conflict, "tax_code", code, "tax code "+code+" has no rate on "+day.Format(time.DateOnly), "set a rate for the legal entity")
}

// apply sets a line's tax by its code and day.
func (t *taxTable) apply(l *invoices.Line, a *account, day time.Time) (err error) {
	l.TaxCode = t.fallback.OfPrice(l.Offering, l.TaxCode)
	l.NetPrice, l.Exemption = slices.Contains(t.Net, l.Offering), a.Exemption
	if l.Exemption == "" {
		l.TaxRate, err = t.rate(a.seller, l.TaxCode, day)
	}
	return err
}

// InvoiceTaxRate is a tax rate as the API shows it.
type InvoiceTaxRate struct {
	Entity  string `doc:"The legal entity. Absent for a rate of POST /v1/taxes, which holds where an entity has none." json:"entity,omitempty"`
	Code    string `doc:"Absent for the rate of charges that name no tax code." json:"code,omitempty"`
	From    string `doc:"The first day. Absent for always." json:"from,omitempty"`
	Percent string `doc:"Such as 20 or 9.975." json:"percent"`
}

// InvoiceTaxes is how invoices are taxed.
type InvoiceTaxes struct {
	Rates        []InvoiceTaxRate `json:"rates" nullable:"false"`
	NetOfferings []string         `doc:"Offerings whose prices exclude tax." json:"net_offerings" nullable:"false"`
}

func (s *Service) taxes(ctx context.Context, tx store.Tx) (InvoiceTaxes, error) {
	t, err := s.loadTax(ctx, tx)
	if err != nil {
		return InvoiceTaxes{}, err
	}
	return InvoiceTaxes{NetOfferings: append([]string{}, t.Net...), Rates: db.Column(slices.Concat(t.shared, t.Rates), func(r rate) InvoiceTaxRate {
		return InvoiceTaxRate{Entity: r.Entity, Code: r.Code, From: r.From, Percent: invoices.RateText(r.Percent)}
	})}, nil
}

type entityRateRequest struct {
	Entity  string `json:"entity" maxLength:"100"`
	Code    string `doc:"Leave it out for charges that name no tax code." json:"code,omitempty" maxLength:"100"`
	From    string `doc:"The first day, such as 2027-01-01. Leave it out for always." json:"from,omitempty" maxLength:"30"`
	Percent string `doc:"Such as 20 or 9.975." json:"percent,omitempty" maxLength:"30"`
	Remove  bool   `doc:"Remove the rate of this entity, code and day." json:"remove,omitempty"`
}

func (s *Service) setEntityRate(ctx context.Context, tx store.Tx, c *api.Call, in entityRateRequest) (out InvoiceTaxes, err error) {
	rules, err := loadTaxRules(ctx, tx)
	if err != nil {
		return out, err
	}
	if _, err := entities.Get(ctx, tx, in.Entity); err != nil {
		return out, err
	}
	var faults fault.Collector
	ppm, err := sheet.ParsePercent(strings.TrimSuffix(in.Percent, "%") + "%")
	faults.Need(in.Remove || err == nil && tariff.Percent(ppm) <= tariff.Hundred, "percent", in.Percent,
		"not a valid tax rate", "write a percentage from 0 to 100, such as 20 or 9.975")
	faults.Need(in.Code == "" || tariff.TaxCode(in.Code), "code", in.Code, "not a valid tax code",
		"use 1 to 32 ASCII characters other than space and %, such as STD")
	faults.Need(in.Remove || in.Code != revenue.NoTax, "code", in.Code, "this word asks for no tax", "choose another code, such as ZERO")
	faults.Need(in.From == "" || isDate(in.From), "from", in.From, "not a valid date", "write a date such as 2027-01-01")
	faults.Need(in.Remove || len(rules.Rates) < maxTaxRules, "code", in.Code,
		"the table holds at most "+strconv.Itoa(maxTaxRules)+" rates", "remove rates that no longer apply")
	if err := faults.Err(); err != nil {
		return out, err
	}
	r := rate{Entity: in.Entity, Code: in.Code, From: in.From, Percent: tariff.Percent(ppm)}
	i, found := slices.BinarySearchFunc(rules.Rates, r, func(a, b rate) int {
		return cmp.Or(cmp.Compare(a.Entity, b.Entity), cmp.Compare(a.Code, b.Code), cmp.Compare(a.From, b.From))
	})
	c.Object, c.After = "entity/"+in.Entity, in
	if found {
		c.Before = InvoiceTaxRate{Entity: r.Entity, Code: r.Code, From: r.From, Percent: invoices.RateText(rules.Rates[i].Percent)}
		rules.Rates = slices.Delete(rules.Rates, i, i+1)
	}
	if !in.Remove {
		rules.Rates = slices.Insert(rules.Rates, i, r)
	}
	if err := settings.Save(ctx, tx, settingRow(taxSettings), rules); err != nil {
		return out, err
	}
	return s.taxes(ctx, tx)
}

func isDate(text string) bool {
	_, err := time.Parse(time.DateOnly, text)
	return err == nil
}

type netPricesRequest struct {
	Offering string `json:"offering" maxLength:"200"`
	Net      bool   `doc:"The invoice adds tax to the offering's prices. It is then sold to postpaid accounts only." json:"net"`
}

func (s *Service) setNetPrices(ctx context.Context, tx store.Tx, c *api.Call, in netPricesRequest) (out InvoiceTaxes, err error) {
	rules, err := loadTaxRules(ctx, tx)
	if err != nil {
		return out, err
	}
	known, err := s.loadOfferings(ctx, tx, []string{in.Offering})
	if err != nil {
		return out, err
	}
	if known[in.Offering] == nil {
		return out, fault.Missing("offering", in.Offering, "the offering", "choose a published offering")
	}
	if slices.Contains(rules.Net, in.Offering) != in.Net { // its subscribers then pay the tax on top, or no longer
		if c.NeedsSecond, err = s.env.API.PriceNeedsSecond(ctx, tx, c.User, access.BillingConfigure, in.Offering); err != nil {
			return out, err
		}
	}
	rules.Net = slices.DeleteFunc(rules.Net, func(id string) bool { return id == in.Offering })
	if in.Net {
		prepaid, err := db.Value[bool](ctx, tx, "find prepaid subscribers",
			`SELECT EXISTS (SELECT 1 FROM published.subscriptions AS s WHERE s.offering = $1 AND NOT s.terminated
			AND NOT EXISTS (SELECT 1 FROM buckets AS b WHERE b.id = s.account || '/cash' AND b.postpaid))`, in.Offering)
		switch {
		case err != nil:
			return out, err
		case prepaid:
			return out, fault.New(fault.Conflict, "offering", in.Offering,
				"prepaid accounts have this offering, and net prices are for postpaid accounts only",
				"publish a separate offering with net prices")
		}
		if err := rules.addNet(in.Offering); err != nil {
			return out, err
		}
	}
	c.Object, c.After = "offering/"+in.Offering, in
	if err := settings.Save(ctx, tx, settingRow(taxSettings), rules); err != nil {
		return out, err
	}
	return s.taxes(ctx, tx)
}
