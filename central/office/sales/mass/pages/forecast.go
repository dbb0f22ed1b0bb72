package pages

import (
	"cmp"
	"fmt"
	"slices"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/sales/mass"
	"meridian/central/office/sales/mass/retire"
	"meridian/internal/web"
)

// forecastView is a forecast, for its pages.
type forecastView struct {
	retire.ForecastReport
	r     *console.Request
	plans []plan
}

func loadForecast(r *console.Request) (v *forecastView, err error) {
	v = &forecastView{r: r}
	if err := r.Get(web.Path(retire.Route, r.Param("id")), &v.ForecastReport); err != nil {
		return nil, err
	}
	v.plans, err = loadPlans(r)
	return v, err
}

func forecastPage(r *console.Request) error {
	v, err := loadForecast(r)
	if err != nil {
		return err
	}
	var wave mass.MassChange
	if !r.Submitted() {
		r.Form.Fill(retire.NextWaveRequest{Services: new(v.DefaultWave())})
	} else if r.Submit(web.Path(retire.Route, v.ID, "waves"), web.Bind(r, r.Form, retire.NextWaveRequest{}), &wave) {
		return r.Redirect(web.Path(listPath, wave.ID), "")
	}
	return r.Render(v.Terms.Name, web.Header(v.head()), forecastContent(v))
}

func (v *forecastView) retires() bool { return v.Kind == retire.Retirement }

func (v *forecastView) again(label string) web.Action {
	page := "/what-if"
	if v.retires() {
		page = "/new"
	}
	return web.Action{Label: label, Href: web.URL(forecastsPath+page, "again", v.ID), Hide: !mayForecast(v.r)}
}

// rowsLink is empty for a user who may not see customers.
func (v *forecastView) rowsLink(filter ...string) string {
	if !v.r.Can(access.CustomersRead) {
		return ""
	}
	return web.URL(web.Path(forecastsPath, v.ID, "services"), filter...)
}

func (v *forecastView) head() web.Head {
	r := v.r
	return web.Head{
		Title: v.Terms.Name, Back: web.Action{Label: web.T(r, "Forecasts"), Href: forecastsPath},
		Details: append(ruleTexts(r, &v.Terms), fromText(r, v.Terms.Day)),
		Actions: []web.Action{
			v.again(web.T(r, "Change the rule")),
			{Label: web.T(r, "All services"), Href: v.rowsLink(), Hide: v.rowsLink() == ""},
		},
	}
}

func (v *forecastView) mayMove() bool {
	return v.r.Can(access.CatalogWrite) && v.r.Can(access.ServicesWrite) && v.r.Can(access.BalancesAdjust)
}

func (v *forecastView) tiles() []web.Tile {
	r, all := v.r, &v.All
	sum := func(amount string) string { return web.Money(r, amount, v.Currency) }
	services := web.T(r, "Services compared")
	if v.retires() {
		services = web.T(r, "Services that move")
	}
	return []web.Tile{
		{Label: web.T(r, "Plans in use"), Value: web.LTR(r, fmt.Sprint(v.PlansBefore, " → ", v.PlansAfter)),
			Hide: !v.retires(),
			Note: web.T(r, "Old plans now empty: {count}", web.Number(r, len(v.Empty)))},
		{Label: services, Value: web.Number(r, all.Services-v.States[retire.Stays]), Href: v.rowsLink(),
			Note: web.T(r, "Of {count}", web.Number(r, all.Services))},
		{Label: web.T(r, "Change in monthly revenue"), Value: sum(all.Change),
			Note: web.T(r, "Before: {amount}", sum(all.OldRevenue))},
		{Label: web.T(r, "Pay more"), Value: web.Number(r, all.PayMore), Href: v.rowsLink("only", "pay_more"),
			Note: v.riskText(all.AtRisk)},
		{Label: web.T(r, "Total discount"), Value: sum(all.Discount), Hide: v.Terms.TaperMonths == 0},
	}
}

func (v *forecastView) riskText(services int64) string {
	if !v.Scored {
		return web.T(v.r, "No churn scores yet")
	}
	return web.T(v.r, "Likely to leave: {count}", web.Number(v.r, services))
}

// planCell adds the id where plans share a name, as those with personal prices do.
func (v *forecastView) planCell(id string) web.Cell {
	cell := web.Text(planName(v.plans, id))
	for i := range v.plans {
		if p := &v.plans[i]; p.Name == cell.Text && p.ID != id {
			cell.Note = id
		}
	}
	return cell
}

func (v *forecastView) moveColumns() []web.Column[retire.ForecastSum] {
	type row = retire.ForecastSum
	r := v.r
	return []web.Column[row]{
		{Title: web.T(r, "Plan"), Cell: func(x row) web.Cell {
			switch {
			case x.Reason != "":
				return web.Text(web.T(r, "Unchanged")).WithNote(cmp.Or(noteText(r, x.Note), reasonText(r, x.Reason)))
			case x.Offering == "":
				return web.Text(web.T(r, "Total"))
			}
			return v.planCell(x.Offering)
		}},
		{Title: web.T(r, "New plan"), Hide: !v.retires(), Cell: func(x row) web.Cell { return v.planCell(x.Target) }},
		{Title: web.T(r, "Services"), Numeric: true, Cell: func(x row) web.Cell {
			return web.Link(web.Number(r, x.Services),
				v.rowsLink("offering", x.Offering, "target", x.Target, "reason", x.Reason, "note", x.Note))
		}},
		{Title: web.T(r, "Before"), Numeric: true, Cell: func(x row) web.Cell {
			return web.AmountCell(r, x.OldRevenue, v.Currency)
		}},
		{Title: web.T(r, "After"), Numeric: true, Cell: func(x row) web.Cell {
			return web.AmountCell(r, x.NewRevenue, v.Currency)
		}},
	}
}

func (v *forecastView) chart() web.Chart {
	r := v.r
	c := web.Chart{Title: web.T(r, "Change in monthly bills"), Axis: "%"}
	for _, name := range []string{web.T(r, "Pay less"), web.T(r, "The same"), web.T(r, "Pay more")} {
		c.Series = append(c.Series, web.Series{Name: name, Values: make([]float64, len(v.Bands))})
	}
	for i, label := range []string{"< −10%", "−5…10%", "−0…5%", "0%", "+0…5%", "+5…10%", "> +10%"} {
		c.Labels = append(c.Labels, web.LTR(r, label))
		c.Series[1+cmp.Compare(i, retire.Bands)].Values[i] = float64(v.Bands[i])
	}
	return c
}

func (v *forecastView) waveColumns() []web.Column[retire.WaveResult] {
	type row = retire.WaveResult
	r := v.r
	columns := []web.Column[row]{{Title: web.T(r, "Wave"), Cell: func(x row) web.Cell {
		cell := web.Text(web.T(r, "Wave {number}", 1+slices.Index(v.Waves, x.MassChange)))
		if r.Can(access.CustomersRead) {
			cell.Href = web.Path(listPath, x.MassChange)
		}
		return cell
	}}}
	for _, state := range waveStates() {
		columns = append(columns, web.Column[row]{Title: serviceTag(r, state).Text, Numeric: true,
			Hide: v.States[state] == 0 && state != retire.Left, Cell: func(x row) web.Cell {
				cell := web.Link(web.Number(r, x.States[state]), v.rowsLink("wave", x.MassChange, "state", state))
				if state == retire.Left {
					cell.Note = v.riskText(x.AtRisk)
				}
				return cell
			}})
	}
	if !slices.ContainsFunc(v.Results, func(x row) bool { return x.Compared > 0 }) {
		return columns
	}
	return append(columns, []web.Column[row]{
		{Title: web.T(r, "Forecast invoices"), Numeric: true, Cell: func(x row) web.Cell {
			return web.MoneyCell(r, x.Expected, v.Currency)
		}},
		{Title: web.T(r, "Real invoices"), Numeric: true, Cell: func(x row) web.Cell {
			exact := web.T(r, "As forecast: {count} of {all}", web.Number(r, x.Equal), web.Number(r, x.Compared))
			return web.MoneyCell(r, x.Invoiced, v.Currency).WithNote(exact)
		}},
	}...)
}
