package sheet

import (
	"slices"
	"strings"
)

// elsewhere are the words by which other systems, and people, call the language's fields.
func elsewhere() map[string][]string {
	return map[string][]string{
		"zone":          {"timezone", "time_zone", "tz"},
		"valid_from":    {"effective_from", "effective", "start_date", "from"},
		"valid_until":   {"effective_until", "valid_to", "end_date", "until"},
		"from":          {"valid_from", "effective_from", "start", "start_date", "begin"},
		"until":         {"valid_until", "valid_to", "effective_until", "end", "end_date", "expires"},
		"to":            {"until", "end"},
		"one_time":      {"onetime", "one_off", "setup", "setup_fee", "activation"},
		"recurring":     {"subscription", "subscription_fee", "monthly_fee", "fees"},
		"usage":         {"charges", "metered", "tariffs"},
		"allowances":    {"bundles", "included", "grants", "balances", "quotas", "packages"},
		"promotions":    {"discounts", "coupons", "offers"},
		"every":         {"interval", "period", "recurs", "recurrence", "billing_period", "billing_cycle", "cycle"},
		"day":           {"billing_day", "bill_cycle_day", "anchor_day"},
		"due":           {"billing", "billed", "in_advance", "in_arrears", "pay_in_advance"},
		"proration":     {"prorate", "prorated", "pro_rata"},
		"cancel":        {"refund", "credit"},
		"price":         {"amount", "cost", "unit_price", "unit_amount", "rate"},
		"fee":           {"connection_fee", "connect_fee", "setup_fee", "fixed_amount", "flat"},
		"first":         {"first_increment", "minimum_duration", "initial_increment"},
		"next":          {"increment", "increments", "rate_increment", "billing_increment", "rounding", "step", "block", "package_size"},
		"max_cost":      {"maximum_cost", "max_price", "cap"},
		"after_max":     {"max_cost_strategy"},
		"up_to":         {"to", "to_value", "last_unit", "limit", "end"},
		"flat":          {"flat_fee", "flat_amount", "fixed_amount", "fee"},
		"step":          {"increment", "block", "block_size", "package_size", "next"},
		"free":          {"free_units", "free_events", "free_quantity"},
		"min_event":     {"minimum", "min", "min_price", "per_transaction_min_amount"},
		"max_event":     {"maximum", "max", "max_price", "per_transaction_max_amount"},
		"amount":        {"value", "quantity", "size", "included", "quota", "limit", "discount"},
		"valid_for":     {"expires", "expires_after", "expiry", "expiration", "validity", "duration"},
		"priority":      {"weight", "order"},
		"rollover":      {"carry_over", "roll_over"},
		"shared":        {"pool", "shared_group"},
		"blocking":      {"blocker"},
		"percent":       {"discount", "percentage", "percent_off", "off"},
		"applies":       {"on", "applies_to", "components"},
		"periods":       {"months", "duration", "for", "frequency_duration"},
		"budget":        {"limit", "max_total"},
		"down":          {"speed", "download", "bandwidth", "downstream"},
		"up":            {"speed", "upload", "bandwidth", "upstream"},
		"session_limit": {"sessions", "simultaneous_use", "max_sessions"},
		"on":            {"balance", "allowance", "usage", "watch"},
		"metric":        {"kind", "type"},
		"value":         {"threshold", "amount", "at"},
		"kind":          {"type"},
		"unit":          {"type", "measure"},
		"segments":      {"segment", "customers"},
	}
}

// unknown says of a field that the language does not have which one may be meant.
func (r *reader) unknown(t *table, e *entry, at string) {
	if r.faults.more { // nothing more is reported, and the offering already has errors
		r.wrong = append(r.wrong[:0], at)
		return
	}
	var meant []string
	key := strings.ToLower(strings.NewReplacer("-", "_", " ", "_").Replace(e.key))
	others, far := elsewhere(), 3
	for i := range t.fields {
		name := t.fields[i].name
		d := distance(key, name)
		switch {
		case d < far && d < len(key): // a slip of the pen
			meant, far = []string{name}, d
		case far == 3 && slices.Contains(others[name], key):
			meant = append(meant, name)
		}
	}
	remedy := "remove it"
	switch {
	case t.name == "offering" && (e.key == "version" || e.key == "tzdata"):
		remedy = "leave it out: publishing sets it"
	case t.name == "offering" && key == "country":
		remedy = "remove it: the country is that of the time zone, such as zone: Europe/Berlin"
	case t.name == "tier" && key == "from":
		remedy = "remove it: a tier begins where the one before ends, at its up_to"
	case t.name == "usage" && slices.Contains([]string{"price", "tiers", "fee", "mode"}, key):
		remedy = "prices belong in rates: write rates: [{" + key + ": …}]"
	case len(meant) > 0:
		remedy = "did you mean " + strings.Join(meant, " or ") + "?"
	case e.key != "" && strings.Trim(e.key[:1], "0123456789") == "":
		remedy = "a comma ends a value: write decimals with a point, such as 2.50"
	}
	r.wrong = append(r.wrong, at)
	what := "is not a field of " + strings.ReplaceAll(t.name, "_", " ")
	r.faults.add(e.line, e.col, at, e.value.shown(), what, remedy)
}

// distance is the number of letters to change, add or drop, for words of the
// language's length.
func distance(a, b string) int {
	if len(a) > 40 || len(b) > 40 {
		return 40
	}
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := 1; i <= len(a); i++ {
		diagonal := row[0]
		row[0] = i
		for j := 1; j <= len(b); j++ {
			cost := diagonal
			if a[i-1] != b[j-1] {
				cost++
			}
			diagonal = row[j]
			row[j] = min(cost, row[j]+1, row[j-1]+1)
		}
	}
	return row[len(b)]
}
