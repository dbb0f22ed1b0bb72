package pages

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/change/costcard"
	"meridian/central/office/kit/console"
	"meridian/central/office/platform/projection"
	"meridian/internal/web"
)

const (
	recentRows     = 6 // of charges and payments
	recentAccounts = 4 // whose charges are merged
	recentHistory  = "8"
)

func overviewPage(r *console.Request) error {
	var (
		wg                     sync.WaitGroup
		history                api.List[care.HistoryEntry]
		traffic                projection.DailyTraffic
		historyErr, trafficErr error
	)
	customer := web.Path("/v1/customers", r.Param("id"))
	wg.Go(func() { historyErr = r.Get(customer+"/history?limit="+recentHistory, &history) })
	wg.Go(func() { trafficErr = r.Get(customer+"/traffic", &traffic) })
	o, err := frame.Load(r, "after", r.Query("after"), "login", r.Query("login"))
	wg.Wait()
	if err != nil {
		return err
	}
	main := []templ.Component{frame.RunningOrders(r, o.ID), frame.Cards(r, o)}
	if o.Kind != "company" || len(o.Services) > 0 || r.Query("login") != "" { // its branches may have them all
		main = append(main, servicesCard(r, o))
	}
	if len(o.Services) > 0 {
		main = append(main, inside(web.Card(web.T(r, "Traffic per day, GB")), orProblem(r, trafficErr, trafficChart(r, traffic))))
	}
	if r.Can(access.MoneyRead) && len(o.Accounts) > 0 {
		main = append(main, nextBills(r, o), recentCard(r, o))
	}
	side := inside(web.Card(web.T(r, "History"), addNote(r, o)), orProblem(r, historyErr, timeline(r, o, history.Items)),
		when(history.Next != "", web.TextButton(web.Action{Label: web.T(r, "Whole history"), Href: frame.Link(o.ID, "history")})))
	return r.Render(frame.Title(r, o), inside(web.Live("customer", refreshInterval(o)),
		frame.Top(r, o), inside(web.Columns(), inside(web.Stack(), main...), side)))
}

// refreshInterval is short while a payment, order or new service is on its way to a region that responds.
func refreshInterval(o *status.Overview) time.Duration {
	if slices.ContainsFunc(o.Services, func(s status.Service) bool { return s.State == status.Pending || s.Live && len(s.Orders) > 0 }) {
		return 3 * time.Second
	}
	return 30 * time.Second
}

// orProblem keeps a page useful when one of its parts cannot be read.
func orProblem(r *console.Request, err error, content templ.Component) templ.Component {
	if err != nil {
		return web.Notice(web.Warn, "", r.Explain(err))
	}
	return content
}

func servicesCard(r *console.Request, o *status.Overview) templ.Component {
	add := web.Action{Label: web.T(r, "Add service"), Href: frame.Link(o.ID, "add-service"), Hide: !r.Can(access.ServicesWrite) || o.Erased}
	return inside(web.Card(web.T(r, "Services"), add), serviceList(r, o, "service"))
}

// serviceList links each service to a page, and can be searched if it is long.
func serviceList(r *console.Request, o *status.Overview, page string) templ.Component {
	empty := web.T(r, "This customer has no services yet.")
	if r.Query("login") != "" {
		empty = web.T(r, "No service has such a login.")
	}
	long := o.Total > len(o.Services) || r.Query("login") != ""
	return web.Group(
		when(long && r.Can(access.PersonalRead), web.Filters(web.Field{Name: "login", Label: web.T(r, "Login"), Code: true})),
		web.Table([]web.Column[status.Service]{
			{Title: web.T(r, "Plan"), Cell: func(s status.Service) web.Cell { return web.Link(s.Plan.Name, frame.Link(o.ID, page, "service", s.ID)) }},
			{Title: web.T(r, "Login"), Hide: !r.Can(access.PersonalRead), Cell: func(s status.Service) web.Cell { return web.ID(s.Login) }},
			{Title: web.T(r, "Account"), Hide: len(o.Accounts) < 2, Cell: func(s status.Service) web.Cell {
				return web.ID(o.Account(s.Account).Label()).WithNote(s.Region)
			}},
			{Title: web.T(r, "Status"), Cell: func(s status.Service) web.Cell { return frame.StateTag(r, &s).WithNote(paidUntil(r, &s)) }},
			{Title: web.T(r, "Price"), Numeric: true, Hide: !r.Can(access.MoneyRead), Cell: func(s status.Service) web.Cell {
				return web.Text(priceOf(r, s.Plan)).WithNote(frame.Promotions(r, s.Promotions))
			}},
		}, o.Services, empty),
		web.Pager(o.Next, false))
}

func promotionFact(ctx context.Context, list []status.Promotion) web.Fact {
	return web.Fact{Label: web.T(ctx, "Promotion"), Value: web.Text(frame.Promotions(ctx, list)), Hide: len(list) == 0}
}

func paidUntil(ctx context.Context, s *status.Service) string {
	if !s.PaidUntil.After(web.LocaleOf(ctx).Now) {
		return ""
	}
	return web.T(ctx, "Paid until {date}", web.Date(ctx, s.PaidUntil))
}

func trafficChart(ctx context.Context, t projection.DailyTraffic) templ.Component {
	first, err := time.Parse(time.DateOnly, t.From)
	if err != nil || len(t.Days) == 0 {
		return web.Empty(web.T(ctx, "No traffic was recorded in the last 30 days."))
	}
	byDay := map[string]projection.DayTraffic{}
	for _, d := range t.Days {
		byDay[d.Day] = d
	}
	chart := web.Chart{
		Title: web.T(ctx, "Traffic per day, GB"), Axis: web.T(ctx, "Date"),
		Series: []web.Series{{Name: web.T(ctx, "Download")}, {Name: web.T(ctx, "Upload")}},
	}
	for day := first; day.Format(time.DateOnly) <= t.To; day = day.AddDate(0, 0, 1) {
		d := byDay[day.Format(time.DateOnly)]
		chart.Labels = append(chart.Labels, web.Day(ctx, day.Format(time.DateOnly)))
		for i, bytes := range []int64{d.BytesOut, d.BytesIn} {
			s := &chart.Series[i]
			s.Values, s.Texts = append(s.Values, float64(bytes)/1e9), append(s.Texts, web.Bytes(ctx, bytes))
		}
	}
	return web.BarChart(chart)
}

// nextBills shows the next bill of each of the first accounts that has one.
func nextBills(r *console.Request, o *status.Overview) templ.Component {
	var cards []templ.Component
	for _, account := range o.Accounts[:min(len(o.Accounts), recentAccounts)] {
		var next care.ComingBill
		err := r.Get(web.Path("/v1/accounts", account.ID, "next-bill"), &next)
		title := web.T(r, "Next bill")
		if len(o.Accounts) > 1 {
			title = web.Join(r, title, account.Label())
		}
		if err != nil || next.Bill != nil {
			cards = append(cards, inside(web.Card(title), orProblem(r, err, costcard.Bill(next.Bill))))
		}
	}
	return web.Group(cards...)
}

func recentCard(r *console.Request, o *status.Overview) templ.Component {
	card := web.Card(web.T(r, "Recent charges and payments"), web.Action{Label: web.T(r, "Statement"), Href: frame.Link(o.ID, "statement")})
	var rows []statementRow
	for _, account := range o.Accounts[:min(len(o.Accounts), recentAccounts)] {
		var a care.Activity
		if err := r.Get(web.Path("/v1/accounts", account.ID, "activity")+"?period=recent", &a); err != nil {
			return inside(card, orProblem(r, err, nil))
		}
		rows = append(rows, newestFirst(&a, account)...)
	}
	slices.SortStableFunc(rows, func(a, b statementRow) int { return b.At.Compare(a.At) })
	return inside(card, web.Table(statementColumns(r, o, len(o.Accounts) > 1), rows[:min(len(rows), recentRows)],
		web.T(r, "No charges or payments in the last month.")))
}

// servicePage shows one service, with the actions on it.
func servicePage(r *console.Request, o *status.Overview, s *status.Service) error {
	actions := frame.ServiceActions(r, o, s)
	head := web.Head{
		Title: frame.ServiceName(r, s), Tags: []web.Cell{frame.StateTag(r, s)}, Actions: actions[:3], More: actions[3:],
		Back: web.Action{Label: frame.Title(r, o), Href: frame.Link(o.ID, "")},
	}
	facts := []web.Fact{
		{Label: web.T(r, "Plan"), Value: web.Text(s.Plan.Name)},
		{Label: web.T(r, "Price"), Value: web.Text(priceOf(r, s.Plan)), Hide: !r.Can(access.MoneyRead)},
		promotionFact(r, s.Promotions), termFact(r, o.ID, s.ID),
		{Label: web.T(r, "Speed"), Value: web.Text(web.Speed(r, s.Plan.DownBps)), Hide: s.Plan.DownBps == 0},
		{Label: web.T(r, "Login"), Value: web.ID(s.Login), Hide: s.Login == ""},
		{Label: web.T(r, "Account"), Value: web.ID(o.Account(s.Account).Label())},
		{Label: web.T(r, "Region"), Value: web.Text(s.Region)},
	}
	for _, a := range s.Allowances {
		facts = append(facts, web.Fact{Label: frame.AllowanceName(r, a), Value: web.Text(frame.AllowanceLeft(r, a))})
	}
	var traffic projection.DailyTraffic
	err := r.Get(web.Path("/v1/subscriptions", s.ID, "traffic"), &traffic)
	links := []web.Action{
		{Label: web.T(r, "Statement"), Href: frame.Link(o.ID, "statement", "account", s.Account, "service", s.ID), Hide: !r.Can(access.MoneyRead)},
		{Label: web.T(r, "Sessions"), Href: frame.Link(o.ID, "sessions", "service", s.ID), Hide: !r.Can(access.SessionsRead)},
		{Label: "RADIUS", Href: web.URL("/console/replies/edit", "subscription", s.ID), Hide: !r.CanOpen("/console/replies/edit")},
	}
	summary := frame.Summary(r, withoutScheduledPauses(*o, s.ID))
	return r.Render(head.Title, web.Header(head), summary, timelineCard(r, o.ID, s), inside(web.Columns(),
		inside(web.Stack(), inside(web.Card(web.T(r, "Traffic per day, GB")), orProblem(r, err, trafficChart(r, traffic))), liveCards(r, o)),
		inside(web.Card(web.T(r, "Service"), links...), web.Facts(facts...))))
}
