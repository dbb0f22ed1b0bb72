package services

import (
	"slices"
	"strconv"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/database/db"
	"meridian/central/office/sales/changes"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/web"
)

const textContext = web.Context("selfcare/services")

const (
	listPath  = "/my/services"
	orderPath = "/my/orders"
)

func registerPages(p *portal.Portal) {
	const one = listPath + "/{subscription}"
	pages := p.Pages(textContext)
	pages.Nav(portal.Entry{Label: web.Mark("Services"), Path: listPath, Capability: portal.Always, Order: 30, Icon: portal.IconServices})
	pages.Get(listPath, portal.Always, listPage)
	pages.Get(one, portal.Always, onService(servicePage))
	pages.Form(one+"/plan", portal.PlanChange, onService(planPage))
	pages.Get(one+"/parts", portal.PlanChange, onService(partsPage))
	pages.Form(one+"/packs", portal.Packs, onService(func(p *page) error { return extrasPage(p, packs, web.T(p, "Buy a pack")) }))
	pages.Form(one+"/renewal", portal.Packs, onService(renewalPage))
	pages.Form(one+"/turbo", portal.Turbo, onService(func(p *page) error { return extrasPage(p, turbo, web.T(p, "Turbo")) }))
	pages.Form(one+"/pause", portal.Pause, onService(pausePage))
	pages.Form(one+"/pause/{order}", portal.Pause, onService(endPausePage))
	pages.Form(one+"/password", portal.ServicePassword, onService(passwordPage))
	pages.Form(scheduledPath, portal.PlanChange, scheduledPage)
	pages.Get(orderPath+"/{order}", portal.Always, orderPage)
}

// page is a request about one service.
type page struct {
	*portal.Request
	service ServiceDetails
}

func withService(r *portal.Request, id string, serve func(*page) error) error {
	p := &page{Request: r}
	if err := r.Get(web.Path(route, id), &p.service); err != nil {
		return err
	}
	return serve(p)
}

func onService(serve func(*page) error) func(*portal.Request) error {
	return func(r *portal.Request) error { return withService(r, r.Param("subscription"), serve) }
}

func (p *page) route(parts ...string) string {
	return web.Path(web.Path(route, p.service.ID), parts...)
}
func (p *page) link(parts ...string) string {
	return web.Path(web.Path(listPath, p.service.ID), parts...)
}

func (p *page) show(title string, content templ.Component) error {
	back := web.Action{Label: web.Join(p, p.service.Plan.Name, p.service.Login), Href: p.link()}
	return p.Render(title, web.Header(web.Head{Title: title, Back: back}), content)
}

func (p *page) topUp(sum string) web.Action {
	return web.Action{Label: web.T(p, "Top up"), Href: web.URL("/my/pay", "account", p.service.Account, "amount", sum)}
}

func (p *page) obstacle() templ.Component {
	pay := p.topUp("")
	pay.Hide = p.service.Obstacle != suspended
	return web.Notice(web.Warn, "", p.Explain(refusal(p.service.Obstacle)), pay)
}

func (p *page) mayPause() bool {
	return slices.Contains([]string{"", paused, changing}, p.service.Obstacle)
}

func listPage(r *portal.Request) error {
	var list api.List[ServiceSummary]
	if err := r.Get(web.URL(route, "after", r.Query("after")), &list); err != nil {
		return err
	}
	if len(list.Items) == 1 && r.Query("after") == "" {
		return withService(r, list.Items[0].ID, servicePage)
	}
	title := web.T(r, "Services")
	return r.Render(title, web.Header(web.Head{Title: title}),
		scheduledCard(r, func(*ScheduledChange) bool { return true }),
		listView(db.Column(list.Items, func(s ServiceSummary) portal.Item {
			return portal.Item{Title: s.Plan, Note: web.Join(r, s.Branch, s.Login), Href: web.Path(listPath, s.ID)}
		}), list.Next))
}

func burstCard(p *page) templ.Component {
	if p.service.Burst == nil {
		return web.Group()
	}
	return p.service.Burst.Card(p, "")
}

func servicePage(p *page) error {
	s := &p.service
	var actions, recent []portal.Item
	add := func(possible bool, need portal.Capability, path, title, note string) {
		if possible && p.On(need) {
			actions = append(actions, portal.Item{Title: title, Note: note, Href: p.link(path)})
		}
	}
	free := s.Obstacle == ""
	add(free, portal.PlanChange, "plan", web.T(p, "Change plan"), web.T(p, "See the cost before you decide"))
	add(free && len(s.Plan.Parts) > 0, portal.PlanChange, "parts", web.T(p, "End a part"), web.T(p, "See what becomes of the rest of your bundle"))
	add(free && s.HasPacks, portal.Packs, packs, web.T(p, "Buy a pack"), web.T(p, "Add to what your plan includes"))
	add(free && s.RenewsEarly, portal.Packs, "renewal", web.T(p, "Begin the next period now"), web.T(p, "When your volume is used up"))
	add(free && s.HasTurbo, portal.Turbo, turbo, web.T(p, "Turbo"), web.T(p, "More speed for a while"))
	add(p.mayPause(), portal.Pause, "pause", web.T(p, "Holiday pause"), web.T(p, "No fees while you are away"))
	add(s.Obstacle != terminated, portal.ServicePassword, "password", web.T(p, "Network password"), web.T(p, "Your router connects with it"))
	for i := range s.Pauses {
		item := pauseItem(p, &s.Pauses[i])
		item.Href = only(p.On(portal.Pause), p.link("pause"))
		recent = append(recent, item)
	}
	for i := range s.Orders {
		recent = append(recent, orderItem(p, &s.Orders[i]))
	}
	head := web.Head{Title: web.T(p, "Your service"), Details: []string{web.T(p, "Login: {login}", s.Login)}}
	return p.Render(head.Title, web.Header(head),
		scheduledCard(p.Request, func(x *ScheduledChange) bool { return x.Subscription == "" }),
		serviceView(p, actions, recent), timelineCard(p), burstCard(p), viewerTokens(p))
}

func orderPage(r *portal.Request) error {
	var o ServiceOrder
	if err := r.Get(web.Path(orderRoute, r.Param("order")), &o); err != nil {
		return err
	}
	return withService(r, o.Subscription, func(p *page) error {
		title := orderItem(p, &o).Title
		return p.Render(title, web.Header(web.Head{Title: title, Details: []string{p.service.Login, web.DateTime(p, o.PlacedAt)}}), orderView(p, &o))
	})
}

// planPage submits before it looks at obstacles, so that a repeated form leads to its order.
func planPage(p *page) error {
	title, offering, date := web.T(p, "Change plan"), p.Query("offering"), p.Query("date")
	code := p.Query("promo_code")
	var order ServiceOrder
	if preview := otherTerms(p); preview != "" {
		return p.Redirect(preview, "")
	}
	p.Form.Values.Del("date") // termsForm shows both
	p.Form.Values.Del("promo_code")
	switch {
	case p.Submitted() && p.Submit(p.route("plan"), PlanChange{Offering: offering, Date: date, PromoCode: code, Promotion: p.Form.Get("promotion")}, &order):
		if !order.StartsAt.IsZero() {
			return p.Redirect(p.link(), web.T(p, "The change is planned for {time}.", web.DateTime(p, order.StartsAt)))
		}
		return p.Redirect(web.Path(orderPath, order.ID), "")
	case p.service.Obstacle != "":
		return p.show(title, p.obstacle())
	case offering != "":
		var preview PlanPreview
		if err := p.Get(web.URL(p.route("plan-preview"), "offering", offering, "date", date, "promo_code", code), &preview); err != nil {
			back := p.link("plan")
			if code != "" {
				back = web.URL(back, "offering", offering, "date", date)
			} else if date != "" {
				back = web.URL(back, "offering", offering)
			}
			return p.RedirectWith(back, web.Bad, p.Explain(err))
		}
		p.Form.Set("promotion", preview.Promotion)
		return p.show(title, web.Group(leavingNotice(p, offering), previewView(p, &preview)))
	}
	var choices PlanChoices
	if err := p.Get(p.route("plans"), &choices); err != nil {
		return err
	}
	return p.show(title, plansView(p, &choices))
}

func extrasPage(p *page, kind, title string) error {
	in := Purchase{Name: p.Query("name"), Price: p.Form.Get("price")}
	in.Quantity, _ = strconv.ParseInt(p.Query("quantity"), 10, 64) // the route refuses what is not on the list
	var order ServiceOrder
	if p.Submitted() && p.Submit(p.route(kind), in, &order) {
		return p.Redirect(web.Path(orderPath, order.ID), "")
	}
	if p.service.Obstacle != "" {
		return p.show(title, p.obstacle())
	}
	var list api.List[Extra]
	if err := p.Get(p.route(kind), &list); err != nil {
		return err
	}
	var items []portal.Item
	for _, x := range list.Items {
		item := extraItem(p, &x)
		if x.Name == in.Name && x.Quantity == in.Quantity {
			p.Form.Set("price", x.Price)
			return p.show(title, purchaseView(p, kind, item))
		}
		item.Href = web.URL(p.link(kind), "name", x.Name, "quantity", strconv.FormatInt(x.Quantity, 10))
		items = append(items, item)
	}
	return p.show(title, extrasView(p, items))
}

func pausePage(p *page) error {
	f := p.Form
	var cost pauseEstimate
	switch in := web.Bind(p, f, NewHolidayPause{}); {
	case !p.Submitted() || f.WentBack() || !f.Require(p, "from", "until"):
	case f.Confirmed():
		if p.Submit(p.route("pauses"), in, nil) {
			return p.Redirect(p.link("pause"), web.T(p, "The pause is scheduled."))
		}
	case p.Check(p.Get(web.URL(p.route("pause-preview"), "from", in.From, "until", in.Until), &cost)):
		return p.show(web.T(p, "Holiday pause"), pauseCostView(p, &cost))
	}
	var list HolidayPauses
	if err := p.Get(p.route("pauses"), &list); err != nil {
		return err
	}
	if !p.Submitted() {
		f.Set("from", list.Earliest)
	}
	return p.show(web.T(p, "Holiday pause"), pausesView(p, list.Items))
}

func endPausePage(p *page) error {
	id := p.Param("order")
	i := slices.IndexFunc(p.service.Pauses, func(x HolidayPause) bool { return x.ID == id })
	if i < 0 || p.Submitted() && p.Submit(p.route("pauses", id, "end"), struct{}{}, nil) {
		return p.Redirect(p.link("pause"), "")
	}
	return p.show(web.T(p, "Holiday pause"), endPauseView(p, &p.service.Pauses[i]))
}

func passwordPage(p *page) error {
	f := p.Form
	password := f.Values.Get("password")
	if password != f.Values.Get("again") {
		f.Fail("again", web.T(p, "The two passwords differ."))
	}
	var set ServicePasswordSet
	switch {
	case !p.Submitted() || f.Failed() || !p.Submit(p.route("password"), ServicePassword{Password: password}, &set):
		return p.show(web.T(p, "Network password"), passwordView(p))
	case set.Waiting:
		return p.RedirectWith(p.link(), web.Warn, web.T(p, "The new password is saved, but has not reached the network yet. Until it does, the old one works."))
	}
	return p.Redirect(p.link(), web.T(p, "The password is changed. Now enter it in your router."))
}

// termsForm has the day and the promo code of the plan change that is previewed.
func termsForm(p *page) *web.Form {
	date := p.Query("date")
	return web.NewForm("promo_code", p.Query("promo_code"), "date", only(date != changes.PeriodEnd && date != changes.Now, date))
}

// otherTerms returns the address of the preview for a day or a promo code that was typed since the last one, or "".
// A customer never confirms a change whose cost they have not seen.
func otherTerms(p *page) string {
	shown, typed := termsForm(p), p.Form
	date, code := typed.Get("date"), typed.Get("promo_code")
	if date == shown.Get("date") {
		date = p.Query("date")
	}
	if !p.Submitted() || !typed.Checked("show") && date == p.Query("date") && code == shown.Get("promo_code") {
		return ""
	}
	return web.URL(p.link("plan"), "offering", p.Query("offering"), "date", date, "promo_code", code)
}
