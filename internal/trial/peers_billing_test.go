package trial

import (
	"fmt"
	"maps"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"testing"

	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

type tierText struct {
	To        string `yaml:"to"`
	Unit      string `yaml:"unit_amount"`
	Percent   string `yaml:"rate_percent"`
	Flat      string `yaml:"flat"`
	BlockSize int64  `yaml:"block_size"`
	MaxBlocks int64  `yaml:"max_blocks"`
	PerBlock  string `yaml:"price_per_block"`
}

type grantText struct {
	ID        string `yaml:"id"`
	Amount    string `yaml:"amount"`
	Priority  int    `yaml:"priority"`
	Effective string `yaml:"effective"`
	Expires   string `yaml:"expires_after"`
	Deleted   string `yaml:"deleted"`
	Voided    string `yaml:"voided"`
	Recurs    string `yaml:"recurs"`
	Anchor    string `yaml:"anchor"`
	Count     int    `yaml:"count"`
	Max       string `yaml:"reset_max_rollover"`
	Min       string `yaml:"reset_min_rollover"`
}

type billingCase struct {
	ID   string `yaml:"id"`
	Kind string `yaml:"kind"`
	Note string `yaml:"note"`
	Plan struct {
		Policy        string      `yaml:"policy"`
		Model         string      `yaml:"model"`
		Tiers         []tierText  `yaml:"tiers"`
		Unit          string      `yaml:"unit_amount"`
		PackageSize   string      `yaml:"package_size"`
		PackageAmount string      `yaml:"package_amount"`
		FreeUnits     string      `yaml:"free_units"`
		FreeEvents    string      `yaml:"free_events"`
		Percent       string      `yaml:"rate_percent"`
		Fixed         string      `yaml:"fixed_per_event"`
		Min           string      `yaml:"min_per_event"`
		Max           string      `yaml:"max_per_event"`
		Grants        []grantText `yaml:"grants"`
		Resets        []string    `yaml:"resets"`
		Preserve      bool        `yaml:"preserve_overage"`
		BillCycleDay  int64       `yaml:"bill_cycle_day"`
	} `yaml:"plan"`
	Event struct {
		Quantity      string            `yaml:"quantity"`
		Quantities    []string          `yaml:"quantities"`
		Invoiced      string            `yaml:"already_invoiced"`
		Units         string            `yaml:"units"`
		Events        int64             `yaml:"events"`
		RunningTotal  []int64           `yaml:"running_total"`
		Amounts       []string          `yaml:"event_amounts"`
		UnitEvents    []int64           `yaml:"unit_events"`
		Prorated      []string          `yaml:"prorated_units"`
		T0            string            `yaml:"t0"`
		StartBalances map[string]string `yaml:"start_balances"`
		Usage         []struct {
			At    string `yaml:"at"`
			Units string `yaml:"units"`
		} `yaml:"usage"`
		Until  string `yaml:"until"`
		Start  string `yaml:"start"`
		Target string `yaml:"target"`
		End    string `yaml:"end"`
	} `yaml:"event"`
	Expected map[string]any `yaml:"expected"`
}

// Each case of Kill Bill, Lago and OpenMeter comes to what it should through a sheet, and so
// do others of their families (Y).
func TestBillingCases(t *testing.T) {
	t.Parallel()
	var f, more struct {
		Cases []billingCase `yaml:"cases"`
	}
	load(t, "billing.yaml", &f)
	load(t, "billing_more.yaml", &more)
	f.Cases = append(f.Cases, more.Cases...)
	for i := range f.Cases {
		c := &f.Cases[i]
		t.Run(c.ID, func(t *testing.T) {
			want := flatten(c.Expected)
			var got map[string]string
			switch c.Kind {
			case "tiered_usage", "usage_rebill":
				got = c.blocks(t)
			case "proration":
				got, want["cycles"] = c.cycles(t), c.sum(want["cycles"])
			case "credit_grants":
				got = c.grants(t)
			case "charge_model":
				got = c.model(t)
			}
			expect(t, c.ID, want, got, nil, nil)
		})
	}
	if len(f.Cases) < 150 {
		t.Errorf("only %d cases were found", len(f.Cases))
	}
}

const caseDay = "2026-03-02"

// asked rates uses and tells their sum, and each.
func (w *written) asked(t *testing.T, quantities ...string) (got map[string]string, list []Rated) {
	t.Helper()
	for _, q := range quantities {
		w.add(map[string]string{"start": at(caseDay, 0), "quantity": q})
	}
	list = w.rate(t)
	var sum money.Amount
	var each, pieces []string
	events, units := 0, new(big.Rat)
	for i := range list {
		r := &list[i]
		sum += r.Cost
		each = append(each, short(r.CostText))
		for _, p := range r.Pieces {
			pieces = append(pieces, short(p.Amount))
			if p.Kind == "fee" {
				events++
			}
			if x, ok := new(big.Rat).SetString(p.Quantity); ok && p.Kind == "usage" {
				units.Add(units, x)
			}
		}
	}
	return map[string]string{"total": sum.String(), "amount": sum.String(), "by_event": strings.Join(each, " "), "by_tier": strings.Join(pieces, " "),
		"paid_events": fmt.Sprint(events), "paid_units": units.RatString()}, list
}

// short is an amount as the cases write it in lists.
func short(amount string) string { return strings.TrimSuffix(strings.TrimRight(amount, "0"), ".") }

func periodic(unit string, rate node) node {
	return node{"name": "u", "unit": unit, "counted": "period", "rates": []node{rate}}
}

// blocks are Kill Bill's tiers: each of max_blocks blocks, counted on.
func (c *billingCase) blocks(t *testing.T) map[string]string {
	var tiers []node
	end := int64(0)
	for i, b := range c.Plan.Tiers {
		tier := node{"price": fmt.Sprintf("%s per %d", b.PerBlock, b.BlockSize), "step": b.BlockSize}
		if end += b.BlockSize * b.MaxBlocks; i < len(c.Plan.Tiers)-1 {
			tier["up_to"] = end
		}
		tiers = append(tiers, tier)
	}
	mode := map[string]string{"all_tiers": "graduated", "top_tier": "volume"}[c.Plan.Policy]
	quantities := c.Event.Quantities
	if given(c.Event.Quantity) {
		quantities = append(quantities, c.Event.Quantity)
	}
	got, _ := write(periodic("events", node{"mode": mode, "tiers": tiers})).asked(t, quantities...)
	if given(c.Event.Invoiced) {
		got["amount"] = new(big.Rat).Sub(rat(got["total"]), rat(c.Event.Invoiced)).FloatString(6)
	}
	return got
}

func rat(text string) *big.Rat {
	x, ok := new(big.Rat).SetString(text)
	if !ok {
		panic("no number: " + text)
	}
	return x
}

// tiers are Lago's: to is the last unit of each.
func (c *billingCase) tiers(mode string) node {
	var out []node
	for _, x := range c.Plan.Tiers {
		tier := node{"price": x.Unit, "flat": x.Flat}
		if given(x.Percent) {
			tier["price"] = x.Percent + "%"
		}
		if given(x.To) {
			tier["up_to"] = x.To
		}
		out = append(out, tier)
	}
	return node{"mode": mode, "tiers": out}
}

func (c *billingCase) model(t *testing.T) map[string]string {
	p := &c.Plan
	u := periodic("units", c.tiers(p.Model))
	switch p.Model {
	case "graduated", "volume":
	case "standard":
		u["rates"] = []node{{"price": p.Unit}}
	case "package":
		u["rates"] = []node{{"price": p.PackageAmount + " per " + p.PackageSize, "next": p.PackageSize}}
		u["free"] = node{"units": p.FreeUnits}
	case "graduated_percentage":
		u = periodic("money", c.tiers("graduated"))
	case "percentage":
		u = periodic("money", node{"price": p.Percent + "%", "fee": p.Fixed})
		for name, value := range map[string]string{"min_event": p.Min, "max_event": p.Max} {
			if given(value) {
				u[name] = value
			}
		}
		free := node{}
		for name, value := range map[string]string{"events": p.FreeEvents, "units": p.FreeUnits} {
			if given(value) {
				free[name] = value
			}
		}
		u["free"] = free
	case "graduated_prorated":
		return c.seats(t)
	}
	got, _ := write(u).asked(t, c.amounts()...)
	return got
}

// amounts are the single events: given, or by the running totals of the first ones, or in
// equal parts.
func (c *billingCase) amounts() []string {
	e := &c.Event
	if len(e.Amounts) > 0 {
		return e.Amounts
	}
	if e.Events == 0 {
		return []string{e.Units}
	}
	var out []string
	total, before := number(e.Units), int64(0)
	for _, r := range e.RunningTotal {
		out = append(out, fmt.Sprint(r-before))
		before = r
	}
	for n := e.Events - int64(len(out)); n > 0; n-- {
		part := (total - before) / n
		out = append(out, fmt.Sprint(part))
		before += part
	}
	return out
}

// seats are changes of a level, each for its part of the period.
func (c *billingCase) seats(t *testing.T) map[string]string {
	scale := big.NewInt(1)
	var weights []*big.Rat
	for i, n := range c.Event.UnitEvents {
		w := rat(c.Event.Prorated[i])
		w.Quo(w, new(big.Rat).SetInt64(n))
		weights = append(weights, w)
		both := new(big.Int).GCD(nil, nil, scale, w.Denom())
		scale.Mul(scale, new(big.Int).Div(w.Denom(), both))
	}
	u := periodic("events", c.tiers("graduated"))
	u["weight_scale"] = scale.String()
	w := write(u)
	w.sheet["rounding"] = node{"mode": "half-up", "places": 2}
	for i, n := range c.Event.UnitEvents {
		w.add(map[string]string{"start": at(caseDay, 0), "quantity": fmt.Sprint(n), "weight": weights[i].String()}) // 1/1 is the whole period, 1 one part of it
	}
	list := w.rate(t)
	return map[string]string{"amount": list[len(list)-1].Payable}
}

// yearly is a price that 28, 29, 30 and 31 divide: parts of a month are whole amounts.
const yearly = 28 * 29 * 15 * 31

var cyclePart = regexp.MustCompile(`(\d+)(?:/(\d+))?`)

// sum is what cycles such as "14/31 + 1" come to.
func (c *billingCase) sum(cycles string) string {
	sum := int64(0)
	for _, m := range cyclePart.FindAllStringSubmatch(cycles, -1) {
		n := number(m[1]) * yearly
		if m[2] != "" {
			n /= number(m[2])
		}
		sum += n
	}
	return fmt.Sprint(sum)
}

// cycles are the fees from the start to the target day, less what a cancellation gives back.
func (c *billingCase) cycles(t *testing.T) map[string]string {
	w := write(node{"name": "u", "unit": "events", "rates": []node{{"price": "0"}}})
	w.sheet["recurring"] = []node{{"name": "fee", "price": fmt.Sprint(yearly), "every": "month", "anchor": "calendar", "day": c.Plan.BillCycleDay, "proration": "actual-days", "cancel": "unused"}}
	w.add(map[string]string{"start": at(c.Event.Start, 0), "event": eventActivate})
	if given(c.Event.End) { // what was charged beyond it is given back
		w.add(map[string]string{"start": at(c.Event.End, 0), "event": eventCancel})
	} else {
		w.add(map[string]string{"start": at(c.Event.Target, 0), "event": eventRenew})
	}
	var sum money.Amount
	for _, r := range w.rate(t) {
		sum += r.Cost
	}
	return map[string]string{"cycles": sum.String()}
}

var timeParts = regexp.MustCompile(`([+-]?)(\d+)([smhdwy])`)

// offset reads "+1d-1s", "30d" or "t0" as seconds.
func offset(text string) int64 {
	sum := int64(0)
	for _, m := range timeParts.FindAllStringSubmatch(text, -1) {
		n := number(m[2]) * map[string]int64{"s": 1, "m": 60, "h": 3600, "d": 86400, "w": 7 * 86400, "y": 365 * 86400}[m[3]]
		if m[1] == "-" {
			n = -n
		}
		sum += n
	}
	return sum
}

// grants are allowances; a reset keeps of them what their rollover says.
func (c *billingCase) grants(t *testing.T) map[string]string {
	w := write(node{"name": "u", "unit": "units", "rates": []node{{"price": "1"}}})
	t0 := c.Event.T0
	var list []node
	for _, g := range c.Plan.Grants {
		a := node{"name": g.ID, "unit": "units", "amount": g.Amount, "priority": g.Priority - 100}
		row := []string{"", g.ID, c.Event.StartBalances[g.ID], "", "", ""}
		if from := offset(g.Effective); from > c.begins() { // not yet there
			row[2], row[3] = g.Amount, at(t0, from)
		}
		if given(g.Expires) {
			row[4] = at(t0, offset(g.Effective)+offset(g.Expires))
		}
		if end := g.Deleted + g.Voided; end != "" {
			row[4] = at(t0, offset(end))
		}
		switch {
		case g.Recurs == "weekly":
			a["every"], a["carry_overage"], row[5] = "week", true, at(t0, offset(g.Anchor))
		case len(c.Plan.Resets) > 0:
			a["every"], a["rollover"] = "year", node{"max": max(g.Max, "0"), "min": max(g.Min, "0")}
			a["carry_overage"] = c.Plan.Preserve
		case row[3] != "": // what is used before is taken from it
			a["every"], a["carry_overage"] = "year", true
		}
		for k := range min(max(g.Count, 1), tariff.MaxComponents-len(list)) { // an offering has no more
			if a, row = maps.Clone(a), slices.Clone(row); g.Count > 1 {
				row[1] = fmt.Sprintf("%s%02d", g.ID, k)
				a["name"] = row[1]
			}
			list, w.balances = append(list, a), append(w.balances, row)
		}
	}
	if len(list) > 0 {
		w.sheet["allowances"] = list
	}
	if c.begins() < 0 {
		w.add(map[string]string{"start": at(t0, -1), "event": eventBalances})
	}
	for _, reset := range c.Plan.Resets {
		w.add(map[string]string{"start": at(t0, offset(reset)), "event": eventReset})
	}
	for _, u := range c.Event.Usage {
		if offset(u.At) >= c.begins() {
			w.add(map[string]string{"start": at(t0, offset(u.At)), "quantity": u.Units})
		}
	}
	slices.SortStableFunc(w.usage, func(a, b []string) int { return strings.Compare(a[0], b[0]) })
	w.add(map[string]string{"start": at(t0, offset(c.Event.Until)-1), "event": eventBalances})
	return c.left(w.rate(t))
}

var runStart = regexp.MustCompile(`run starts at (\S+)`)

// begins is when the run begins, by t0: usage before it is in the balances.
func (c *billingCase) begins() int64 {
	if m := runStart.FindStringSubmatch(c.Note); m != nil {
		return offset(m[1])
	}
	return 0
}

// left is what the balances have in the end, and what was used beyond them.
func (c *billingCase) left(list []Rated) map[string]string {
	got := map[string]string{"usage_since_reset": "0"}
	for i := range list {
		r := &list[i]
		if len(c.Plan.Resets) > 0 && r.Event == "" && r.Start >= at(c.Event.T0, offset(c.Plan.Resets[0])) {
			got["usage_since_reset"] = r.Quantity
		}
		var others []string
		over := new(big.Rat)
		for _, b := range r.Balances {
			got[b.Balance] = b.Left
			if b.Owed != "" { // by a grant to come, or on account
				over.Add(over, rat(b.Owed))
			}
			if strings.HasPrefix(b.Balance, "others") && !slices.Contains(others, b.Left) {
				others = append(others, b.Left)
			}
		}
		got["others_each"], got["overage"] = strings.Join(others, " "), over.FloatString(6)
		if r.Event == eventBalances && got["overage_at_grant_start"] == "" {
			got["overage_at_grant_start"] = got["overage"]
		}
	}
	return got
}
