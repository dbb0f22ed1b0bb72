package emergency

import (
	"strconv"
	"strings"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

const textContext = web.Context("emergency")

const pagePath = "/console/emergency-credit"

func registerPages(c *console.Console) {
	c.Pages(textContext).Form(pagePath, access.BillingConfigure, page)
}

// page lists the limits, and edits those of the region in the query.
func page(r *console.Request) error {
	f, title := r.Form, web.T(r, "Emergency credit")
	if r.Submitted() && f.Require(r, "per_account", "per_staff", "per_region", "currency", "days") {
		days, err := strconv.ParseInt(f.Decimal("days"), 10, 64)
		if err != nil || days < 1 || days > 30 {
			f.Fail("days", web.T(r, "From 1 to 30."))
		}
		if r.Submit(route, EmergencyLimits{Region: f.Get("region"),
			Currency: money.Currency(strings.ToUpper(f.Get("currency"))), PerAccount: f.Decimal("per_account"),
			PerStaff: f.Decimal("per_staff"), PerRegion: f.Decimal("per_region"), Days: days, Customers: f.Checked("customers")}, nil) {
			return r.Redirect(pagePath, web.T(r, "The limits are saved."))
		}
	}
	var list api.List[EmergencyLimits]
	if err := r.Get(route, &list); err != nil {
		return err
	}
	regions, err := RegionOptions(r, web.T(r, "All regions"))
	if err != nil {
		return err
	}
	if !r.Submitted() {
		var installation api.Installation
		if err := r.Get("/v1/installation", &installation); err != nil {
			return err
		}
		shown := EmergencyLimits{Region: r.Query("region"), Currency: installation.Currency, Days: defaultDays}
		for _, l := range list.Items {
			if l.Region == shown.Region {
				shown = l
			}
		}
		f.Fill(shown)
	}
	amount := func(title string, of func(*EmergencyLimits) string) web.Column[EmergencyLimits] {
		return web.Column[EmergencyLimits]{
			Title: title, Numeric: true,
			Cell: func(l EmergencyLimits) web.Cell { return web.MoneyCell(r, of(&l), string(l.Currency)) },
		}
	}
	table := web.Table([]web.Column[EmergencyLimits]{
		{Title: web.T(r, "Region"), Cell: func(l EmergencyLimits) web.Cell {
			if l.Region == "" {
				return web.Link(web.T(r, "All regions"), pagePath)
			}
			return web.Link(l.Region, web.URL(pagePath, "region", l.Region))
		}},
		amount(web.T(r, "For one account"), func(l *EmergencyLimits) string { return l.PerAccount }),
		amount(web.T(r, "By one staff user"), func(l *EmergencyLimits) string { return l.PerStaff }),
		amount(web.T(r, "By one region"), func(l *EmergencyLimits) string { return l.PerRegion }),
	}, list.Items, web.T(r, "Emergency credit is off. Set its limits before an outage."))
	return r.Render(title,
		web.Header(web.Head{Title: title, Details: []string{web.T(r, "What a region that is cut off may lend in any 30 days")}}), pageView(f, table, regions))
}

// RegionOptions lists the regions for a choice, after an empty one with a label.
func RegionOptions(r *console.Request, none string) ([]web.Option, error) {
	var known struct{ Regions []struct{ Name string } }
	err := r.Get("/v1/regions", &known)
	options := []web.Option{{Label: none}}
	for _, region := range known.Regions {
		options = append(options, web.Options(region.Name)...)
	}
	return options, err
}
