package advisor

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"meridian/central/core/access"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("advisor")

const pagePath = "/console/advisor"

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(pagePath, access.SalesRead, advisorPage)
	p.Get("/console/customers/{id}/advisor", access.SalesRead, advisorPage)
}

// view is the page's form and result.
type view struct {
	Advice
	form              *web.Form
	needs             Needs
	regions, services []web.Option
	problem           string
}

func readNeeds(ctx context.Context, f *web.Form) Needs {
	number := func(name string, most int) int {
		n, err := strconv.Atoi(f.Decimal(name))
		if f.Get(name) != "" && (err != nil || n < 0 || n > most) {
			f.Fail(name, web.T(ctx, "Enter a whole number up to {most}.", web.Number(ctx, most)))
		}
		return n
	}
	in := Needs{Subscription: f.Get("subscription"), Region: f.Get("region"), Kind: f.Get("kind"), Service: f.Get("service"), Extras: f.List("extras"),
		Users: number("users", 100), Months: number("months", 36), Hours: number("hours", 24), SpeedMbps: number("speed_mbps", 1_000_000)}
	if f.Get("traffic_gb") != "" {
		in.TrafficGB = new(int64(number("traffic_gb", 100_000)))
	}
	return in
}

func advisorPage(r *console.Request) error {
	f := &web.Form{Values: r.HTTP.URL.Query()}
	v, head := &view{form: f}, web.Head{Title: web.T(r, "Plan advisor")}
	defaults := map[string]string{"users": "1", "months": "12", "hours": "24"}
	if r.Param("id") != "" {
		o, err := frame.Load(r)
		if err != nil {
			return err
		}
		for i := range o.Services {
			if s := &o.Services[i]; s.State != "terminated" {
				v.services = append(v.services, web.Option{Value: s.ID, Label: frame.ServiceName(r, s)})
			}
		}
		v.services = append(v.services, web.Option{Label: web.T(r, "A new service")})
		head.Back, defaults["subscription"] = web.Action{Label: frame.Title(r, o), Href: frame.Link(o.ID, "")}, v.services[0].Value
	}
	for name, value := range defaults {
		if !f.Values.Has(name) {
			f.Set(name, value)
		}
	}
	if f.Get("subscription")+f.Get("traffic_gb") == "" {
		f.Set("traffic_gb", "100")
	}
	var known struct{ Regions []struct{ Name string } }
	if err := r.Get("/v1/regions", &known); err != nil {
		return err
	}
	v.regions = []web.Option{{Label: web.T(r, "Any")}}
	for _, region := range known.Regions {
		v.regions = append(v.regions, web.Options(region.Name)...)
	}
	v.needs = readNeeds(r, f)
	if v.needs.Customer = r.Param("id"); f.Failed() {
		v.problem = web.T(r, "Correct the marked fields and try again.")
	} else if err := r.Post(Route, v.needs, &v.Advice); err != nil {
		v.problem = r.Explain(err)
	}
	if v.problem != "" {
		r.Status, v.Extras = http.StatusBadRequest, v.needs.Extras
	}
	return r.Render(head.Title, web.Header(head), advisorView(v))
}

// rows puts the present plan first.
func (v *view) rows() []Option {
	if v.Current == nil {
		return v.Options
	}
	return slices.Concat([]Option{*v.Current}, v.Options)
}

func (v *view) planCell(ctx context.Context, o Option) web.Cell {
	var notes []string
	note := func(applies bool, text string) {
		if applies {
			notes = append(notes, text)
		}
	}
	note(v.Current != nil && v.Current.Offering == o.Offering, web.T(ctx, "Current plan"))
	note(o.DownBps > 0, web.Speed(ctx, o.DownBps))
	note(o.Lines > 1, web.T(ctx, "Services: {count}", o.Lines))
	note(len(o.AddOns) > 0, web.T(ctx, "With {plans}", strings.Join(o.AddOns, ", ")))
	note(o.Slowed, web.T(ctx, "Slowed at times"))
	note(o.PostpaidOnly, web.T(ctx, "Postpaid accounts only"))
	return web.Link(o.Name, web.Path("/console/catalog", o.Offering)).WithNote(web.Join(ctx, notes...))
}

func isZero(amount string) bool { return strings.Trim(amount, "0.") == "" }

func (v *view) columns(ctx context.Context) []web.Column[Option] {
	amount := func(title string, get func(Option) string) web.Column[Option] {
		return web.Column[Option]{Title: title, Numeric: true, Hide: !slices.ContainsFunc(v.rows(), func(o Option) bool { return !isZero(get(o)) }),
			Cell: func(o Option) web.Cell { return web.MoneyCell(ctx, get(o), v.Currency) }}
	}
	saving := amount(web.T(ctx, "Saving"), func(o Option) string { return o.Saving })
	saving.Cell = func(o Option) web.Cell {
		cell := web.MoneyCell(ctx, o.Saving, v.Currency)
		if !isZero(o.Saving) && o.Saving[0] != '-' {
			cell.Tone = web.OK
		}
		return cell
	}
	return []web.Column[Option]{
		{Title: web.T(ctx, "Plan"), Cell: func(o Option) web.Cell { return v.planCell(ctx, o) }},
		{Title: web.T(ctx, "Total"), Numeric: true, Cell: func(o Option) web.Cell {
			return web.MoneyCell(ctx, o.Total, v.Currency).WithNote(web.T(ctx, "{amount} a month", web.Money(ctx, o.Monthly, v.Currency)))
		}},
		saving,
		amount(web.T(ctx, "One-time fees"), func(o Option) string { return o.OneTime }),
		amount(web.T(ctx, "Recurring fees"), func(o Option) string { return o.Recurring }),
		amount(web.T(ctx, "Usage"), func(o Option) string { return o.Usage }),
		amount(web.T(ctx, "Discounts"), func(o Option) string { return o.Discount }),
		amount(web.T(ctx, "Added tax"), func(o Option) string { return o.Tax }),
	}
}

func (r Reason) text(ctx context.Context) string {
	switch r.Code {
	case "not_sold":
		return web.T(ctx, "Not sold to this buyer: {rule}", r.Detail)
	case "postpaid_only":
		return web.T(ctx, "Postpaid accounts only")
	case "speed":
		return web.T(ctx, "Too slow")
	case "users":
		return web.T(ctx, "Allows fewer users at once")
	case "extra":
		return web.T(ctx, "Not available with {service}", r.Detail)
	case "runs_out":
		return web.T(ctx, "The service would stop at this usage")
	}
	return web.T(ctx, "Cannot be priced: {error}", r.Detail)
}

func unfitColumns(ctx context.Context) []web.Column[Unfit] {
	return []web.Column[Unfit]{
		{Title: web.T(ctx, "Plan"), Cell: func(u Unfit) web.Cell { return web.Text(u.Name) }},
		{Title: web.T(ctx, "Reason"), Cell: func(u Unfit) web.Cell {
			var texts []string
			for _, r := range u.Reasons {
				texts = append(texts, r.text(ctx))
			}
			return web.Text(web.Join(ctx, texts...))
		}},
	}
}
