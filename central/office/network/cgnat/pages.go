package cgnat

import (
	"cmp"
	"strconv"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("cgnat")

const home = "/console/nat-rules"

func registerPages(c *console.Console) {
	pages := c.Pages(textContext)
	pages.Get(home, access.NetworkRead, listPage)
	pages.Form(home+"/add", access.RadiusConfigure, addPage)
	pages.Form(home+"/end", access.RadiusConfigure, endPage)
	pages.Form(home+"/remove", access.RadiusConfigure, removePage)
}

func listPage(r *console.Request) error {
	var rules api.List[NATRule]
	if err := r.Get(path, &rules); err != nil {
		return err
	}
	return r.Render(web.T(r, "NAT rules"), listView(r, rules.Items))
}

func (n NATRuleName) page(action string) string {
	return web.URL(home+"/"+action, "region", n.Region, "name", n.Name)
}

func columns(r *console.Request) []web.Column[NATRule] {
	exact := func(t *time.Time) web.Cell {
		if t == nil {
			return web.Cell{}
		}
		return web.Cell{Text: web.Timestamp(r, *t), NoWrap: true}
	}
	return []web.Column[NATRule]{
		{Title: web.T(r, "Rule"), Cell: func(n NATRule) web.Cell { return web.ID(n.Name).WithNote(n.Region) }},
		{Title: web.T(r, "Private addresses"), Cell: func(n NATRule) web.Cell { return web.ID(n.Private).WithNote(cmp.Or(n.NAS, web.T(r, "Every NAS"))) }},
		{Title: web.T(r, "Public addresses"), Cell: func(n NATRule) web.Cell {
			return web.ID(n.Public).WithNote(web.T(r, "Each shared by {count}", strconv.Itoa(n.SharedBy)))
		}},
		{Title: web.T(r, "Ports for each address"), Cell: func(n NATRule) web.Cell {
			return web.ID(strconv.Itoa(n.Ports)).WithNote(web.T(r, "From port {port}", strconv.Itoa(n.FirstPort)))
		}},
		{Title: web.T(r, "In use since"), Cell: func(n NATRule) web.Cell { return exact(n.From) }},
		{Title: web.T(r, "In use until"), Cell: func(n NATRule) web.Cell { return exact(n.Until) }},
		{Cell: func(n NATRule) web.Cell { return web.Custom(actions(n.NATRuleName, r.Can(access.RadiusConfigure))) }},
	}
}

func addPage(r *console.Request) error {
	if f := r.Form; !r.Submitted() {
		f.Set("first_port", strconv.Itoa(defaultFirstPort))
	} else if in := web.Bind(r, f, NATRule{}); f.Require(r, "region", "name", "private", "public", "ports") && !f.Failed() && r.Submit(path, in, nil) {
		return r.Redirect(home, web.T(r, "Rule {name} was saved.", in.Name))
	}
	var regions api.List[struct{ Name string }]
	if err := r.Get("/v1/network/regions", &regions); err != nil {
		return err
	}
	var options []web.Option
	for _, region := range regions.Items {
		options = append(options, web.Options(region.Name)...)
	}
	return r.Render(web.T(r, "Add a rule"), addView(r.Form, options))
}

func endPage(r *console.Request) error {
	name := NATRuleName{r.Query("region"), r.Query("name")}
	if name.Name == "" {
		return r.Redirect(home, "")
	}
	if r.Submitted() {
		if in := web.Bind(r, r.Form, NATRuleEnd{NATRuleName: name}); !r.Form.Failed() && r.Submit(path+"/end", in, nil) {
			return r.Redirect(home, web.T(r, "Rule {name} was saved.", name.Name))
		}
	}
	title := web.T(r, "End rule {name}", name.Name)
	return r.Render(title, endView(title, r.Form))
}

func removePage(r *console.Request) error {
	name := NATRuleName{r.Query("region"), r.Query("name")}
	if name.Name == "" {
		return r.Redirect(home, "")
	}
	if r.Form.Confirmed() && r.Submit(path+"/remove", name, nil) {
		return r.Redirect(home, web.T(r, "Rule {name} was removed.", name.Name))
	}
	title := web.T(r, "Remove rule {name}", name.Name)
	return r.Render(title, removeView(title, r.Form))
}
