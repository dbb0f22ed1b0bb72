package wallet

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change/costcard"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/web"
)

// accountsInFull is the most accounts whose regions the home page asks. More are only listed.
const accountsInFull = 2

func home(r *portal.Request) (templ.Component, error) {
	var all api.List[AccountBalance]
	if err := r.Get(web.URL(balancesRoute, "limit", "10"), &all); err != nil {
		return nil, err
	}
	if len(all.Items) == 0 || len(all.Items) > accountsInFull {
		return web.Group(balanceList(r, web.T(r, "Accounts"), all.Items),
			buttons(web.Action{Label: web.T(r, "All accounts"), Href: accountsPath, Hide: all.Next == ""},
				web.Action{Label: web.T(r, "Invoices"), Href: invoicesPath, Hide: !r.On(portal.Invoices)})), nil
	}
	standings := make([]Standing, len(all.Items))
	for i := range standings {
		if err := r.Get(web.Path(accountsRoute, all.Items[i].ID), &standings[i]); err != nil {
			return nil, err
		}
	}
	return standingCards(r, standings...), nil
}

func accountsPage(r *portal.Request) error {
	var all api.List[AccountBalance]
	if err := r.Get(paged(r, balancesRoute), &all); err != nil {
		return err
	}
	title := web.T(r, "Accounts")
	return r.Render(title, web.Header(web.Head{Title: title}), balanceList(r, "", all.Items), web.Pager(all.Next, false))
}

func balanceList(ctx context.Context, title string, all []AccountBalance) templ.Component {
	return web.Group(list(title, web.T(ctx, "You have no account yet."), db.Column(all, func(a AccountBalance) portal.Item {
		item := portal.Item{Title: a.label(ctx), Value: sum(ctx, a.Balance, a.Currency), Href: web.Path(accountsPath, a.ID)}
		if a.Branch != "" {
			item.Title, item.Note = a.Branch, a.Number
		}
		if a.Stopped {
			item.Tag = web.Tag(web.Bad, web.T(ctx, "Blocked"))
		}
		return item
	})), when(len(all) > 0, smallPrint(web.T(ctx, "These balances may lack recent usage. Open an account for its present state."))))
}

func standingPage(r *portal.Request) error {
	var a Standing
	if err := r.Get(web.URL(web.Path(accountsRoute, r.Param("account")), "after", r.Query("after")), &a); err != nil {
		return err
	}
	title := cmp.Or(a.Branch, a.label(r))
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "All accounts"), Href: accountsPath}}), standingCards(r, a))
}

// standingCards refreshes itself only while a service is about to start, because each refresh asks the region.
func standingCards(r *portal.Request, accounts ...Standing) templ.Component {
	var parts []templ.Component
	container := web.Stack()
	for i := range accounts {
		a := &accounts[i]
		top := web.Group(troubles(r, a, ""), balanceCard(a))
		if len(accounts) > 1 { // above its balance, a notice would seem to belong to the previous account
			top = web.Group(balanceCard(a), troubles(r, a, a.label(r)))
		}
		parts = append(parts, top, buttons(
			web.Action{Label: web.T(r, "Top up"), Href: a.link(payPath), Primary: true},
			web.Action{Label: web.T(r, "Expenses"), Href: a.link(expensesPath), Hide: !r.On(portal.Expenses)},
			web.Action{Label: web.T(r, "Invoices"), Href: invoicesPath, Hide: !r.On(portal.Invoices)}), moneyNotices(r, a), owedList(r, a))
		for k := range a.Services {
			if parts = append(parts, serviceCard(&a.Services[k], a.Currency)); a.Services[k].State == "starting" {
				container = web.Live("standing", 10*time.Second)
			}
		}
		parts = append(parts, when(a.NextBill != nil, inside(web.Card(web.T(r, "Next bill")), costcard.Bill(a.NextBill))))
		parts = append(parts, buttons(web.Action{
			Label: web.T(r, "More services"), Href: web.URL(web.Path(accountsPath, a.ID), "after", a.Next),
			Hide: a.Next == "",
		}))
	}
	return inside(container, parts...)
}

func (a *Standing) outlook(ctx context.Context) string {
	switch {
	case a.CreditLimit != "":
		return web.T(ctx, "You can still spend {amount}. Your credit limit is {limit}.", sum(ctx, a.Available, a.Currency), sum(ctx, a.CreditLimit, a.Currency))
	case a.DaysLeft == nil:
		return ""
	case *a.DaysLeft == 0:
		return web.T(ctx, "Top up today to cover the next fee.")
	case *a.DaysLeft == timeline.MaxDaysLeft:
		return web.T(ctx, "Your fees are covered for a year or more.")
	}
	return web.N(ctx, *a.DaysLeft, "Your fees are covered for about {n} day.", "Your fees are covered for about {n} days.")
}

func moneyNotices(ctx context.Context, a *Standing) templ.Component {
	return web.Group(
		when(!a.AsOf.IsZero(), web.Notice(web.Neutral, "", web.T(ctx, "Usage was last updated {ago}. Newer charges will appear later.", web.Ago(ctx, a.AsOf)))),
		when(a.Promised != "", promiseNotice(ctx, sum(ctx, a.Promised, a.Currency), a.PromisedUntil)))
}

// owedList links a document to its page, and any other open item to its payment.
func owedList(r *portal.Request, a *Standing) templ.Component {
	return when(len(a.OpenItems) > 0, list(web.T(r, "You owe {amount}", sum(r, a.Invoiced, a.Currency)), "",
		db.Column(a.OpenItems, func(x invoices.OpenItem) portal.Item {
			item := portal.Item{Title: x.Kind.Name(r), Note: web.Join(r, x.Number, web.T(r, "due {date}", web.Day(r, x.DueDate))),
				Value: sum(r, x.Open, a.Currency), Href: a.link(payPath, "invoice", x.ID)}
			if x.Kind.IsDocument() && r.On(portal.Invoices) {
				item.Href = web.Path(invoicesPath, x.ID)
			}
			if x.Overdue {
				item.Tag = web.Tag(web.Bad, web.T(r, "Overdue"))
			}
			return item
		})))
}

func promiseNotice(ctx context.Context, amount string, until time.Time) templ.Component {
	return web.Notice(web.Info, "",
		web.T(ctx, "Your promised payment of {amount} ends: {time}. Top up before then to stay connected.", amount,
			web.DateTime(ctx, until)))
}

// troubles has one notice for each thing that is wrong, however many services it stops. Each starts with label, if there is one.
func troubles(r *portal.Request, a *Standing, label string) templ.Component {
	if len(a.Services) == 0 {
		return web.Notice(web.Info, "", web.T(r, "This account has no active service. If you have ordered one, it will appear here once it is connected."))
	}
	var out []templ.Component
	for i := range a.Services {
		x := &a.Services[i]
		same := func(other ServiceStanding) bool { return other.State == x.State && other.Reason == x.Reason }
		if x.Reason == "" || slices.IndexFunc(a.Services, same) < i {
			continue
		}
		tone, lead := web.Warn, ""
		switch x.State {
		case "blocked":
			tone, lead = web.Bad, web.T(r, "Your service is blocked.")
		case "limited":
			lead = web.T(r, "Your service is limited.")
		case "starting":
			tone = web.Info
		default:
			lead = web.T(r, "{login} could not connect.", x.Login)
		}
		if label != "" {
			lead = web.Join(r, label, lead)
		}
		text, fixes := remedy(r, a, x)
		out = append(out, web.Notice(tone, lead, text, fixes...))
	}
	return web.Group(out...)
}

// remedy says what a reason means, with the buttons that fix it.
func remedy(r *portal.Request, a *Standing, x *ServiceStanding) (string, []web.Action) {
	promiseHelps := a.MayPromise != "" && (x.Reason != "unpaid" || amountOf(a.MayPromise) >= amountOf(a.ToPay))
	pay := []web.Action{
		{Label: web.T(r, "Top up"), Href: a.link(payPath), Primary: true},
		{Label: web.T(r, "Pay later"), Href: a.link(promisePath), Hide: !promiseHelps},
	}
	if a.ToPay != "" && x.Reason != "no_money" {
		pay[0].Label = web.T(r, "Pay {amount}", sum(r, a.ToPay, a.Currency))
	}
	ask := []web.Action{support(r)}
	manage := func(label string, needs ...portal.Capability) []web.Action {
		if slices.ContainsFunc(needs, r.On) {
			return []web.Action{{Label: label, Href: web.Path(servicesPath, x.ID)}}
		}
		return ask
	}
	switch x.Reason {
	case "unpaid":
		text := web.T(r, "Your balance does not cover the plan's fee.")
		if x.PaysForUsage {
			text += " " + web.T(r, "Your plan also charges for usage, so pay more than this.")
		}
		return text, pay
	case "no_money":
		return web.T(r, "There is no money left for usage. Bring your balance above zero."), pay
	case "over_limit":
		return web.T(r, "You have reached your credit limit."), pay
	case "debt":
		return web.T(r, "A payment is overdue."), pay[:1] // a promise pays no invoice
	case "payment_on_its_way":
		return web.T(r, "We have your payment. The service starts as soon as it reaches our network."), nil
	case "barred":
		return web.T(r, "We have switched it off. Support can tell you why."), ask
	case "allowance_used":
		return web.T(r, "You have used all that your plan includes."), manage(web.T(r, "Get more"), portal.Packs, portal.PlanChange)
	case "plan_rule":
		return web.T(r, "A rule of your plan applies now, such as its hours."), manage(web.T(r, "See other plans"), portal.PlanChange)
	case "password":
		return web.T(r, "Your router sends a wrong login or password. Check its settings."), manage(web.T(r, "Set a new password"), portal.ServicePassword)
	case "other_device":
		return web.T(r, "We do not recognise the device or line. Tell us if you have a new router."), ask
	case "other_session":
		return web.T(r, "Another device is connected with this login. Switch it off first."), ask
	}
	return web.T(r, "The problem is on our side. Please try again later."), ask
}

func (x *ServiceStanding) tag(ctx context.Context) web.Cell {
	return translated(ctx, map[string]web.Cell{
		"online": web.Tag(web.OK, web.Mark("Online")), "active": web.Tag(web.OK, web.Mark("Active")), "starting": web.Tag(web.Info, web.Mark("Starting")),
		"limited": web.Tag(web.Warn, web.Mark("Limited")), "paused": web.Tag(web.Info, web.Mark("Paused")), "blocked": web.Tag(web.Bad, web.Mark("Blocked")),
	}[x.State])
}

func translated(ctx context.Context, c web.Cell) web.Cell {
	c.Text = web.T(ctx, c.Text)
	return c
}

func (x *ServiceStanding) facts(ctx context.Context, currency money.Currency) []web.Fact {
	return []web.Fact{
		{Label: web.T(ctx, "Login"), Value: web.ID(x.Login)},
		{Label: web.T(ctx, "Online since"), Value: web.TimeCell(ctx, x.OnlineSince), Hide: x.OnlineSince.IsZero()},
		{Label: web.T(ctx, "Resumes on"), Value: web.Link(web.Day(ctx, x.ResumesOn), web.Path(servicesPath, x.ID)), Hide: x.ResumesOn == ""},
		{Label: web.T(ctx, "Pause starts on"), Value: web.Link(web.Day(ctx, x.PausesOn), web.Path(servicesPath, x.ID)), Hide: x.PausesOn == ""},
		{Label: web.T(ctx, "Paid until"), Value: web.Text(web.Date(ctx, x.PaidUntil)), Hide: !x.PaidUntil.After(web.LocaleOf(ctx).Now)},
		{Label: web.T(ctx, "Next fee"), Value: web.Text(web.Join(ctx, sum(ctx, x.NextFee, currency), web.Date(ctx, x.NextFeeAt))), Hide: x.NextFee == ""},
		{Label: web.T(ctx, "Promotion"), Value: web.Text(frame.Promotions(ctx, x.Promotions)), Hide: len(x.Promotions) == 0},
	}
}

func (a AllowanceLeft) text(ctx context.Context) string {
	count := func(n int64) string {
		switch tariff.Unit(a.Unit) {
		case tariff.Bytes:
			return web.Bytes(ctx, n)
		case tariff.Seconds:
			return web.Number(ctx, n/60) + " " + web.T(ctx, "min")
		}
		return web.Number(ctx, n)
	}
	if a.Size == 0 {
		return web.T(ctx, "{left} left", count(a.Left))
	}
	return web.T(ctx, "{left} of {size} left", count(a.Left), count(a.Size))
}

// blockedPage is where a walled garden sends browsers. It is the same for everybody: an address does not prove who asks.
func blockedPage(r *portal.Request) error {
	title := web.T(r, "Your internet access is on hold")
	var ways []string
	if r.On(portal.CardPayments) {
		ways = append(ways, web.T(r, "Sign in and pay by card."))
	}
	if r.On(portal.Vouchers) {
		ways = append(ways, web.T(r, "Sign in and enter a voucher's code."))
	}
	if r.On(portal.PromisedPayments) {
		ways = append(ways, web.T(r, "Cannot pay today? Sign in to see whether you can pay later."))
	}
	return r.Render(title, web.Header(web.Head{Title: title}),
		blocked(append(ways, web.T(r, "To pay elsewhere, give the account number from your contract or invoice."))))
}
