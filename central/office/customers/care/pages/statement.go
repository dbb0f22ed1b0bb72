package pages

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/core/statements/statement"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/why"
	"meridian/internal/web"
)

// Layouts of the parameter period, beside sincePayment and time.DateOnly.
const (
	sincePayment = "since-payment"
	monthLayout  = "2006-01"
	yearLayout   = "2006"
)

type statementRow struct {
	care.ActivityRow
	account status.Account
}

func newestFirst(a *care.Activity, account status.Account) []statementRow {
	rows := make([]statementRow, 0, len(a.Rows))
	for _, row := range slices.Backward(a.Rows) {
		rows = append(rows, statementRow{row, account})
	}
	return rows
}

func statementPage(r *console.Request) error {
	o, err := frame.Load(r)
	if err != nil {
		return err
	}
	title := web.Join(r, frame.Title(r, o), web.T(r, "Statement"))
	if len(o.Accounts) == 0 {
		return r.Render(title, frame.Top(r, o), inside(web.Card(""), web.Empty(web.T(r, "This customer has no account yet. Adding a service opens one."))))
	}
	account := o.Account(cmp.Or(r.Query("account"), o.Accounts[0].ID))
	if account.ID == "" {
		return fault.New(fault.NotFound, "", "", web.T(r, "This customer has no such account."), "")
	}
	locale := web.LocaleOf(r)
	period := cmp.Or(r.Query("period"), locale.Now.In(locale.Zone).Format(monthLayout))
	var a care.Activity
	query, err := periodQuery(r, period)
	if err == nil {
		err = r.Get(web.URL(web.Path("/v1/accounts", account.ID, "activity"), append(query, "subscription", r.Query("service"))...), &a)
	}
	if err != nil && r.Query("export") != "" {
		return err
	}
	rows := newestFirst(&a, account)
	if r.Query("export") != "" {
		slices.Reverse(rows)
	}
	above := inside(web.Card(""), statementFilters(r, o, account.ID, period), orProblem(r, err, totals(r, &a)))
	if err != nil {
		return r.Render(title, frame.Top(r, o), above)
	}
	return console.List[statementRow]{
		Title: title, Header: frame.Top(r, o), Above: above, Columns: statementColumns(r, o, false), ExportColumns: exportColumns(r),
		Empty: web.T(r, "No charges or payments in this period."),
		Fetch: func(query url.Values) (api.List[statementRow], error) { return slice(rows, query), nil },
	}.Serve(r)
}

// slice pages through rows that are all at hand.
func slice[T any](rows []T, query url.Values) (page api.List[T]) {
	from, _ := strconv.Atoi(query.Get("after")) // anything else is the first page
	limit, _ := strconv.Atoi(query.Get("limit"))
	from = min(max(from, 0), len(rows))
	to := min(from+limit, len(rows))
	if page.Items = rows[from:to]; to < len(rows) {
		page.Next = strconv.Itoa(to)
	}
	return page
}

// periodQuery turns a year, month or day in the reader's zone into the route's parameters. A day is itemized.
func periodQuery(ctx context.Context, period string) ([]string, error) {
	if period == sincePayment {
		return []string{"period", "since_payment"}, nil
	}
	for _, p := range []struct {
		layout              string
		years, months, days int
	}{{yearLayout, 1, 0, 0}, {monthLayout, 0, 1, 0}, {time.DateOnly, 0, 0, 1}} {
		if from, err := time.ParseInLocation(p.layout, period, web.LocaleOf(ctx).Zone); err == nil {
			to := from.AddDate(p.years, p.months, p.days)
			return []string{"from", from.Format(time.RFC3339), "to", to.Format(time.RFC3339), "itemized", strconv.FormatBool(p.days > 0)}, nil
		}
	}
	return nil, fault.Bad("period", period, web.T(ctx, "Choose a period from the list."), "")
}

func periodOptions(ctx context.Context, since time.Time, chosen string) []web.Option {
	const months, years = 12, 10
	locale := web.LocaleOf(ctx)
	now, since := locale.Now.In(locale.Zone), since.In(locale.Zone)
	out := []web.Option{{Value: sincePayment, Label: web.T(ctx, "Since the last payment")}}
	for i := range months {
		if m := time.Date(now.Year(), now.Month()-time.Month(i), 1, 0, 0, 0, 0, locale.Zone); i == 0 || m.AddDate(0, 1, 0).After(since) {
			out = append(out, web.Option{Value: m.Format(monthLayout), Label: web.Month(ctx, m)})
		}
	}
	for year := now.Year(); year >= max(min(since.Year(), now.Year()), now.Year()-years); year-- {
		out = append(out, web.Option{Value: strconv.Itoa(year), Label: web.T(ctx, "Year {year}", strconv.Itoa(year))})
	}
	if !slices.ContainsFunc(out, func(o web.Option) bool { return o.Value == chosen }) {
		out = append(out, web.Option{Value: chosen, Label: web.Day(ctx, chosen)})
	}
	return out
}

func statementFilters(r *console.Request, o *status.Overview, account, period string) templ.Component {
	f := web.NewForm("account", account, "period", period, "service", r.Query("service"))
	services := []web.Option{{Label: web.T(r, "All services")}}
	for i := range o.Services {
		if s := &o.Services[i]; s.Account == account {
			services = append(services, web.Option{Value: s.ID, Label: frame.ServiceName(r, s)})
		}
	}
	if id := r.Query("service"); !slices.ContainsFunc(services, func(o web.Option) bool { return o.Value == id }) {
		services = append(services, web.Option{Value: id, Label: web.T(r, "One service")})
	}
	return filterForm(
		when(len(o.Accounts) > 1, f.Select(web.Field{Name: "account", Label: web.T(r, "Account"), Options: accountOptions(r, o)})),
		f.Select(web.Field{Name: "period", Label: web.T(r, "Period"), Options: periodOptions(r, o.Since, period)}),
		when(len(services) > 2 || r.Query("service") != "" && o.Total > 1, f.Select(web.Field{Name: "service", Label: web.T(r, "Service"), Options: services})))
}

func totals(ctx context.Context, a *care.Activity) templ.Component {
	fact := func(label, value string) web.Fact {
		return web.Fact{Label: label, Value: web.Text(web.Money(ctx, value, a.Currency))}
	}
	return web.Facts(fact(web.T(ctx, "Opening balance"), a.Opening), fact(web.T(ctx, "Payments and credits"), a.Shown.Credits),
		fact(web.T(ctx, "Charges"), a.Shown.Charges), fact(web.T(ctx, "Closing balance"), a.Closing))
}

func statementColumns(r *console.Request, o *status.Overview, withAccount bool) []web.Column[statementRow] {
	return []web.Column[statementRow]{
		{Title: web.T(r, "Date"), Cell: func(x statementRow) web.Cell { return web.TimeCell(r, x.At) }},
		{Title: web.T(r, "Account"), Hide: !withAccount, Cell: func(x statementRow) web.Cell { return web.ID(x.account.Label()).WithNote(x.account.Currency) }},
		{Title: web.T(r, "Item"), Cell: func(x statementRow) web.Cell {
			if kind := statement.LineKind(x.Kind); kind == statement.LineOpeningBalance || kind == statement.LineOpeningDebt {
				x.Text = "" // a position in the imported file, which the export has
			}
			return web.Custom(itemWithLink(itemText(r, &x.ActivityRow), web.T(r, "Why?"), whyLink(r, o, &x))).
				WithNote(web.Join(r, loginIfSeveral(o, x.Login), x.Text))
		}},
		{Title: web.T(r, "Amount"), Numeric: true, Cell: func(x statementRow) web.Cell {
			c := web.AmountCell(r, x.Amount, x.account.Currency)
			if c.Text = web.AmountCell(r, x.Shown, x.account.Currency).Text; x.Amount[0] != '-' {
				c.Text = web.LTR(r, "+"+web.Plain(c.Text))
			}
			return c
		}},
		{Title: web.T(r, "Balance"), Numeric: true, Cell: func(x statementRow) web.Cell { return web.AmountCell(r, x.Balance, x.account.Currency) }},
	}
}

func exportColumns(ctx context.Context) []web.Column[statementRow] {
	text := func(title string, numeric bool, value func(x *statementRow) string) web.Column[statementRow] {
		return web.Column[statementRow]{Title: title, Numeric: numeric, Cell: func(x statementRow) web.Cell { return web.Text(value(&x)) }}
	}
	return []web.Column[statementRow]{
		{Title: web.T(ctx, "Date"), Cell: func(x statementRow) web.Cell { return web.TimeCell(ctx, x.At) }},
		text(web.T(ctx, "Account"), false, func(x *statementRow) string { return x.account.Label() }),
		text(web.T(ctx, "Item"), false, func(x *statementRow) string { return itemText(ctx, &x.ActivityRow) }),
		text(web.T(ctx, "Login"), false, func(x *statementRow) string { return x.Login }),
		text(web.T(ctx, "Reference"), false, func(x *statementRow) string { return x.Text }),
		text(web.T(ctx, "Amount"), true, func(x *statementRow) string { return x.Amount }),
		text(web.T(ctx, "Balance"), true, func(x *statementRow) string { return x.Balance }),
		text(web.T(ctx, "Currency"), false, func(x *statementRow) string { return x.account.Currency }),
	}
}

// whyLink leads to the explanation of a row, or for a day's sum to the charges that it has.
func whyLink(r *console.Request, o *status.Overview, x *statementRow) string {
	switch {
	case x.Kind == string(statement.LinePayment), x.Source != "" && !r.Can(access.PersonalRead):
		return ""
	case x.Source != "":
		return frame.Link(o.ID, "why", "entry", x.Source)
	}
	return frame.Link(o.ID, "statement", "account", x.account.ID, "service", x.Subscription, "period", x.At.In(web.LocaleOf(r).Zone).Format(time.DateOnly))
}

func itemText(ctx context.Context, x *care.ActivityRow) string {
	switch kind := statement.LineKind(x.Kind); kind {
	case statement.LinePayment:
		return web.Join(ctx, web.T(ctx, "Payment"), methodName(ctx, x.Method))
	case statement.LineUsage:
		if x.Bytes == 0 {
			return web.T(ctx, "Usage")
		}
		return web.Join(ctx, web.T(ctx, "Usage"), web.Bytes(ctx, x.Bytes))
	case statement.LineFee, statement.LineOneTime, statement.LineOwed:
		return web.Join(ctx, x.Plan, x.Component)
	case statement.LineCredit:
		return web.Join(ctx, web.T(ctx, "Refund for unused days"), x.Plan)
	default:
		return web.T(ctx, cmp.Or(map[statement.LineKind]string{
			statement.LineDebit: web.Mark("One-time charge"), "transfer": web.Mark("Transfer to another account"),
			statement.LineCorrection: web.Mark("Price correction"), statement.LineChargeback: web.Mark("Payment reversed"),
			statement.LineBonus: web.Mark("Bonus"), statement.LineBonusBack: web.Mark("Bonus withdrawn"),
			statement.LineGiven: web.Mark("Credit included in the plan"), statement.LineExpired: web.Mark("Unused credit expired"),
			statement.LineOpeningBalance: web.Mark("Balance brought forward"), statement.LineOpeningDebt: web.Mark("Debt brought forward"),
		}[kind], adjustmentName(x.Kind)))
	}
}

// whyPage explains one charge in the reader's language.
func whyPage(r *console.Request) error {
	if r.Query("entry") == "" {
		return r.Redirect(frame.Link(r.Param("id"), "statement"), "")
	}
	var a why.Answer
	if err := r.Get(web.URL(web.Path("/v1/entries", r.Query("entry"), "why"), "lang", web.LocaleOf(r).Language), &a); err != nil {
		return err
	}
	o, err := frame.Load(r, "account", a.Account, "service", a.Subscription, "limit", "1")
	if err != nil {
		return err
	}
	if o.Account(a.Account).ID == "" {
		return fault.New(fault.NotFound, "", "", web.T(r, "This customer has no such account."), "")
	}
	at, _ := time.Parse(time.RFC3339, a.At) // the zero time is shown as a dash
	facts := []web.Fact{{Label: web.T(r, "Date"), Value: web.TimeCell(r, at)}, {Label: web.T(r, "Account"), Value: web.ID(o.Accounts[0].Label())}}
	if a.Subscription != "" && len(o.Services) == 1 && o.Services[0].Login != "" {
		facts = append(facts, web.Fact{Label: web.T(r, "Login"), Value: web.ID(o.Services[0].Login)})
	}
	for _, tax := range a.Taxes {
		facts = append(facts, web.Fact{
			Label: web.T(r, "Tax included, {percent}", tax.Percent),
			Value: web.Text(web.Money(r, tax.Amount, o.Accounts[0].Currency)),
		})
	}
	check := web.Notice(web.OK, "", web.T(r, "The amount was computed again just now, and is correct."))
	if !a.Explained {
		check = web.Notice(web.Warn, web.T(r, "The amount could not be confirmed."), a.Reason)
	}
	title, month := web.T(r, "Why this amount?"), at.In(web.LocaleOf(r).Zone).Format(monthLayout)
	return r.Render(title, subHeader(r, o, title), panel(paragraph(a.Sentence), web.Facts(facts...), when(!a.Explained || a.Recomputed != "", check),
		row("row", web.Button(web.Action{Label: web.T(r, "Statement"), Href: frame.Link(o.ID, "statement", "account", a.Account, "period", month)}))))
}
