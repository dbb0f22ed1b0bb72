package reports

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/core/access"
)

// ReportQuery is what a user asks of a report. The fields from Region on are filters.
type ReportQuery struct {
	Period  string `doc:"Used without from and through. Default: this_month." enum:"this_month,last_month,yesterday,last_week,last_30_days,this_quarter,last_quarter,this_year,last_12_months" json:"period,omitempty" query:"period"`
	From    string `doc:"The first day, as YYYY-MM-DD." json:"from,omitempty" maxLength:"20" query:"from"`
	Through string `doc:"The last day. Default: the end of the first day's month." json:"through,omitempty" maxLength:"20" query:"through"`
	By      string `doc:"The dimensions to group by, separated by commas, or none." json:"by,omitempty" maxLength:"100" query:"by"`
	Compare string `doc:"Add the figures of the previous period." enum:"previous" json:"compare,omitempty" query:"compare"`
	Sort    string `doc:"A column; with a leading - for descending order." json:"sort,omitempty" maxLength:"40" query:"sort"`
	Nonzero string `doc:"Only the rows where this measure is not zero. Totals keep all rows." json:"nonzero,omitempty" maxLength:"40" query:"nonzero"`

	Region      string `json:"region,omitempty" maxLength:"300" query:"region"`
	Branch      string `json:"branch,omitempty" maxLength:"300" query:"branch"`
	Offering    string `json:"offering,omitempty" maxLength:"300" query:"offering"`
	OldOffering string `json:"old_offering,omitempty" maxLength:"300" query:"old_offering"`
	Service     string `json:"service,omitempty" maxLength:"300" query:"service"`
	Kind        string `json:"kind,omitempty" maxLength:"300" query:"kind"`
	Channel     string `json:"channel,omitempty" maxLength:"300" query:"channel"`
	Method      string `json:"method,omitempty" maxLength:"300" query:"method"`
	NAS         string `json:"nas,omitempty" maxLength:"300" query:"nas"`
	Promotion   string `json:"promotion,omitempty" maxLength:"300" query:"promotion"`
	Partner     string `json:"partner,omitempty" maxLength:"300" query:"partner"`
	Employee    string `json:"employee,omitempty" maxLength:"300" query:"employee"`
	Approver    string `json:"approver,omitempty" maxLength:"300" query:"approver"`
	Queue       string `json:"queue,omitempty" maxLength:"300" query:"queue"`
	Category    string `json:"category,omitempty" maxLength:"300" query:"category"`
	Priority    string `json:"priority,omitempty" maxLength:"300" query:"priority"`
	Reason      string `json:"reason,omitempty" maxLength:"300" query:"reason"`
	Cohort      string `json:"cohort,omitempty" maxLength:"300" query:"cohort"`
	Day         string `json:"day,omitempty" maxLength:"300" query:"day"`
	Month       string `json:"month,omitempty" maxLength:"300" query:"month"`
	Customer    string `json:"customer,omitempty" maxLength:"300" query:"customer"`
	Currency    string `json:"currency,omitempty" maxLength:"300" query:"currency"`
	Source      string `json:"source,omitempty" maxLength:"300" query:"source"`
	Town        string `json:"town,omitempty" maxLength:"300" query:"town"`
	Fields      string `doc:"Values of own fields, as a URL's query: floor=3&port=7." json:"fields,omitempty" maxLength:"4000" query:"fields"`
}

// emptyValue is the filter that selects the rows without a value.
const emptyValue = "-"

// noBranch names the accounts that came from no branch, as the analytics views do.
const noBranch = "(none)"

// values returns the fields that are set, by their names in the API.
func (q *ReportQuery) values() (out map[string]string) {
	_ = json.Unmarshal([]byte(jsonOf(q)), &out) // it has only strings
	return out
}

// jsonOf encodes strings and numbers, which cannot fail.
func jsonOf(v any) string {
	text, _ := json.Marshal(v)
	return string(text)
}

// plan is a query that has been checked against a report and a user.
type plan struct {
	definition
	user          access.Principal
	period        period
	keys          []string // the dimensions of a row
	filters       map[string][]string
	nonzero       string
	compare       bool
	rowsOnly      bool // nobody reads the totals
	limit, offset int
	scope         []string // the accounts of scoped facts; nil if there are no such facts

	// changed is set if the stored differences from the list price hold, for all but these accounts and those to review.
	changed []string

	countsFees bool // the roll-up of running fees is usable
	closing    bool // a close keeps the deferred revenue for ever, so it reads each fee

	language string // of a file with the titles of the page
}

func (p *plan) byCustomer() bool { return p.uses("customer") }

func forbidden(need access.Permission) error {
	return fault.New(fault.Forbidden, "", "", "this needs the permission "+string(need), "ask an admin for a role that has it")
}

func newPlan(name string, q *ReportQuery, user access.Principal, today time.Time) (*plan, error) {
	d, ok := find(name)
	if !ok {
		return nil, fault.Missing("report", name, "the report", "choose one from the list of reports")
	}
	p := &plan{definition: d, user: user, filters: map[string][]string{}, nonzero: q.Nonzero, compare: q.Compare != "", limit: maxRows}
	var faults fault.Collector
	var err error
	p.period, err = q.period(today)
	faults.Add(err)

	known := d.allDimensions()
	remedy := "use " + strings.Join(known, ", ")
	by := strings.Fields(strings.ReplaceAll(cmp.Or(q.By, d.by), ",", " "))
	faults.Need(len(by) <= maxGroups, "by", q.By, "there are too many dimensions", "name at most four")
	for _, key := range append(by, d.apart()...) {
		if key != "none" && !slices.Contains(p.keys, key) {
			faults.Need(slices.Contains(known, key) || isLabel(key), "by", key,
				"this report cannot be grouped by that", remedy)
			p.keys = append(p.keys, key)
		}
	}
	if user.Limited() {
		p.filters["region"] = user.Regions
	}
	values := q.values()
	values["currency"] = strings.ToUpper(q.Currency)
	faults.Add(addFieldFilters(values, q.Fields))
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if value := values[key]; value != "" && isDimension(key) {
			faults.Need(slices.Contains(known, key) || isLabel(key), key, value, "this report has no such filter", remedy)
			if p.filters[key] = []string{value}; value == emptyValue || key == "branch" && value == noBranch {
				p.filters[key] = []string{""}
			}
		}
	}
	if need := d.lacks(user, p.byCustomer()); need != "" {
		return nil, forbidden(need)
	}
	if p.uses("town") && p.byCustomer() && !user.Can(access.PersonalRead) {
		return nil, forbidden(access.PersonalRead)
	}
	if p.byGiver() {
		p.keepGiven()
	}
	if p.byGiver() && p.uses("reason") && !user.Can(access.PersonalRead) {
		return nil, forbidden(access.PersonalRead)
	}
	if p.byGiver() && !user.Can(access.CustomersRead) { // as for the report of adjustments
		return nil, forbidden(access.CustomersRead)
	}
	if q.Region != "" && !user.InRegion(q.Region) {
		return nil, fault.New(fault.Forbidden, "region", "", "this region is not one of yours", "choose one of your regions")
	}
	if p.needsCustomers() || p.uses("branch") { // the general ledger's sums know neither
		p.facts = slices.DeleteFunc(p.facts, func(f fact) bool { return f.books })
		p.measures = slices.DeleteFunc(p.measures, func(m measure) bool { return m.books })
	}

	measures := measureNames(p.measures)
	if i := slices.IndexFunc(p.keys, isTime); i >= 0 {
		p.sort = p.keys[i]
	}
	p.sort = cmp.Or(q.Sort, p.sort, "-"+measures[0])
	sortable := slices.Concat(p.keys, measures)
	faults.Need(slices.Contains(sortable, strings.TrimPrefix(p.sort, "-")), "sort", q.Sort,
		"the report has no such column", "use "+strings.Join(sortable, ", "))
	faults.Need(q.Nonzero == "" || slices.Contains(measures, q.Nonzero), "nonzero", q.Nonzero,
		"the report has no such column", "use "+strings.Join(measures, ", "))
	return p, faults.Err()
}
