//go:build upgrade

package acceptance

import (
	"flag"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"meridian/central/office/billing/collections"
	"meridian/central/office/testkit"
)

// fromMinor selects the differences that later releases have announced. No other difference is allowed.
var fromMinor = flag.Int("from-minor", 5, "N, if the build that -from names is the release 0.N.0 or follows it")

// firstRoutes stand in for the OpenAPI description, which the first release lacks.
var firstRoutes = strings.Fields(`/v1/accounts/{id} /v1/accounts/{id}/statement /v1/subscriptions/{id} /v1/audit
	/v1/offerings /v1/offerings/{id}/budgets /v1/nas /v1/partners /v1/regions /v1/reviews /v1/tables /v1/taxes
	/v1/catalog/status`)

// notCompared matches the routes that a snapshot leaves out.
var notCompared = regexp.MustCompile(strings.Join([]string{
	// Rendered on request.
	`/(pdf|html|sample|logo|file|workbook)$|\.xlsx$`,
	// Lists of what the program can do, which may grow.
	`^/v1/(permissions|reports|webhooks/event-types|catalog/template|radius/attribute-names)\b`,
	// The state of running nodes.
	`^/v1/network/|/live$`,
	// Files outside the database.
	`^/v1/backups$`,
	// They reveal personal data, which one user may do only 60 times an hour.
	`/(personal|export|contact)$|^/v1/sandbox/outbox/`,
	// The newest audit records. /v1/audit has the same ones, oldest first.
	`^/v1/audit/search$`,
	// Removed in 0.6.0.
	`^/v1/(operators|proposals)$`,
}, "|"))

// volatile matches the changed values that follow the clock, or change at every start. A lost field never matches.
var volatile = regexp.MustCompile(`^(` + strings.Join([]string{
	`\S+ \S*\.(heard_at|computed_at|measured_at|as_of)`,
	`/v1/clock \.now`,
	`/v1/promotions/\S+ \.prices\[\d+\]\.at`,
	`/v1/customers/\S+/offers \S+\.until`,
	`\S+/statement \.to`,
	`/v1/sales-orders/\S+/preview \.cost\.lines\[\d+\]\.(from|to)`,
	`/v1/dashboard/home \.(online_since|panels\.\w+\.renewing|regions\[\d+\]\.at)`,
	`/v1/dashboard \.items\[\d+\]\.renewing`,
	// An open termination bills its account at each attempt to continue.
	`/v1/accounts/hans/billing-profile \.billed_until`,
	// A region's leader, and how far its ledger and feed have come.
	`/v1/(regions|catalog/status) \.regions\[\d+\]\.(node|link\.\w+|signed\S*|seq|hash|feed_\w+)`,
	`/v1/regions/\w+/nodes \S+\.(certificate_ends|renewed_at)`,
	// Migrated customers, whose region is not running.
	`/v1/customers/c-\w+/overview \S+\.next_fee_at`,
}, "|") + `) (was|had) `)

// itemsRead is how many items of a list are also read one by one.
const itemsRead = 8

// snapshot holds decoded responses by path.
type snapshot map[string]any

// takeSnapshot reads every GET route that needs no query and at most one id. The ids come from the list above the
// route, such as /v1/invoices, and from ids, which is keyed by that list's path.
func takeSnapshot(t *testing.T, api *testkit.Client, ids map[string][]string) snapshot {
	t.Helper()
	s := snapshot{}
	for _, route := range routesOf(api) { // sorted, so a list comes before its items
		list, rest, hasID := strings.Cut(route, "/{")
		field, rest, _ := strings.Cut(rest, "}")
		switch {
		case notCompared.MatchString(route), strings.Contains(rest, "{"):
		case !hasID:
			s.read(t, api, route)
		default:
			for _, id := range slices.Concat(ids[list], idsIn(s[list], field)) {
				s.read(t, api, list+"/"+url.PathEscape(id)+rest)
			}
		}
	}
	return s
}

func routesOf(api *testkit.Client) (routes []string) {
	if api.Do(http.MethodGet, "/openapi.json", "", nil).Status == http.StatusNotFound {
		return firstRoutes
	}
	var description struct{ Paths map[string]map[string]any }
	api.Get("/openapi.json", &description)
	for _, path := range slices.Sorted(maps.Keys(description.Paths)) {
		if description.Paths[path]["get"] != nil && strings.HasPrefix(path, "/v1/") {
			routes = append(routes, path)
		}
	}
	return routes
}

// read stores every page of a path, unless the request does not suit the route.
func (s snapshot) read(t *testing.T, api *testkit.Client, path string) {
	t.Helper()
	for page := path; s[page] == nil; {
		got := getStored(api, page)
		if got.Status >= http.StatusInternalServerError {
			t.Fatalf("GET %s: status %d: %s", page, got.Status, got.Body)
		}
		if got.Status != http.StatusOK {
			return
		}
		s[page] = decodeExactly(got.Body)
		object, _ := s[page].(map[string]any)
		next, _ := object["next"].(string)
		if next == "" {
			return
		}
		page = path + "?after=" + url.QueryEscape(next)
	}
}

var hasMonthEnd = regexp.MustCompile(`^/v1/books/(branches|journal|summary|trial-balance)\b`)

// getStored leaves out the month-end entries if the earlier release has none. That release may refuse the parameter.
func getStored(api *testkit.Client, path string) testkit.Response {
	if route, query, _ := strings.Cut(path, "?"); *fromMinor < 4 && hasMonthEnd.MatchString(route) {
		if got := api.Do(http.MethodGet, route+"?without_month_end=true&"+query, "", nil); got.Status == http.StatusOK {
			return got
		}
	}
	return api.Do(http.MethodGet, path, "", nil)
}

// idsIn returns a field of some items, spread over a list's first page.
func idsIn(list any, field string) (ids []string) {
	object, _ := list.(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(object)) {
		items, _ := object[name].([]any)
		for i := 0; i < len(items); i += 1 + len(items)/itemsRead {
			if item, _ := items[i].(map[string]any); item[field] != nil {
				ids = append(ids, fmt.Sprint(item[field]))
			}
		}
	}
	return ids
}

// differences reads the snapshot's paths again, and lists what is lost or changed.
func (s snapshot) differences(api *testkit.Client) (found []string) {
	for _, path := range slices.Sorted(maps.Keys(s)) {
		got := getStored(api, path)
		if got.Status != http.StatusOK {
			found = append(found, fmt.Sprintf("%s has status %d: %s", path, got.Status, got.Body))
			continue
		}
		now := decodeExactly(got.Body)
		if route, _, _ := strings.Cut(path, "?"); route == "/v1/audit" {
			dropLaterRecords(s[path], now)
		}
		if path == "/v1/dashboard/home" {
			dropLaterSamples("online", s[path], now)
		}
		if strings.HasPrefix(path, "/v1/nas/") {
			dropLaterSamples("samples", s[path], now)
		}
		dropNewItems(path, s[path], now)
		now = refilled(api, path, s[path], now)
		changes := lostOrChanged(path+" ", s[path], now)
		found = append(found, slices.DeleteFunc(changes, volatile.MatchString)...)
	}
	return found
}

// dropLaterRecords cuts the audit log's last page to its earlier length, because every start may add records.
func dropLaterRecords(before, after any) {
	was, _ := before.(map[string]any)
	is, _ := after.(map[string]any)
	old, _ := was["audit"].([]any)
	if records, _ := is["audit"].([]any); len(records) > len(old) {
		is["audit"], is["next"] = records[:len(old)], was["next"]
	}
}

// dropLaterSamples cuts a series to its earlier length, because it grows as time passes.
func dropLaterSamples(field string, before, after any) {
	was, _ := before.(map[string]any)
	is, _ := after.(map[string]any)
	old, _ := was[field].([]any)
	if samples, _ := is[field].([]any); len(samples) > len(old) {
		is[field] = samples[:len(old)]
	}
}

// newItems has a part of the text of the items that later releases added to a list.
var newItems = map[string][]string{
	"/v1/books/accounts": {"income/bundles/", "/hotspot", "tax-accrued", "/deferred-revenue", "deferral/",
		"earlier-periods", "/other-entities"},
	"/v1/sales-processes": {"repair"},
	"/v1/radius/profiles": {"pppd", "pfsense"},
	"/v1/jobs": {"cards.poll", "balances.compare", "invoices.checkpoint", "mass.purge", "mass.results",
		"unpaid.backfill", "series.years",
		"warnings.price", "sales.prices"}, // a scheduled rise is announced at the upgrade
}

// frequentJobs are the kinds of job that run at an upgrade, or at least once an hour.
var frequentJobs = []string{"balances.compare", "cards.poll", collections.RunJob, "reports.schedule",
	"upgrade.steps", "unpaid.backfill", "branches.keep_logins"}

// dropNewItems removes those items if the earlier response had none, so that the others are still compared. It also
// removes the new runs of recurring jobs, because a centre starts and real time passes between the two responses.
func dropNewItems(path string, before, after any) {
	is, _ := after.(map[string]any)
	if jobs, ok := is["items"].([]any); ok && path == "/v1/jobs" {
		earlier := fmt.Sprint(before)
		is["items"] = slices.DeleteFunc(jobs, func(item any) bool {
			job, _ := item.(map[string]any)
			recurs := slices.Contains(frequentJobs, fmt.Sprint(job["kind"]))
			return recurs && !strings.Contains(earlier, fmt.Sprint(job["id"]))
		})
	}
	for _, text := range newItems[path] {
		if items, ok := is["items"].([]any); ok && !strings.Contains(fmt.Sprint(before), text) {
			is["items"] = slices.DeleteFunc(items, func(item any) bool { return strings.Contains(fmt.Sprint(item), text) })
		}
	}
}

// refilled reads a longer page if new items have pushed old ones off a full one.
func refilled(api *testkit.Client, path string, before, after any) any {
	was, _ := before.(map[string]any)
	is, _ := after.(map[string]any)
	old, _ := was["items"].([]any)
	left, _ := is["items"].([]any)
	if newItems[path] == nil || len(left) >= len(old) {
		return after
	}
	longer := decodeExactly(api.Do(http.MethodGet, fmt.Sprint(path, "?limit=", 2*len(old)-len(left)), "", nil).Body)
	dropNewItems(path, before, longer)
	return longer
}

// settledSnapshot returns a snapshot that the centre's background work no longer changes.
func settledSnapshot(t *testing.T, api *testkit.Client, ids map[string][]string) (s snapshot) {
	t.Helper()
	eventually(t, patience, func() error {
		s = takeSnapshot(t, api, ids)
		return listed(s.differences(api))
	})
	return s
}

// corrected matches the differences that the changelog announces up to 0.4.0.
var corrected = regexp.MustCompile(strings.Join([]string{
	`^/v1/roles\S* \S*\.description was "Creates and publishes offerings\.`,
	`^/v1/\S+ \S*\.permissions had \d+ items and has \d+$`,                           // regions:help
	`^/v1/dashboard \S+\.(definition was|revenue was|columns had 4 items and has 5)`, // revenue is without tax
	`^/v1/dashboard \S+\.columns had 6 items and has 7$`,                             // churn in the old system
	`^/v1/dashboard \S+\.columns had 7 items and has 8$`,                             // overdue
	`^/v1/invoices/\S+ \.lines\[\d+\]\.creditable `,                                  // a refunded fee cannot be credited again
	`^/v1/accounts/\S+/activity (\.shown)?\.(charges was|credits was|rows had) `,     // offline credit is no credit or charge
	`^/v1/accounts/\S+/payable \.amount was `,                                        // vouchers and goodwill are not paid out

	// An estimate no longer asks for a fee that a migrated customer has paid in the old system.
	`^/v1/customers/c-\w+/overview \.(accounts|services)\[0\]\.to_pay is lost$`,
	// The previous period counts those who left the old system.
	`^/v1/dashboard \S+\.previous_(churn|churn_rate|net_change|opening) was `,
}, "|"))

// correctedIn050 matches the differences that the changelog announces for 0.5.0.
var correctedIn050 = regexp.MustCompile(strings.Join([]string{
	`^/v1/accounts/rita/credit \.limit_needed was "10.00" and is "13.00"$`, // it covers the scheduled plan

	// A CoA to accel-ppp has the time that is left.
	`^/v1/radius/profiles \.items\[0\]\.coa\[0\] was "Session-Timeout = \{time\}" and is "Session-Timeout = \{time_left\}"$`,

	// The reports of services have new measures.
	`^/v1/dashboard \.items\[3\]\.result\.(definition was|columns had [67] items and has 9)`,
	`^/v1/dashboard/home \.panels\.(arpu|customers|recurring)\w*\.result\.(definition was|columns had) `,

	// A waiting order of a retirement becomes the operator's move.
	`^/v1/sales-orders\S* \S*\.version was "1" and is "2"$`,
}, "|"))

// correctedIn060 matches the differences that the changelog announces for 0.6.0.
var correctedIn060 = regexp.MustCompile(strings.Join([]string{
	`^/v1/assurance \.rules had (2[068]|34) items and has 38$`,
	`^/v1/taxes/report \.taxes had 0 items and has [12]$`,                        // it reads the invoices, which have the default tax
	`^/v1/notification-topics \.items\[0\]\.placeholders had 7 items and has 8$`, // {earlier}
	`^/v1/notification-topics \.items had \d+ items and has 36$`,                 // service.corrected and card.stopped
	`^/v1/books/accounts \.items\[\d+\]\.name was "Manual charges" and is "Manual charges and exit fees"$`,
	`^/v1/dashboard/home \.panels\.arpu\.result\.definition was `, // the running month has none

	// Junos names a service with its parameters.
	`^/v1/radius/profiles \.items\[\d+\]\.coa\[1\] was "if speed: ERX-Service-Deactivate = `,

	// A paused service brings no recurring revenue.
	`^/v1/dashboard/home \.panels\.recurring(_past)?\.result\.definition was `,
	`^/v1/dashboard/home \S+\.title was "Discounts at the end" and is "Discounts and pauses at the end"$`,

	// A rise of a price always sends its notice. The demo has just published one.
	`^/v1/offerings/prepaid-volume/launch \.notice\.state was "not_sent" and is "sent"$`,
}, "|"))

var recurringRevenue = regexp.MustCompile(`^/v1/dashboard/home \.panels\.recurring\.result\.items\[\d+\]\.` +
	`(?:opening|closing|discounts|new) was "(\d+)\.(\d\d)" and is "(\d+)\.(\d\d)"$`)

// longerMonth reports whether a difference is explained by fees by days, which count for 365/12 days a month and not 30.
func longerMonth(difference string) bool {
	found := recurringRevenue.FindStringSubmatch(difference)
	if found == nil {
		return false
	}
	was, _ := strconv.Atoi(found[1] + found[2])
	is, _ := strconv.Atoi(found[3] + found[4])
	return was < is && is <= was*365/360+1
}

var revenueFigure = regexp.MustCompile(`^/v1/dashboard\S* \S+\.(?:previous_revenue|revenue|imported|arpu) ` +
	`was "(\d+)\.(\d\d)" and is "(\d+)\.(\d\d)\d*"$`)

// withoutTax reports whether a difference is imported revenue that has lost the demo's tax of 19 %.
func withoutTax(difference string) bool {
	found := revenueFigure.FindStringSubmatch(difference)
	if found == nil {
		return false
	}
	was, _ := strconv.Atoi(found[1] + found[2])
	is, _ := strconv.Atoi(found[3] + found[4])
	net := was * 100 / 119
	return max(is-net, net-is) <= 1+net/10_000
}

// movedLeavers matches the figures that change because an imported end at midnight counts on the day before.
var movedLeavers = regexp.MustCompile(`^/v1/dashboard(/home \.panels\.(arpu|customers)\w*| \.items\[3\])\.result\S+\.` +
	`(previous_)?(opening|closing|net_change|churn|churn_rate|imported_churn|customers|arpu) was `)

// announced reports whether the changelog explains a difference from the earlier build.
func (s snapshot) announced(difference string) bool {
	if *fromMinor < 4 && corrected.MatchString(difference) {
		return true
	}
	if *fromMinor < 6 && correctedIn060.MatchString(difference) {
		return true
	}
	if *fromMinor < 5 {
		leavers := s["/v1/branches/lakeside"] != nil && movedLeavers.MatchString(difference)
		return leavers || correctedIn050.MatchString(difference) || longerMonth(difference) || withoutTax(difference)
	}
	return false
}

// requireKept requires the same responses from another build, apart from corrected results.
func (s snapshot) requireKept(t *testing.T, api *testkit.Client) {
	t.Helper()
	eventually(t, patience, func() error { // regions reconnect first
		return listed(slices.DeleteFunc(s.differences(api), s.announced))
	})
	t.Logf("%d responses are the same", len(s))
}

// requireCovers requires a response that matches each pattern, so that an empty snapshot cannot pass.
func (s snapshot) requireCovers(t *testing.T, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !slices.ContainsFunc(slices.Collect(maps.Keys(s)), regexp.MustCompile("^/v1/"+pattern+"$").MatchString) {
			t.Errorf("no response of /v1/%s was recorded", pattern)
		}
	}
}
