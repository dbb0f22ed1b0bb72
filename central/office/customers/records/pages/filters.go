package pages

import (
	"cmp"
	"net/url"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/selection"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/feed"
	"meridian/internal/web"
)

// maxPage is the most items that the lists' routes return at once.
const maxPage = 500

// fetch calls a list's route with a page's filters. Their days and amounts are as the user writes them.
func fetch(r *console.Request, path string, query url.Values, out any) error {
	if limit, _ := strconv.Atoi(query.Get("limit")); limit > maxPage {
		query.Set("limit", strconv.Itoa(maxPage))
	}
	if err := toAPI(r, query); err != nil {
		return err
	}
	return r.Get(path+"?"+query.Encode(), out)
}

// toAPI rewrites a page's days and amounts as the routes take them.
func toAPI(r *console.Request, query url.Values) error {
	joinOwnFilters(query)
	typed := &web.Form{Values: query}
	for _, name := range []string{"min_balance", "max_balance", "min_amount", "max_amount"} {
		if query.Has(name) {
			query.Set(name, typed.Decimal(name))
		}
	}
	for name, daysLater := range map[string]int{"from": 0, "to": 1} { // the last day is included
		if !query.Has(name) {
			continue
		}
		day, err := time.ParseInLocation(time.DateOnly, query.Get(name), web.LocaleOf(r).Zone)
		if err != nil {
			return fault.Bad(name, "", web.T(r, "Enter a valid date."), "")
		}
		query.Set(name, day.AddDate(0, 0, daysLater).Format(time.RFC3339))
	}
	return nil
}

// setFilters returns the values that the page's address gives to some filters.
func setFilters(r *console.Request, fields []web.Field) url.Values {
	filter := url.Values{}
	for _, f := range fields {
		if value := r.Query(f.Name); value != "" {
			filter.Set(f.Name, value)
		}
	}
	return filter
}

// serveSelectable is serve for a list whose rows can be changed together. of returns a row's id and name.
func serveSelectable[T any](r *console.Request, of func(*T) (id, name string), l console.List[T]) error {
	filter := setFilters(r, l.Filters)
	if filter.Has("do") || toAPI(r, filter) != nil {
		return serve(r, l)
	}
	tick := web.Column[T]{Cell: func(row T) web.Cell {
		id, name := of(&row)
		return selection.Checkbox(id, web.T(r, "Select {name}", cmp.Or(name, id)))
	}}
	for _, bar := range console.Extensions[selection.Bar](r) {
		if l.Lead = bar.Part(bar.Words(r), r, strings.TrimPrefix(l.Path, "/v1/"), filter); l.Lead != nil {
			l.Columns = append([]web.Column[T]{tick}, l.Columns...)
		}
	}
	return serve(r, l)
}

// serve shows a list of customers' data.
func serve[T any](r *console.Request, l console.List[T]) error {
	l.Personal = true
	if l.Fetch == nil {
		l.Fetch = func(query url.Values) (page api.List[T], err error) {
			err = fetch(r, l.Path, query, &page)
			return page, err
		}
	}
	return l.Serve(r)
}

// choices are the regions and plans that the filters offer.
type choices struct {
	r       *console.Request
	regions []web.Option
	plans   []web.Option // nil for a user who may not read the catalog
	inUse   []web.Option // those that are not retired
}

func loadChoices(r *console.Request) (*choices, error) {
	c := &choices{r: r, regions: []web.Option{}}
	var known struct {
		Regions []struct {
			Name string `json:"name"`
		} `json:"regions"`
	}
	if err := r.Get("/v1/regions", &known); err != nil {
		return nil, err
	}
	for _, region := range known.Regions {
		c.regions = append(c.regions, web.Option{Value: region.Name, Label: region.Name})
	}
	if !r.Can(access.CatalogRead) {
		return c, nil
	}
	var catalog api.List[struct {
		ID      string `json:"id"`
		Name    string `json:"name"`
		Retired bool   `json:"retired"`
	}]
	err := r.Get("/v1/catalog/offerings?limit=1000", &catalog)
	named := map[string]int{}
	for _, plan := range catalog.Items {
		named[plan.Name]++
	}
	for _, plan := range catalog.Items {
		if plan.Name != "" && named[plan.Name] > 1 {
			plan.Name = web.Join(r, plan.Name, plan.ID)
		}
		c.plans = append(c.plans, web.Option{Value: plan.ID, Label: cmp.Or(plan.Name, plan.ID)})
		if !plan.Retired || plan.ID == r.Query("offering") {
			c.inUse = append(c.inUse, c.plans[len(c.plans)-1])
		}
	}
	return c, err
}

func (c *choices) planName(id string) string {
	for _, plan := range c.plans {
		if plan.Value == id {
			return plan.Label
		}
	}
	return id
}

func (c *choices) region() web.Field {
	return web.Field{Name: "region", Label: web.T(c.r, "Region"), Options: c.regions}
}

// branch also offers the accounts of no branch, which Home calls own customers.
func (c *choices) branch() web.Field {
	field := console.BranchFilter(c.r, web.T(c.r, "Acquired branch"))
	if field.Options != nil {
		field.Options = append(field.Options, web.Option{Value: "-", Label: web.T(c.r, "Own customers")})
	}
	return field
}

// filters are those that customers, accounts and subscriptions share.
func (c *choices) filters() []web.Field {
	r := c.r
	fields := []web.Field{
		c.region(), {Name: "offering", Label: web.T(r, "Plan"), Options: c.inUse},
		{Name: "state", Label: web.T(r, "Status"),
			Options: options(r, records.Active, records.Unpaid, feed.BlockedSuspended,
				feed.BlockedPaused, records.Barred, records.Terminated)},
		{Name: "status", Type: "hidden"}, // of older bookmarks
		c.branch(),
	}
	if r.Can(access.MoneyRead) {
		fields = append(fields, web.Field{Name: "balance", Label: web.T(r, "Balance"), Options: options(r, "negative", "zero", "positive")})
	}
	return append(fields, web.Field{Name: "tag", Label: web.T(r, "Tag")}, dateField(web.T(r, "Created from"), "from"),
		dateField(web.T(r, "Created until"), "to"))
}

func dateField(label, name string) web.Field {
	return web.Field{Name: name, Label: label, Type: "date"}
}

func amountField(label, name string) web.Field {
	return web.Field{Name: name, Label: label, Type: "decimal"}
}
