package moneytest

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
)

// A story has three plans, whose days cost 1.00, 2.00 and 3.00. Each 1.00 of a fee includes the same volume.
const (
	storyPlans     = 3
	megabyte       = 1_000_000
	includedPerDay = 10 * megabyte // in the cheapest plan
	packVolume     = 80 * megabyte
	dearMegabyte   = whole / 5
	cheapMegabyte  = whole / 10 // in the second tier
	dataCap        = 25 * whole
)

// storyFee is a way to charge for a plan. July and August have 31 days, so each way gives a day the same price.
type storyFee struct {
	name       string
	days       int // of a period
	terms      string
	volumeDays int // of the allowance's period; zero if the plan has none
	renews     string
}

func storyFees() []storyFee {
	const month = "every: month, anchor: calendar"
	const prorated = month + ", proration: actual-days"
	return []storyFee{
		{"refundable", 31, prorated + ", cancel: unused", 31, month},
		{"monthly", 31, prorated, 31, month},
		{"fifth", 31, prorated + ", day: 5, cancel: unused", 31, month},
		{"30days", 30, "every: 30 days", 30, "every: 30 days"},
		{"weekly", 7, "every: week", 7, "every: week"},
		{"yearly", 365, "every: year", 31, month},
		{"arrears", 31, prorated + ", due: arrears", 31, month},
		{"daily", 1, "every: day, anchor: calendar", 0, ""},
	}
}

// storyData is a way to charge for data.
type storyData struct {
	name      string
	usage     string // the component's terms; empty if data is free
	allowance string // the allowance's further terms; empty if there is none
}

func storyDataKinds() []storyData {
	const priced = "rates: [{price: 0.20 per MB}]"
	return []storyData{
		{"included", priced, "priority: 0"},
		{"blocking", priced, "blocking: true"},
		{"rollover", priced, "rollover: {max: 50MB, add: true}"},
		{"overage", priced, "carry_overage: true"},
		{"flat", "", ""},
		{"capped", "counted: period, max_period: 25.00, " + priced, ""},
		{"minimum", "counted: period, min_period: 15.50, " + priced, ""},
		{"tiered", "counted: period, rates: [{mode: graduated, tiers: [{up_to: 100MB, price: 0.20 per MB}, " +
			"{price: 0.10 per MB}]}]", ""},
	}
}

// storyExtra is a component that is sold as events. The extras bring the rest of the recipes into the stories.
type storyExtra struct {
	name, unit, usage string
	allowance, more   string
	ratedBy           string // a further component
}

func storyExtras() []storyExtra {
	const own = "every: month, anchor: calendar, filter: {usage: [extra]}"
	return []storyExtra{
		{name: "steps", unit: "events",
			usage: "rates: [{fee: 0.40, price: 0.20, first: 3, next: 2, max_cost: 1.50, after_max: free after}]"},
		{name: "zones", unit: "events",
			usage: `destinations: [{zone: de, prefixes: ["+49"]}], ` +
				"rates: [{zone: de, window: day, price: 0.30}, {zone: de, price: 0.10}, {price: 1.00}]",
			allowance: "unit: events, amount: 5, priority: -1, filter: {usage: [extra], zones: [de], windows: [day]}",
			more:      `windows: [{name: day, days: [mon-fri], from: "08:00", to: "19:00"}]`},
		{name: "packages", unit: "units", usage: "counted: period, free: {units: 4}, " +
			"rates: [{mode: graduated, tiers: [{up_to: 10, price: 1 per 5, step: 5, flat: 2}, {price: 0.10}]}]"},
		{name: "volume", unit: "units",
			usage: "counted: period, rates: [{mode: volume, tiers: [{up_to: 10, price: 0.50}, {price: 0.40, flat: 1}]}]"},
		{name: "percentage", unit: "money",
			usage: "counted: period, free: {events: 1}, min_event: 0.30, max_event: 2, rates: [{price: 10%, fee: 0.10}]",
			more:  "rounding: {mode: half-up, places: 2}"},
		{name: "seats", unit: "events", usage: "counted: period, weight_scale: 31, rates: [{price: 0.31}]"},
		{name: "credit", unit: "events", usage: "rates: [{price: 0.50}]",
			allowance: "unit: money, amount: 10, shared: {pool: family}, " + own},
		{name: "factor", unit: "events", usage: "rates: [{price: 0.50}]",
			allowance: "unit: units, amount: 10, factor: 1/2, step: 2, " + own,
			more: "thresholds: [{name: low, on: bonus, metric: left, value: 6, " +
				"actions: [{do: credit, balance: bonus, amount: 3}]}]"},
		{name: "cheaper", unit: "events", usage: "rates: [{price: 0.50}]",
			allowance: "unit: events, amount: 10, rated_by: cheaper, rollover: {min: 5, max: 10}, " + own,
			ratedBy:   "{name: cheaper, tax: STD, unit: events, rates: [{price: 0.10}]}"},
	}
}

// storyPlan is what differs between the plans of a story.
type storyPlan struct {
	fee        storyFee
	data       storyData
	packs, net bool
}

// planID names a plan. Its equal plan differs only in its name.
func (s *story) planID(plan int, equal bool) string {
	return fmt.Sprint(s.id, "-", plan+1, strings.Repeat("-equal", count(equal)))
}

// planOf returns the number of one of the story's plans.
func (s *story) planOf(id string) (plan int, equal bool) {
	for plan = range storyPlans {
		if rest, ok := strings.CutPrefix(id, s.planID(plan, false)); ok {
			return plan, rest != ""
		}
	}
	return s.sold, false
}

// price is the first list price of a period.
func (s *story) price(plan int) amount { return amount((plan+1)*s.plans[plan].fee.days) * whole }

// included is the volume of a whole period of the allowance.
func (s *story) included(plan int) int {
	p := s.plans[plan]
	return count(p.data.allowance != "") * (plan + 1) * p.fee.volumeDays * includedPerDay
}

// planFile is a version of a plan. A later one costs a tenth more, and no longer has the promotion.
func (s *story) planFile(plan int, equal, later bool) string {
	p, price := s.plans[plan], s.price(plan)
	if later {
		price += price / 10
	}
	var usage, allowances []string
	file := feePlan(s.planID(plan, equal), fmt.Sprintf("{name: fee, tax: STD, price: %s, %s}", price, p.fee.terms))
	if p.data.usage != "" {
		usage = append(usage, "{name: data, tax: STD, unit: bytes, "+p.data.usage+"}")
		file += "reservation: {quota: 1MB, ttl: 180s}\n"
	}
	if volume := s.included(plan); volume > 0 {
		allowances = append(allowances, fmt.Sprintf("{name: included, unit: bytes, amount: %dMB, %s, %s}",
			volume/megabyte, p.fee.renews, p.data.allowance))
	}
	if p.packs {
		usage = append(usage, "{name: pack, tax: STD, unit: events, rates: [{price: 5.00}]}")
		allowances = append(allowances, fmt.Sprintf(
			"{name: bought, unit: bytes, amount: %dMB, sold_by: pack, valid_for: 40 days}", packVolume/megabyte))
	}
	if x := s.extra; s.has("extra") {
		usage = append(usage, fmt.Sprintf("{name: extra, tax: STD, unit: %s, %s}", x.unit, x.usage))
		if x.ratedBy != "" {
			usage = append(usage, x.ratedBy)
		}
		if x.allowance != "" {
			allowances = append(allowances, "{name: bonus, "+x.allowance+"}")
		}
		if x.more != "" {
			file += x.more + "\n"
		}
	}
	file += yamlList("usage", usage) + yamlList("allowances", allowances)
	if s.has("promotion") && plan == s.sold && !later {
		file += fmt.Sprintf("promotions: [{id: intro, name: Intro, kind: discount, percent: 50%%, applies: [fee], "+
			"periods: %d}]\n", 2+count(p.fee.days <= 7))
	}
	if s.has("term") {
		file += "one_time: [{name: set-up, price: 9.00, tax: STD}]\nterm: {months: 12, exit_fee: 120.00}\n"
	}
	return file
}

func yamlList(key string, items []string) string {
	if len(items) == 0 {
		return ""
	}
	return key + ": [" + strings.Join(items, ", ") + "]\n"
}

// eachPlan calls a function for the plans that the story can reach.
func (s *story) eachPlan(do func(plan int, equal bool)) {
	for plan := range storyPlans {
		chosen := func(x storyStep) bool { return x.action.changesPlan && x.target == plan }
		if plan != s.sold && s.slip == nil && !slices.ContainsFunc(s.steps, chosen) {
			continue
		}
		if do(plan, false); s.does("move") {
			do(plan, true)
		}
	}
}

// catalog returns the story's plans, and an add-on of the one that is sold.
func (s *story) catalog() (files []string) {
	s.eachPlan(func(plan int, equal bool) { files = append(files, s.planFile(plan, equal, false)) })
	if s.does("add-on") {
		id := s.planID(s.sold, false)
		needs := []string{"requires: [" + id + "]", "requires_one_of: [" + id + "]"}[s.seed%2] // with one plan they mean the same
		if len(files) == 1 && s.seed%3 == 0 {                                                  // and so does its kind
			needs = "requires_service: internet"
		}
		files = append(files, feePlan(s.id+"-tv", planKinds()[0].fees(whole))+needs+"\n")
	}
	return files
}

// yamlFields adds the path of each field in a value, such as .usage.rates.price.
func yamlFields(found map[string]bool, path string, value any) {
	switch value := value.(type) {
	case map[string]any:
		for key, inner := range value {
			found[path+"."+key] = true
			yamlFields(found, path+"."+key, inner)
		}
	case []any:
		for _, inner := range value {
			yamlFields(found, path, inner)
		}
	}
}

// TestStoriesUseEveryFieldOfTheRecipes reads the manual. A recipe may show a field without those around it.
//
//meridian:everyday
func TestStoriesUseEveryFieldOfTheRecipes(t *testing.T) {
	page, err := os.ReadFile("../../../docs/reference/tariff-recipes.md")
	if err != nil {
		t.Fatal(err)
	}
	read := func(found map[string]bool, text string) {
		var value any
		if err := yaml.Unmarshal([]byte(text), &value); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		yamlFields(found, "", value)
	}
	wanted, used := map[string]bool{}, map[string]bool{}
	for _, m := range regexp.MustCompile("`([a-z_]+: [^`]+)`|```yaml\n([^`]+)").FindAllStringSubmatch(string(page), -1) {
		read(wanted, m[1]+m[2])
	}
	if !wanted[".allowances.rollover.max"] || !wanted[".reservation.quota"] {
		t.Fatalf("the page's recipes were not read: %v", wanted)
	}
	for seed := 1; seed <= storyBatch; seed++ {
		for _, file := range newStory(seed, nil, false).catalog() {
			read(used, file)
		}
	}
	for field := range wanted {
		var found bool
		for path := range used {
			found = found || strings.HasSuffix(path, field)
		}
		if !found {
			t.Errorf("a recipe has the field %s, and no story's plan has it: add it to storyExtras", field[1:])
		}
	}
}
