package reports

import (
	"context"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/internal/web"
)

// definition is one report. Lists of names are separated by spaces. Its SQL may use Service.parameters, as @name.
type definition struct {
	name, title, text string
	needs             []access.Permission // besides money:read, which a measure of money implies
	dimensions        string              // besides customer, currency and source
	by, sort          string              // defaults
	top               int                 // the default limit of a ranking
	central           bool                // its facts arise at the centre, so no region can add to them
	facts             []fact
	measures          []measure

	// per is "customer" if the measures see one row of sums for each customer. With "instant" they see the facts with
	// level, the running sum of their column delta in the order of their column instant.
	per string
	// byService says that the measures per customer tell customers apart only by the numbers of serviceFacts, and just add
	// up all others. The statement then counts alike customers together. See plan.weighs.
	byService bool
	// users is SQL for the accounts that the other facts tell apart. With it, a roll-up of services counts the rest together.
	users string
}

// fact is rows to be summed, under the alias x. columns are its dimensions and numbers; those that it lacks are empty or 0.
// Customer, branch, currency and region follow from x.account unless they are given, and month follows from day.
type fact struct {
	from, where string
	columns     columns
	books       bool // the rows are sums of the general ledger, and have no account
	services    bool // the rows are those of serviceFacts
	imported    bool // the rows are a branch's history, and x.region is the region of an account without a home
	running     bool // the rows are the fees that cover later days, which countedFees can stand for

	opened string     // of serviceFacts: whether a row was in force when its period began
	stored storedPart // which numbers of the monthly rows can stand for these
	daily  []string   // the daily roll-ups that together have these rows
	// derive adds to the rows of those roll-ups, or of countedFees, the columns that follow from theirs.
	derive func(fact) fact
	// positions is set if the rows are the accounts' positions, which can start from the sums of a closed month.
	positions *dayEnd
	// rolled returns the fact from the roll-up of services. rows is a subquery; see rolledServices.
	rolled func(rows func(crowdedSince string) string) fact
}

type columns map[string]string

// measure is an aggregate over the facts' numbers. Money is in micro-units, and a percentage in millionths of a per cent.
type measure struct {
	name, title string
	kind        kind
	sql         string
	ratio       bool // it is rounded, and has no customers of its own
	books       bool // it cannot be split by customer
	places      int  // of a percentage, if more than two
}

type kind string

const (
	textKind    kind = "text"
	countKind   kind = "count"
	moneyKind   kind = "money"
	percentKind kind = "percent"
	bytesKind   kind = "bytes"
	secondsKind kind = "seconds"
	speedKind   kind = "speed"
)

// sumOpening begins each sum of a measure, so that a weight can be put in.
const sumOpening = `sum((`

// total sums the facts' column of the same name.
func total(name, title string, k kind) measure { return sumOf(name, title, k, name) }

func sumOf(name, title string, k kind, value string) measure {
	return measure{name: name, title: title, kind: k, sql: sumOpening + value + `))`}
}

// customers counts, in a report per customer, those who meet a condition.
func customers(name, title, condition string) measure {
	return sumOf(name, title, countKind, oneIf(condition))
}

// ratio divides two sums. div truncates alike on both databases.
func ratio(name, title string, k kind, above, below string) measure {
	scale := "1"
	if k == percentKind {
		scale = "100000000"
	}
	return measure{
		name: name, title: title, kind: k, ratio: true, sql: `div(` + sumOpening + above + `))::DECIMAL * ` + scale +
			`, nullif(` + sumOpening + below + `))::DECIMAL, 0))`,
	}
}

func (m measure) ofBooks() measure {
	m.books = true
	return m
}

func only(condition, value string) string {
	return `CASE WHEN ` + condition + ` THEN ` + value + ` ELSE 0 END`
}

func oneIf(condition string) string { return only(condition, "1") }

// question is a group of the list of reports.
type question struct {
	title   string
	reports []definition
}

func questions() []question {
	return []question{
		{web.Mark("What do we earn?"), []definition{
			revenueReport(), listPriceReport(), ledgerReport(), arpuReport(), recurringReport(),
		}},
		{web.Mark("Are we paid?"), []definition{
			billedReport(), paymentsReport(), receivablesReport(), debtorsReport(), balancesReport(), deferredReport(),
			adjustmentsReport(),
		}},
		{web.Mark("Who comes, stays and leaves?"), []definition{
			baseReport(), activityReport(), cohortsReport(), terminationsReport(), planChangesReport(),
		}},
		{web.Mark("What do promotions and partners cost?"),
			[]definition{promotionsReport(), referralsReport(), partnersReport()}},
		{web.Mark("How is the network used?"), []definition{
			trafficReport(), topUsersReport(), qualityReport(), availabilityReport(), compensationReport(),
		}},
		{web.Mark("How good is our support?"), []definition{ticketsReport(), slaReport(), satisfactionReport()}},
	}
}

// among returns those of a user's reports that answer the question. That of adjustments is reached from the report
// from list price to cash.
func (q question) among(reports []ReportInfo) []ReportInfo {
	return slices.DeleteFunc(slices.Clone(reports), func(r ReportInfo) bool {
		return r.Name == adjustmentsName || !slices.ContainsFunc(q.reports, func(d definition) bool { return d.name == r.Name })
	})
}

func definitions() (all []definition) {
	for _, q := range questions() {
		all = append(all, q.reports...)
	}
	return all
}

func find(name string) (definition, bool) {
	for _, d := range definitions() {
		if d.name == name {
			return d, true
		}
	}
	return definition{}, false
}

// dimensionTitles has every dimension. A fact's other columns are numbers.
func dimensionTitles() map[string]string {
	return map[string]string{
		"region": web.Mark("Region"), "branch": web.Mark("Branch"), "offering": web.Mark("Plan"), "old_offering": web.Mark("Previous plan"),
		"service": web.Mark("Service"), "kind": web.Mark("Kind"), "channel": web.Mark("Channel"), "method": web.Mark("Method"), "nas": web.Mark("NAS"),
		"promotion": web.Mark("Promotion"), "partner": web.Mark("Partner"), "employee": web.Mark("Employee"), "cohort": web.Mark("Cohort"),
		"queue": web.Mark("Queue"), "category": web.Mark("Category"), "priority": web.Mark("Priority"), "reason": web.Mark("Reason"),
		"town": web.Mark("Town"), "approver": web.Mark("Approved by"),
		"day": web.Mark("Day"), "month": web.Mark("Month"), "customer": web.Mark("Customer"), "currency": web.Mark("Currency"), "source": web.Mark("Source"),
	}
}

func isTime(dimension string) bool {
	return dimension == "day" || dimension == "month" || dimension == "cohort"
}

func (d *definition) hasMoney() bool {
	return slices.ContainsFunc(d.measures, func(m measure) bool { return m.kind == moneyKind })
}

// apart lists the dimensions across which nothing is ever added.
func (d *definition) apart() (names []string) {
	if d.hasMoney() {
		names = append(names, "currency")
	}
	if slices.ContainsFunc(d.facts, func(f fact) bool { return f.columns["source"] != "" }) {
		names = append(names, "source")
	}
	return names
}

func (d *definition) allDimensions() []string {
	return slices.Concat(strings.Fields(d.dimensions), []string{"customer"}, d.apart())
}

// lacks returns a permission that the user needs and does not hold, or "".
func (d *definition) lacks(user access.Principal, byCustomer bool) access.Permission {
	needs := append([]access.Permission{access.ReportsRead}, d.needs...)
	if d.hasMoney() {
		needs = append(needs, access.MoneyRead)
	}
	if byCustomer {
		needs = append(needs, access.CustomersRead)
	}
	for _, p := range needs {
		if !user.Can(p) {
			return p
		}
	}
	return ""
}

// ReportInfo describes a report.
type ReportInfo struct {
	Name       string   `json:"name"`
	Title      string   `json:"title"`
	Definition string   `json:"definition"`
	Dimensions []string `doc:"What it can be grouped and filtered by." json:"dimensions"`
	By         []string `doc:"The default grouping." json:"by"`
	Measures   []string `json:"measures"`
}

func (s *Service) listReports(ctx context.Context, c *api.Call, _ struct{}) (api.List[ReportInfo], error) {
	out := api.List[ReportInfo]{Items: []ReportInfo{}}
	labels, err := store.Read(ctx, s.env.DB, "reports.labels", readLabels)
	if err != nil {
		return out, err
	}
	for _, d := range definitions() {
		if d.lacks(c.User, d.by == "customer") == "" {
			dimensions := append(d.allDimensions(), labels.of(&d)...)
			out.Items = append(out.Items,
				ReportInfo{d.name, d.title, d.text, dimensions, strings.Fields(d.by), measureNames(d.measures)})
		}
	}
	return out, nil
}

func measureNames(measures []measure) (names []string) {
	for _, m := range measures {
		names = append(names, m.name)
	}
	return names
}
