package pages

import (
	"cmp"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/takeover/branches/internal/parity"
	"meridian/central/office/takeover/branches/nextstep"
	"meridian/central/office/takeover/branches/parallel"
	"meridian/internal/takeover/oldreply"
	"meridian/internal/web"
)

// mapList serves one of the three lists of the map step.
func mapList[T any](v *view, list console.List[T]) error {
	keep := v.change(web.T(v, "Keep the old prices"), "/grandfather")
	keep.Primary, keep.Hide = true, keep.Hide || v.next != nextstep.Plans
	list.Title, list.Header = v.branch.Name, v.top(branches.KindMap, keep, v.starter(branches.KindMap))
	if run := v.latest(branches.KindMap); run.State != branches.Done || !v.hasPackage() {
		return v.pending(run, list.Header)
	}
	list.Above = web.Tabs(web.T(v, "Map"), web.NavLink{Label: web.T(v, "Old plans"), Href: v.page + "/map"},
		web.NavLink{Label: web.T(v, "Possible duplicates"), Href: v.page + "/map/duplicates"},
		web.NavLink{Label: web.T(v, "Logins already taken"), Href: v.page + "/map/logins"})
	return list.Serve(v.Request)
}

func (v *view) planColumns() []web.Column[branches.Plan] {
	return []web.Column[branches.Plan]{
		{Title: web.T(v, "Old plan"), Cell: func(p branches.Plan) web.Cell {
			c := web.Text(cmp.Or(p.Name, p.ID))
			if p.Variant {
				c.Note = web.T(v, "With a personal price or speed")
			}
			if p.AddOnOf != "" {
				c.Note = web.Join(v, c.Note, web.T(v, "Add-on"))
			}
			return c
		}},
		{Title: web.T(v, "Price"), Numeric: true, Cell: func(p branches.Plan) web.Cell {
			c := v.money(p.Price).WithNote(web.T(v, p.Period))
			if p.NetPrice {
				c.Note = web.Join(v, c.Note, web.T(v, "plus {rate}% tax", web.Decimal(v, p.TaxRate)))
			}
			if way := cmp.Or(p.Fits, p.Way); way != parallel.Anniversary {
				c.Note = web.Join(v, c.Note, v.way(way))
			}
			if p.Fits != "" {
				c.Note = web.Join(v, c.Note, web.T(v, "as its past shows"))
			}
			if p.PricePerMB != "" && p.PricePerMB != "0.00" {
				c.Note = web.Join(v, c.Note, web.T(v, "{price} per MB after {count} MB", web.Decimal(v, p.PricePerMB), web.Number(v, p.IncludedMB)))
			}
			return c
		}},
		{Title: web.T(v, "Speed"), Cell: func(p branches.Plan) web.Cell {
			var c web.Cell
			if p.DownKbps > 0 {
				c.Text = web.Speed(v, p.DownKbps*1000)
			}
			for _, a := range oldreply.Parse(p.Attributes) {
				c.Note = web.Join(v, c.Note, a.Name)
			}
			return c
		}},
		{Title: web.T(v, "Services"), Numeric: true, Cell: func(p branches.Plan) web.Cell { return v.count(p.Subscriptions) }},
	}
}

func (v *view) plans() error {
	return mapList(v, console.List[branches.Plan]{Path: v.route + "/plans", Columns: append(v.planColumns(),
		web.Column[branches.Plan]{Title: web.T(v, "New plan"), Cell: func(p branches.Plan) web.Cell {
			if p.Offering == "" && p.Subscriptions > 0 {
				return web.Tag(web.Warn, web.T(v, "Not mapped"))
			}
			return web.ID(p.Offering)
		}},
		web.Column[branches.Plan]{Hide: v.readOnly, Cell: func(p branches.Plan) web.Cell {
			return web.Link(web.T(v, "Choose plan"), web.URL(v.page+"/plan", "key", p.Key))
		}})})
}

// matching reads the items of a list that keep accepts, up to most.
func matching[T any](v *view, route string, most int, keep func(T) bool, filters ...string) (items []T, _ error) {
	for after := ""; ; {
		var page api.List[T]
		err := v.Get(web.URL(route, append(filters, "limit", "1000", "after", after)...), &page)
		items = append(items, slices.DeleteFunc(page.Items, func(item T) bool { return !keep(item) })...)
		if after = page.Next; err != nil || after == "" || len(items) >= most {
			return items[:min(len(items), most)], err
		}
	}
}

// maxChoices bounds the rows of a form.
const maxChoices = 1000

func (v *view) mapPlan() error {
	key := v.Query("key")
	if v.Submitted() && v.Submit(v.route+"/plans", branches.MapRequest{Plan: key, Offering: v.Form.Get("offering")}, nil) {
		return v.Redirect(v.page+"/map", web.T(v, "The mapping was saved."))
	}
	plans, err := matching(v, v.route+"/plans", 1, func(p branches.Plan) bool { return p.Key == key })
	if err != nil {
		return err
	}
	if len(plans) == 0 {
		return fault.Missing("key", key, "the plan", "choose it from the list")
	}
	type offering struct{ ID, Name string }
	offerings, err := matching(v, "/v1/catalog/offerings", maxChoices, func(offering) bool { return true })
	if err != nil {
		return err
	}
	options := []web.Option{{Label: web.None}}
	for _, o := range offerings {
		options = append(options, web.Option{Value: o.ID, Label: web.Join(v, o.Name, o.ID)})
	}
	if !v.Submitted() {
		v.Form.Set("offering", plans[0].Offering)
	}
	return v.form(web.T(v, "Choose plan"), "/map", fields(v.Form, web.Table(v.planColumns(), plans, ""), web.T(v, "Save"), v.page+"/map",
		web.Field{
			Name: "offering", Label: web.T(v, "New plan"), Options: options, Required: true,
			Hint: web.T(v, "Its price applies when the period that a subscriber has paid for ends."),
		}))
}

func (v *view) grandfather() error {
	var out branches.Decided
	if v.Form.Confirmed() && v.Submit(v.route+"/plans/grandfather", nil, &out) {
		if len(out.Proposals) > 0 {
			return v.awaitApproval()
		}
		return v.Redirect(v.page+"/map", web.T(v, "The mapping was saved."))
	}
	plans, err := matching(v, v.route+"/plans", maxChoices, func(p branches.Plan) bool { return p.Offering == "" && p.Subscriptions > 0 })
	if err != nil {
		return err
	}
	return v.form(web.T(v, "Keep the old prices"), "/map", confirm(v.Form, web.Confirmation{Label: web.T(v, "Publish plans"), Cancel: v.page + "/map"},
		web.T(v, "Each of these gets a new plan with its old price and speed."), web.Table(v.planColumns(), plans, web.T(v, "Every plan is mapped."))))
}

func (v *view) awaitApproval() error {
	text := web.T(v, "Some plans wait for approval. A second admin must approve them before the dry run.")
	return v.RedirectWith(v.page+"/map", web.Warn, text)
}

func (v *view) duplicates() error {
	type row = branches.Duplicate
	return mapList(v, console.List[row]{Path: v.route + "/duplicates", Personal: true, Empty: web.T(v, "No duplicates were found."), Columns: []web.Column[row]{
		{Title: web.T(v, "Customer"), Cell: func(d row) web.Cell { return web.Text(d.Name).WithNote(d.Customer) }},
		{Title: web.T(v, "May be the same as"), Cell: func(d row) web.Cell {
			if d.Existing {
				return web.Link(cmp.Or(d.OtherName, d.Other), frame.Link(d.Other, "")).WithNote(web.T(v, "Already in Meridian"))
			}
			return web.Text(d.OtherName).WithNote(d.Other)
		}},
		{Title: web.T(v, "Matched by"), Cell: func(d row) web.Cell { return web.Text(v.word(d.MatchedBy)) }},
		{Title: web.T(v, "Decision"), Cell: func(d row) web.Cell { return v.tag(d.Decision) }},
		{Hide: v.readOnly, Cell: func(d row) web.Cell {
			button := func(decision string) web.Action {
				return web.Action{
					Label: v.word(decision), Post: true, Hide: d.Decision == decision,
					Href: web.URL(v.page+"/decide", "key", d.Key, "as", decision, "after", v.Query("after")),
				}
			}
			return web.Custom(links(button(branches.Same), button(branches.Different)))
		}},
	}})
}

func (v *view) decide() error {
	if err := v.Post(v.route+"/duplicates", branches.DecideRequest{Keys: []string{v.Query("key")}, Decision: v.Query("as")}, nil); err != nil {
		return err
	}
	return v.Redirect(web.URL(v.page+"/map/duplicates", "after", v.Query("after")), web.T(v, "The decision was saved."))
}

func (v *view) collisions() error {
	type row = branches.Collision
	return mapList(v, console.List[row]{Path: v.route + "/collisions", Personal: true,
		Empty: web.T(v, "Every subscriber can keep their login."), Columns: []web.Column[row]{
			{Title: web.T(v, "Old login or contract number"),
				Cell: func(c row) web.Cell { return web.ID(cmp.Or(c.Login, c.Number)) }},
			{Title: web.T(v, "Also in the package of"), Cell: func(c row) web.Cell { return web.ID(c.Branch) }},
			{Title: web.T(v, "Login in Meridian"), Cell: func(c row) web.Cell { return web.ID(c.NewLogin) }},
			{Title: web.T(v, "What to do"), Cell: func(c row) web.Cell {
				if c.Number != "" && !c.Blocked {
					return web.Text(web.T(v, parity.CauseOf(parity.SharedNumber).Fix))
				}
				if c.Number != "" {
					return v.tag(branches.Blocked).WithNote(web.T(v, parity.CauseOf(parity.Number).Fix))
				}
				if c.Blocked {
					return v.tag(branches.Blocked).WithNote(web.T(v, "The login is in use in the same region. Change it in the old system."))
				}
				return web.Text(web.T(v, "Nothing. The old login keeps working in this region."))
			}},
		}})
}
