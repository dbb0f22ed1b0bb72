package churn

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/idfile"
	"meridian/central/office/insight/churn/logit"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("churn")

const (
	homePath   = "/console/churn"
	scoresPath = homePath + "/customers"
)

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(homePath, access.ReportsRead, modelPage)
	p.Get(scoresPath, access.ReportsRead, scoresPage)
	p.Post(homePath, access.ReportsManage, func(r *console.Request) error {
		if err := r.Post(route+"/runs", nil, nil); err != nil {
			return err
		}
		return r.Redirect(homePath, "")
	})
}

func seesScores(r *console.Request) bool {
	return r.Can(access.CustomersRead) && r.Can(access.MoneyRead)
}

func decimal(ctx context.Context, x float64, places int) string {
	return web.Decimal(ctx, strconv.FormatFloat(x, 'f', places, 64))
}

// Percent formats a share for a page.
func Percent(ctx context.Context, share float64) string {
	return web.LTR(ctx, web.Plain(decimal(ctx, 100*share, 1))+"%")
}

// GroupOptions are the risk groups for a form.
func GroupOptions(ctx context.Context) []web.Option {
	return db.Column([]string{High, Medium, Low}, func(g string) web.Option { return web.Option{Value: g, Label: groupTag(ctx, g).Text} })
}

func groupTag(ctx context.Context, group string) web.Cell {
	return map[string]web.Cell{
		High: web.Tag(web.Bad, web.T(ctx, "High risk")), Medium: web.Tag(web.Warn, web.T(ctx, "Medium risk")), Low: web.Tag(web.OK, web.T(ctx, "Low risk")),
	}[group]
}

func modelPage(r *console.Request) error {
	var m ChurnModel
	if err := r.Get(route, &m); err != nil {
		return err
	}
	head := web.Head{Title: web.T(r, "Churn risk"), Details: []string{web.T(r, "The chance that a customer leaves within two months.")},
		Actions: []web.Action{{Label: web.T(r, "Train now"), Href: homePath, Post: true, Hide: !r.Can(access.ReportsManage)}}}
	return r.Render(head.Title, web.Header(head), modelView(&m, []web.Column[RiskGroup]{
		{Title: web.T(r, "Group"), Cell: func(g RiskGroup) web.Cell { return groupTag(r, g.Group) }},
		{Title: web.T(r, "Risk from"), Numeric: true, Cell: func(g RiskGroup) web.Cell { return web.Text(Percent(r, g.MinRisk)) }},
		{Title: web.T(r, "Customers"), Numeric: true, Cell: func(g RiskGroup) web.Cell { return web.Text(web.Number(r, g.Customers)) }},
		{Title: web.T(r, "Left in the held-out months"), Numeric: true, Cell: func(g RiskGroup) web.Cell {
			if g.HeldOutRows == 0 {
				return web.Cell{}
			}
			return web.Text(Percent(r, float64(g.HeldOutLeft)/float64(g.HeldOutRows)))
		}},
		{Hide: !seesScores(r), Cell: func(g RiskGroup) web.Cell {
			return web.Link(web.T(r, "Show customers"), web.URL(scoresPath, "group", g.Group))
		}},
		{Hide: !r.Can(access.CampaignsSend), Cell: func(g RiskGroup) web.Cell {
			return web.Link(web.T(r, "New campaign"), web.URL("/console/campaigns/new", "risk", g.Group))
		}},
	}))
}

func calibrationChart(ctx context.Context, q *logit.ModelQuality) web.Chart {
	c := web.Chart{Title: web.T(ctx, "Calibration"), Axis: web.T(ctx, "Tenth"), Series: []web.Series{
		{Name: web.T(ctx, "Predicted, %"), Values: db.Column(q.Calibration, func(b logit.CalibrationBin) float64 { return 100 * b.Predicted })},
		{Name: web.T(ctx, "Left, %"), Values: db.Column(q.Calibration, func(b logit.CalibrationBin) float64 { return 100 * b.Observed })},
	}}
	for i := range q.Calibration {
		c.Labels = append(c.Labels, strconv.Itoa(i+1))
	}
	return c
}

func periodFact(ctx context.Context, label string, p ChurnPeriod) web.Fact {
	cell := web.Text(web.T(ctx, "Customers who left: {count}", web.Number(ctx, p.Leavers)))
	if p.Rows > 0 {
		cell.Note = web.Day(ctx, p.From) + " – " + web.Day(ctx, p.To)
	}
	return web.Fact{Label: label, Value: cell}
}

func scoresPage(r *console.Request) error {
	var m ChurnModel
	if err := r.Get(route, &m); err != nil {
		return err
	}
	if !seesScores(r) {
		return r.RedirectWith(homePath, web.Warn, web.T(r, "Your role shows the risk groups, but not their customers."))
	}
	title := web.T(r, "Customers by risk")
	ids := func(x ChurnScore) []string { return []string{x.Customer} }
	return idfile.WithIDs(ids, console.List[ChurnScore]{
		Title: title, Path: route + "/scores", Personal: true, Above: notices(&m),
		Header:  web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Churn risk"), Href: homePath}}),
		Filters: []web.Field{{Name: "group", Label: web.T(r, "Group"), Options: GroupOptions(r)}, {Name: "region", Label: web.T(r, "Region")}},
		Columns: []web.Column[ChurnScore]{
			{Title: web.T(r, "Customer"), Cell: func(x ChurnScore) web.Cell {
				return web.Link(cmp.Or(x.Name, x.Customer), web.Path("/console/customers", x.Customer))
			}},
			{Title: web.T(r, "Group"), Cell: func(x ChurnScore) web.Cell { return groupTag(r, x.Group) }},
			{Title: web.T(r, "Risk"), Numeric: true, Cell: func(x ChurnScore) web.Cell {
				return web.Cell{Text: Percent(r, x.Risk), Export: strconv.FormatFloat(x.Risk, 'f', 4, 64)}
			}},
			{Title: web.T(r, "Main reasons"), Cell: func(x ChurnScore) web.Cell {
				texts := db.Column(x.Reasons, func(why ChurnReason) string {
					return web.T(r, "{input}: {value} (typically {typical})", web.T(r, why.title()), web.Number(r, why.Value), web.Number(r, why.Typical))
				})
				return web.Cell{Text: strings.Join(texts, "; "), Content: lines(texts)}
			}},
		},
	}).Serve(r)
}
