package bench

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"meridian/central/office/insight/reports"
	"meridian/cmd/meridian/local/plant"
	"meridian/internal/pure/journal"
)

// Kinds of requests. Each has a figure for its slowest one.
const (
	listProbe   = "list"
	searchProbe = "search"
	pageProbe   = "page"
	reportProbe = "report"

	wholeMonthsProbe  = "whole_months"
	runningMonthProbe = "running_month"
)

// probe is one thing that a user reads.
type probe struct{ kind, path string }

// operationDoc is what the benchmark needs of a route in the OpenAPI document.
type operationDoc struct {
	Parameters []parameterDoc
	Responses  map[string]struct{ Content map[string]struct{} }
}

type parameterDoc struct {
	Name, In string
	Required bool
	Schema   struct {
		Type any
		Enum []any
	}
}

// examples has the values by which the benchmark fills paths and filters. They are of one metered customer.
type examples struct {
	paths   map[string]string   // by the beginning of a route, up to its first parameter
	filters map[string][]string // by parameter, or by path, a space and parameter
	needed  map[string]string   // by path, a parameter that is required unless another one is given
}

// example is the first region's last metered customer who can have a history. A list that walks all rows to find them
// shows it.
func (g *growth) example() scaleCustomer {
	last := withoutNew(g.size, len(g.regions)) - 1
	return g.customer(last / meteredOneIn * meteredOneIn * len(g.regions))
}

func newExamples(ctx context.Context, p *plant.Plant, r *scaleCustomer) (*examples, error) {
	account := r.account
	s := &examples{
		paths: map[string]string{"/v1/customers/{id}": r.id, "/v1/accounts/{id}": account, "/v1/subscriptions/{id}": r.subscription,
			"/v1/cash/accounts/{account}": account, "/v1/offerings/{id}": postpaidOffering,
			"/v1/network/regions/{name}": plant.Region, "/v1/network/nas/{id}": p.NASID(1)},
		filters: map[string][]string{"customer": {r.id}, "account": {account}, "subscription": {r.subscription}, "login": {r.login},
			"region": {plant.Region}, "offering": {flatOffering, plant.OfferingFamily}, "currency": {plant.Currency},
			"nas":    {p.NASID(1)},
			"method": {"card", "cheque"}, "reference": {"none"}, "segment": {"none"}, "tag": {"none"},
			"owner": {account}, "/v1/books/journal account": {journal.CustomerPrepaid + account},
			"min_balance": {"1000"}, "max_balance": {"-90"}, "min_amount": {"1000"}, "max_amount": {"1"},
			"/v1/network/packets q": {r.login}},
		needed: map[string]string{"/v1/network/packets": "q"},
	}
	for route, list := range map[string]string{"/v1/invoices/{id}": "/v1/invoices?account=" + account, "/v1/billing/runs/{id}": "/v1/billing/runs"} {
		var found struct{ Items []struct{ ID string } }
		if err := p.Read(ctx, list, &found); err != nil {
			return nil, err
		} else if len(found.Items) == 0 {
			return nil, fmt.Errorf("%s lists nothing", list)
		}
		s.paths[route] = found.Items[0].ID
	}
	return s, nil
}

// fill returns a route's path, or "" if the installation has no object for it.
func (s *examples) fill(route string) string {
	if head, tail, found := strings.Cut(route, "}"); found {
		value := s.paths[head+"}"]
		if value == "" || strings.Contains(tail, "{") {
			return ""
		}
		return head[:strings.Index(head, "{")] + value + tail
	}
	return route
}

// values returns what to try for a parameter.
func (s *examples) values(path string, p *parameterDoc) (out []string) {
	for _, value := range p.Schema.Enum {
		out = append(out, fmt.Sprint(value))
	}
	switch {
	case p.Name == "format": // files are as long as the data
		return nil
	case p.Schema.Type == "boolean":
		return []string{"true"}
	case s.filters[path+" "+p.Name] != nil:
		return s.filters[path+" "+p.Name]
	case out == nil:
		return s.filters[p.Name]
	}
	return out
}

// variants returns a route with only its required parameters, and then with each value of each filter in turn.
// It returns nothing if a required value is unknown.
func (s *examples) variants(path string, op *operationDoc) []string {
	base := url.Values{}
	for _, p := range op.Parameters {
		if values := s.values(path, &p); p.In == "query" && (p.Required || p.Name == s.needed[path]) {
			if len(values) == 0 {
				return nil
			}
			base.Set(p.Name, values[0])
		}
	}
	with := func(query url.Values) string { return strings.TrimSuffix(path+"?"+query.Encode(), "?") }
	out := []string{with(base)}
	for _, p := range op.Parameters {
		for _, value := range s.values(path, &p) {
			if query := maps.Clone(base); p.In == "query" && value != "" && value != base.Get(p.Name) {
				query.Set(p.Name, value)
				out = append(out, with(query))
			}
		}
	}
	return out
}

// apiRequests takes the routes that return JSON from the API's description, and the reports from their list.
func (s *examples) apiRequests(ctx context.Context, p *plant.Plant) (out []probe, _ error) {
	var doc struct {
		Paths map[string]struct{ Get *operationDoc }
	}
	if err := p.Read(ctx, "/openapi.json", &doc); err != nil {
		return nil, err
	}
	for _, route := range slices.Sorted(maps.Keys(doc.Paths)) {
		op, path := doc.Paths[route].Get, s.fill(route)
		if op == nil || path == "" || !isRead(route, op) {
			continue
		}
		for _, variant := range s.variants(path, op) {
			out = append(out, probe{listProbe, variant})
		}
	}
	var list struct{ Items []reports.ReportInfo }
	if err := p.Read(ctx, "/v1/reports", &list); err != nil {
		return nil, err
	}
	for _, report := range list.Items {
		path := "/v1/reports/" + report.Name + "?period="
		out = append(out, probe{reportProbe, path + "last_30_days"}, probe{wholeMonthsProbe, path + "last_month"},
			probe{wholeMonthsProbe, path + "last_quarter"}, probe{runningMonthProbe, path + "this_month"})
	}
	return out, nil
}

// isRead leaves out files, previews of changes, and the routes that refuse a request without more to go on. The dashboard
// is timed apart.
func isRead(route string, op *operationDoc) bool {
	_, isJSON := op.Responses["200"].Content["application/json"]
	return isJSON && !strings.HasSuffix(route, "preview") &&
		!slices.Contains([]string{"/v1/dashboard", "/v1/billing/runs/{id}/accounts", "/v1/print-batch", "/v1/regions/late",
			"/v1/subscriptions/{id}/burst", "/v1/subscriptions/{id}/last-action", "/v1/traffic-classes/table"}, route)
}

// searchRequests has each kind of search, for one customer.
func searchRequests(r *scaleCustomer) (out []probe) {
	for _, kind := range searchKinds() {
		out = append(out, probe{searchProbe, fmt.Sprintf("/v1/customers?limit=%d&q=%s", searchLimit, url.QueryEscape(kind.query(&r.resident, r.account)))})
	}
	return out
}

var consoleLink = regexp.MustCompile(`href="(/console/[^"#?.]*)"`)

// pageRequests has the home page and a customer's page, and every page that they link to.
func (s *examples) pageRequests(ctx context.Context, c *clerk) (out []probe, _ error) {
	paths := []string{"/console/", "/console/customers/" + s.filters["customer"][0]}
	for _, start := range slices.Clone(paths) {
		page, err := c.open(ctx, http.MethodGet, start, "")
		if err != nil {
			return nil, err
		}
		for _, link := range consoleLink.FindAllStringSubmatch(page, -1) {
			paths = append(paths, link[1])
		}
	}
	slices.Sort(paths)
	for _, path := range slices.Compact(paths) {
		out = append(out, probe{pageProbe, path})
	}
	return out, nil
}
