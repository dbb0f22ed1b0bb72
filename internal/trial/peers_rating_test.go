package trial

import (
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"meridian/internal/format/sheet"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

type slotText struct {
	From       string `yaml:"from"`
	ConnectFee string `yaml:"connect_fee"`
	Rate       string `yaml:"rate"`
	Per        string `yaml:"per"`
	Increment  string `yaml:"increment"`
}

type windowText struct {
	Days     string     `yaml:"days"`
	Start    string     `yaml:"start"`
	Weight   int        `yaml:"weight"`
	Month    int        `yaml:"month"`
	MonthDay int        `yaml:"month_day"`
	Slots    []slotText `yaml:"slots"`
	Use      string     `yaml:"use"`
	MaxCost  string     `yaml:"max_cost"`
	Strategy string     `yaml:"max_cost_strategy"`
}

type tariffText struct {
	Rounding *struct {
		Method   string `yaml:"method"`
		Decimals int    `yaml:"decimals"`
	} `yaml:"rounding"`
	Prefixes []string     `yaml:"prefixes"`
	Windows  []windowText `yaml:"windows"`
	Slots    []slotText   `yaml:"slots"`
	MaxCost  string       `yaml:"max_cost"`
	Strategy string       `yaml:"max_cost_strategy"`
}

type balanceText struct {
	ID       string   `yaml:"id"`
	Type     string   `yaml:"type"`
	Value    string   `yaml:"value"`
	Seconds  string   `yaml:"value_seconds"`
	Weight   int      `yaml:"weight"`
	Prefixes []string `yaml:"prefixes"`
	RatedBy  string   `yaml:"rated_by"`
	Factor   string   `yaml:"factor"`
	PerSec   string   `yaml:"factor_per_second"`
	Blocker  bool     `yaml:"blocker"`
	Active   string   `yaml:"active"`
	pool     string
}

type ratingCase struct {
	ID     string `yaml:"id"`
	Kind   string `yaml:"kind"`
	Tariff any    `yaml:"tariff"`
	Event  struct {
		Type        string  `yaml:"type"`
		Destination string  `yaml:"destination"`
		Start       string  `yaml:"start"`
		End         string  `yaml:"end"`
		Seconds     any     `yaml:"seconds"`
		Units       string  `yaml:"units"`
		Segment     int     `yaml:"segment_index"`
		Whole       bool    `yaml:"force_duration"`
		Repeat      int     `yaml:"repeat"`
		CountUnits  []int64 `yaml:"count_units"`
	} `yaml:"event"`
	Account *struct {
		AllowNegative bool          `yaml:"allow_negative"`
		Balances      []balanceText `yaml:"balances"`
		Group         *struct {
			Strategy string `yaml:"strategy"`
		} `yaml:"shared_group"`
		Members  map[string][]balanceText `yaml:"members"`
		Counter  map[string]int64         `yaml:"counter"`
		Triggers []struct {
			When    string   `yaml:"when"`
			Actions []string `yaml:"actions"`
		} `yaml:"triggers"`
	} `yaml:"account"`
	Expected map[string]any `yaml:"expected"`
}

type ratingFile struct {
	Tariffs map[string]tariffText `yaml:"tariffs"`
	Cases   []ratingCase          `yaml:"cases"`
}

// roundedOnce are the cases in which the peer rounds each increment and Meridian the total
// once: what is asked, and Meridian's value. docs/development/design/rating.md has the reasons.
func roundedOnce() map[string]string {
	return map[string]string{
		"R014 cost": "0.3", "R015 cost": "0.3", "R016 cost": "0.3", "R054 g": "99.5", "R077 cost": "0.6417", "R086 cost": "0.325",
		"R089 cost": "1.375", "R091 cost": "0.55", "R092 cost": "0.35",
		"R099 allowed_seconds": "300", "R099 cost": "1", "R099 m": "0", "R102 cost": "0.266666", "R102 m": "1.733334",
	}
}

// Each case of CGRateS comes to what it should through a sheet, and so do others of their
// families (X), which plain loops over exact fractions worked out.
func TestRatingCases(t *testing.T) {
	t.Parallel()
	var f, more ratingFile
	load(t, "rating.yaml", &f)
	load(t, "rating_more.yaml", &more)
	f.Cases = append(f.Cases, more.Cases...)
	met, ours := map[string]bool{}, roundedOnce()
	for i := range f.Cases {
		c := &f.Cases[i]
		t.Run(c.ID, func(t *testing.T) {
			tr := &ratingTranslator{file: &f, c: c, text: f.tariffOf(c.Tariff), unit: c.unit()}
			tr.write()
			want := flatten(c.Expected)
			if text, ok := want["error"]; ok { // a fee is told by its piece
				want["error"] = strings.TrimSuffix(text, " (connect fee)")
			}
			expect(t, c.ID, want, tr.found(tr.rate(t)), ours, met)
		})
	}
	for key := range ours {
		if !met[key] {
			t.Errorf("%s no longer differs from the peer: take it off the list", key)
		}
	}
	if len(f.Cases) < 140 {
		t.Errorf("only %d cases were found", len(f.Cases))
	}
}

func (f *ratingFile) tariffOf(v any) tariffText {
	if name, ok := v.(string); ok {
		return f.Tariffs[name]
	}
	text := tariffText{}
	if v == nil {
		return text
	}
	b, err := yaml.Marshal(v)
	if err == nil {
		err = yaml.Unmarshal(b, &text)
	}
	if err != nil {
		panic(err)
	}
	return text
}

// unit is what an event counts.
func (c *ratingCase) unit() tariff.Unit {
	if c.Event.End != "" || c.Event.Seconds != nil {
		return tariff.Seconds
	}
	return tariff.Events
}

type ratingTranslator struct {
	*written
	file    *ratingFile
	c       *ratingCase
	text    tariffText
	unit    tariff.Unit
	zones   []string // every prefix that the case speaks of is a zone
	windows []node
}

func (tr *ratingTranslator) write() {
	c := tr.c
	list := tr.accounts()
	tr.collect(tr.text.Prefixes)
	for _, b := range list {
		tr.collect(b.Prefixes)
		tr.collect(tr.file.Tariffs[b.RatedBy].Prefixes)
	}
	tr.written = write(tr.usage("usage", tr.text))
	if r := tr.rounding(); r != nil {
		tr.sheet["rounding"] = r
	}
	tr.allowances(list)
	if len(tr.windows) > 0 {
		tr.sheet["windows"] = tr.windows
	}
	if c.Kind == "trigger" {
		tr.trigger()
		return
	}
	tr.events()
	tr.add(map[string]string{"start": at(tr.start(), 0), "event": eventBalances})
}

func (tr *ratingTranslator) start() string {
	if tr.c.Event.Start == "" {
		return "2026-03-02"
	}
	return tr.c.Event.Start
}

func (tr *ratingTranslator) collect(prefixes []string) {
	for _, p := range prefixes {
		if p != "*any" && !slices.Contains(tr.zones, p) {
			tr.zones = append(tr.zones, p)
		}
	}
}

// under are the zones whose numbers all begin with one of the prefixes.
func (tr *ratingTranslator) under(prefixes []string) (out []string) {
	for _, z := range tr.zones {
		if slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(z, p) }) {
			out = append(out, z)
		}
	}
	return out
}

func (tr *ratingTranslator) rounding() node {
	text := tr.text.Rounding
	for _, w := range tr.text.Windows {
		if text == nil {
			text = tr.file.Tariffs[w.Use].Rounding
		}
	}
	if text == nil {
		return nil
	}
	return node{"mode": map[string]string{"up": "up", "down": "down", "middle": "half-up"}[text.Method], "places": text.Decimals}
}

// count is a number of the unit, as a sheet has it.
func (tr *ratingTranslator) count(text string) string {
	if tr.unit == tariff.Seconds {
		return fmt.Sprint(number(text)) + "s"
	}
	return fmt.Sprint(number(text))
}

// usage is a component that prices by the tariff.
func (tr *ratingTranslator) usage(name string, text tariffText) node {
	u := node{"name": name, "unit": string(tr.unit), "partial": true}
	var destinations, rates []node
	for _, z := range tr.zones {
		destinations = append(destinations, node{"zone": z, "prefixes": []string{z}})
	}
	if len(destinations) > 0 {
		u["destinations"] = destinations
	}
	zones := tr.under(text.Prefixes)
	if len(text.Prefixes) == 0 || slices.Contains(text.Prefixes, "*any") {
		zones = append(slices.Clone(tr.zones), "")
	}
	windows := text.Windows
	if len(windows) == 0 {
		windows = []windowText{{Slots: text.Slots, MaxCost: text.MaxCost, Strategy: text.Strategy}}
	}
	for _, w := range windows {
		window := ""
		if len(text.Windows) > 0 {
			window = tr.window(&w)
		}
		slots := w.Slots
		if w.Use != "" {
			slots = tr.file.Tariffs[w.Use].Slots
		}
		for _, z := range zones {
			r := tr.priced(slots, w.MaxCost, w.Strategy)
			if z != "" {
				r["zone"] = z
			}
			if window != "" {
				r["window"] = window
			}
			rates = append(rates, r)
		}
	}
	u["rates"] = rates
	return u
}

func (tr *ratingTranslator) window(w *windowText) string {
	out := node{"name": fmt.Sprintf("w%d", len(tr.windows)), "weight": w.Weight}
	if given(w.Days) && w.Days != "any" {
		out["days"] = strings.Split(w.Days, ",")
	}
	if w.Start != "" {
		out["from"] = w.Start
	}
	if w.Month > 0 {
		out["name"], out["months"], out["month_days"] = fmt.Sprintf("month %d day %d", w.Month, w.MonthDay), []int{w.Month}, []int{w.MonthDay}
	}
	tr.windows = append(tr.windows, out)
	return out["name"].(string)
}

func (tr *ratingTranslator) priced(slots []slotText, maxCost, strategy string) node {
	if len(slots) == 0 { // what it would cost is not asked
		return node{"price": "0"}
	}
	r := node{}
	if given(slots[0].ConnectFee) {
		r["fee"] = slots[0].ConnectFee
	}
	if given(maxCost) {
		r["max_cost"], r["after_max"] = maxCost, map[string]string{"free": "free after", "disconnect": "disconnect"}[strategy]
	}
	price := func(s *slotText) string { return s.Rate + " per " + tr.count(s.Per) }
	if len(slots) == 1 {
		r["price"], r["next"] = price(&slots[0]), tr.count(slots[0].Increment)
		return r
	}
	var tiers []node
	for i := range slots {
		tier := node{"price": price(&slots[i]), "step": tr.count(slots[i].Increment)}
		if i+1 < len(slots) {
			tier["up_to"] = tr.count(slots[i+1].From)
		}
		tiers = append(tiers, tier)
	}
	r["mode"], r["tiers"] = "graduated", tiers
	return r
}

// accounts lists the balances, of a group by its strategy, by the names that the
// expectations use.
func (tr *ratingTranslator) accounts() []balanceText {
	a := tr.c.Account
	if a == nil {
		return nil
	}
	out := slices.Clone(a.Balances)
	for _, name := range []string{"a", "b"} { // a uses
		for _, b := range a.Members[name] {
			b.ID, b.pool = name+"."+b.ID, "group"
			out = append(out, b)
		}
	}
	if a.Group == nil {
		return out
	}
	if a.Group.Strategy == "lowest" {
		slices.SortStableFunc(out, func(x, y balanceText) int { return int(tr.value(&x).Cmp(tr.value(&y))) })
	}
	for i := range out {
		out[i].Weight = 900 - i
	}
	return out
}

func (tr *ratingTranslator) value(b *balanceText) *big.Rat {
	x, _ := new(big.Rat).SetString(b.Value)
	return x
}

var stepsOf = regexp.MustCompile(`^free in steps of (\d+s)$`)

// allowances writes the balances in the peer's order: what counts units before money, and by
// weight. Without one that may owe there is no other money.
func (tr *ratingTranslator) allowances(list []balanceText) {
	var out []node
	limited := tr.c.Account != nil && !tr.c.Account.AllowNegative
	for i := range list {
		b := &list[i]
		a := node{"name": b.ID, "unit": string(tr.unit), "priority": -500 - b.Weight/2, "filter": node{"usage": []string{"usage"}}}
		value := b.Value
		switch {
		case b.Type == "monetary":
			a["unit"], a["priority"] = "money", -b.Weight/2
		case b.Type == "generic":
			a["unit"], a["factor"] = "units", "1"
			if b.PerSec != "" {
				a["factor"] = b.PerSec
			}
		case b.Type != tr.c.Event.Type && tr.c.Event.Type != "":
			continue // pays for another service
		case b.Seconds != "":
			a["unit"], value = "seconds", b.Seconds+"s"
		}
		if b.Factor != "" {
			a["factor"] = b.Factor
		}
		if b.Blocker {
			a["blocking"] = true
		}
		if b.pool != "" {
			a["shared"] = node{"pool": b.pool}
		}
		filter := a["filter"].(node)
		if len(b.Prefixes) > 0 {
			zones := tr.under(b.Prefixes)
			if len(zones) == 0 {
				continue
			}
			filter["zones"] = zones
		}
		if from, to, ok := strings.Cut(b.Active, "-"); ok {
			if to == "23:59:59" {
				to = "24:00"
			}
			tr.windows = append(tr.windows, node{"name": b.ID, "from": from, "to": strings.Replace(to, "11:59:59", "12:00:00", 1)})
			filter["windows"] = []string{b.ID}
		}
		if m := stepsOf.FindStringSubmatch(b.RatedBy); m != nil {
			a["step"] = m[1]
		} else if b.RatedBy != "" {
			a["rated_by"] = b.RatedBy
			tr.sheet["usage"] = append(tr.sheet["usage"].([]node), tr.usage(b.RatedBy, tr.file.Tariffs[b.RatedBy]))
		}
		a["amount"] = map[string]string{"seconds": "1s"}[a["unit"].(string)]
		if a["amount"] == "" {
			a["amount"] = "1"
		}
		out = append(out, a)
		tr.balances = append(tr.balances, []string{"", b.ID, value, "", "", ""})
	}
	if len(out) > 0 {
		tr.sheet["allowances"] = out
	}
	if limited {
		tr.balances = append(tr.balances, []string{"", "money", "0", "", "", ""})
	}
}

func (tr *ratingTranslator) events() {
	e := &tr.c.Event
	line := map[string]string{"start": at(tr.start(), 0), "destination": e.Destination}
	switch {
	case tr.c.Kind == "max_session":
		line["event"] = eventAuthorize
	case e.Whole:
		line["event"] = eventDebit
	case tr.c.Account != nil && !tr.c.Account.AllowNegative:
		line["event"] = eventDebitMax
	}
	if e.Segment > 0 { // the second before is the segment before
		line["session"] = "s"
		tr.add(map[string]string{"start": at(tr.start(), -1), "quantity": "1s", "destination": e.Destination, "session": "s"})
	}
	var list []string
	switch s := e.Seconds.(type) {
	case []any:
		for _, n := range s {
			list = append(list, fmt.Sprint(n)+"s")
		}
	case nil:
		if list = []string{e.Units}; e.End != "" {
			line["end"] = at(e.End, 0)
		}
	default:
		list = []string{fmt.Sprint(s) + "s"}
	}
	for range max(e.Repeat, 1) - 1 {
		list = append(list, list[0])
	}
	for _, n := range list {
		line["quantity"] = n
		tr.add(line)
	}
}

// trigger watches a count that is begun anew, as the trigger is, with the next month.
func (tr *ratingTranslator) trigger() {
	tr.sheet["usage"] = []node{{"name": "usage", "unit": "events", "counted": "period", "rates": []node{{"price": "0"}}}}
	x := tr.c.Account.Triggers[0]
	var actions []node
	for _, text := range x.Actions {
		f := strings.Fields(text)
		if f[0] == "reset_account" {
			actions = append(actions, node{"do": "reset"})
			continue
		}
		actions = append(actions, node{"do": "credit", "balance": map[string]string{"monetary": "m", "voice": "v"}[f[1]], "amount": f[2]})
	}
	tr.sheet["thresholds"] = []node{{"name": "trigger", "on": "usage", "metric": "used", "value": x.When[strings.LastIndex(x.When, " ")+1:], "recurring": true, "actions": actions}}
	use := func(day string, n int64) {
		tr.add(map[string]string{"start": at(day, 0), "quantity": fmt.Sprint(n)})
		tr.add(map[string]string{"start": at(day, 0), "event": eventBalances})
	}
	tr.add(map[string]string{"start": at("2026-03-02", 0), "quantity": fmt.Sprint(tr.c.Account.Counter["monetary"])}) // before
	for _, n := range tr.c.Event.CountUnits {
		use("2026-03-02", n)
	}
	use("2026-04-02", 10)
}

// found is what a case may ask, as the results tell it.
func (tr *ratingTranslator) found(list []Rated) map[string]string {
	got := map[string]string{"error": "none", "connect_fee": "0"}
	stage := []string{"after_first.", "after_second.", "after_reset_and_10."}
	var cost, fees money.Amount
	var paid, wanted, increments int64
	for i := range list {
		r := &list[i]
		if r.Event == eventBalances {
			prefix := ""
			if tr.c.Kind == "trigger" {
				prefix, stage = stage[0], stage[1:]
			}
			total := new(big.Rat)
			for _, b := range r.Balances {
				left := b.Left
				if b.Unit == tariff.Seconds {
					left = fmt.Sprint(b.Counts)
				}
				got[prefix+b.Balance] = left
				if _, told := got[b.Balance]; !told {
					got[b.Balance] = left
				}
				if b.Owed != "" {
					got["default"] = "-" + b.Owed
				}
				if x, ok := new(big.Rat).SetString(b.Left); ok && b.Unit == tariff.Money {
					total.Add(total, x)
				}
			}
			got["monetary_total"] = total.FloatString(6)
			continue
		}
		got["matched_prefix"], got["window"], got["cost_each"], got["spans"] = r.Zone, r.Window, r.CostText, fmt.Sprint(len(r.Pieces))
		cost += r.Cost
		for _, p := range r.Pieces {
			if p.Kind == "fee" {
				fee, _ := sheet.ParseQuantity(p.Amount, tariff.Money)
				fees += money.Amount(fee)
			}
			if len(tr.text.Slots) == 1 {
				increments += p.Counts / number(tr.text.Slots[0].Increment)
			}
		}
		if r.Refused != "" {
			got["error"] = r.Refused
		}
		n, _ := sheet.ParseQuantity(r.Quantity, r.Unit)
		wanted += n
		n, _ = sheet.ParseQuantity(r.Paid, r.Unit)
		paid += n
		if r.Event == eventDebitMax && paid < wanted {
			got["error"] = "insufficient credit"
		}
		if tr.c.Kind == "rate" && tr.c.Event.Segment == 0 {
			got["cost"] = r.Payable
		}
	}
	if got["cost"] == "" {
		got["cost"] = cost.String()
		if tr.c.Event.Segment > 0 {
			got["cost"] = got["cost_each"]
		}
	}
	got["connect_fee"], got["increments"] = fees.String(), fmt.Sprint(increments)
	for _, name := range []string{"charged_seconds", "debited_seconds", "allowed_seconds"} {
		got[name] = fmt.Sprint(paid)
	}
	return got
}
