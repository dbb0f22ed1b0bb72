package pools

import (
	"cmp"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/region/pool"
	"meridian/internal/web"
	"meridian/internal/web/nocwords"
)

const home = "/console/address-pools"

func registerPages(c *console.Console) {
	pages := c.Pages(textContext)
	pages.Get(home, access.NetworkRead, listPage)
	pages.Form(home+"/edit", access.RadiusConfigure, editPage)
	pages.Form(home+"/remove", access.RadiusConfigure, removePage)
}

// line is one family of a pool.
type line struct {
	*PoolState
	family pool.Family
	ranges string
}

func listPage(r *console.Request) error {
	var list api.List[PoolState]
	if err := r.Get(Path, &list); err != nil {
		return err
	}
	var lines []line
	for i := range list.Items {
		p := &list.Items[i]
		for f, ranges := range []string{strings.Join(p.IPv4, ", "), p.IPv6, p.Delegated} {
			if ranges != "" {
				lines = append(lines, line{p, pool.Family(f), ranges})
			}
		}
	}
	return r.Render(web.T(r, "Address pools"), listView(r, lines))
}

func columns(r *console.Request) []web.Column[line] {
	return []web.Column[line]{
		{Title: web.T(r, "Pool"), Cell: func(l line) web.Cell {
			c := web.ID(l.Name).WithNote(l.Region)
			if r.Can(access.RadiusConfigure) {
				c.Href = web.URL(home+"/edit", "region", l.Region, "name", l.Name)
			}
			return c
		}},
		{Title: web.T(r, "Serves"), Cell: func(l line) web.Cell {
			return web.Text(cmp.Or(l.Serves, web.T(r, "Plans that name no pool"))).WithNote(cmp.Or(strings.Join(l.NAS, ", "), web.T(r, "Every NAS")))
		}},
		{Title: web.T(r, "Addresses"), Cell: func(l line) web.Cell { return web.ID(l.ranges).WithNote(nocwords.PoolFamily(r, l.family.String())) }},
		{Title: web.T(r, "In use"), Cell: func(l line) web.Cell {
			for _, u := range l.Use {
				if u.Family == l.family.String() {
					return nocwords.PoolUse(r, u.Used, u.Size, u.Alarm)
				}
			}
			return web.Tag(web.Neutral, web.T(r, "No figures from the region"))
		}},
	}
}

// find returns the pool that the page's address names, or a zero one if it names none.
func find(r *console.Request) (AddressPool, error) {
	name := PoolName{r.Query("region"), r.Query("name")}
	if name.Name == "" {
		return AddressPool{}, nil
	}
	var list api.List[PoolState]
	if err := r.Get(web.URL(Path, "region", name.Region), &list); err != nil {
		return AddressPool{}, err
	}
	if i := slices.IndexFunc(list.Items, func(p PoolState) bool { return p.PoolName == name }); i >= 0 {
		return list.Items[i].AddressPool, nil
	}
	return AddressPool{}, fault.Missing("name", name.Name, "the pool", "choose one from the list")
}

func editPage(r *console.Request) error {
	p, err := find(r)
	if err != nil {
		return err
	}
	if !r.Submitted() {
		p.DelegatedLength = cmp.Or(p.DelegatedLength, pool.DefaultDelegatedLength)
		p.AlarmPercent = cmp.Or(p.AlarmPercent, pool.DefaultAlarmPercent)
		r.Form.Fill(p)
	} else if in, ok := readForm(r, p.PoolName); ok && r.Submit(Path, in, nil) {
		return r.Redirect(home, web.T(r, "Pool {name} was saved.", in.Name))
	}
	var regions api.List[struct{ Name string }]
	if err := r.Get("/v1/network/regions", &regions); err != nil {
		return err
	}
	var options []web.Option
	for _, region := range regions.Items {
		options = append(options, web.Options(region.Name)...)
	}
	title := web.T(r, "Add a pool")
	if p.Name != "" {
		title = web.T(r, "Pool {name}", p.Name)
	}
	return r.Render(title, formView(title, r.Form, p.PoolName, options))
}

func readForm(r *console.Request, name PoolName) (AddressPool, bool) {
	f := r.Form
	if name.Name == "" {
		f.Require(r, "region", "name")
		name = PoolName{f.Get("region"), f.Get("name")}
		var list api.List[PoolState]
		if r.Get(web.URL(Path, "region", name.Region), &list) == nil && slices.ContainsFunc(list.Items, func(p PoolState) bool { return p.PoolName == name }) {
			f.Fail("name", web.T(r, "The region already has a pool of this name."))
		}
	}
	in := AddressPool{name, web.Bind(r, f, pool.Pool{})}
	return in, !f.Failed()
}

func removePage(r *console.Request) error {
	name := PoolName{r.Query("region"), r.Query("name")}
	if name.Name == "" {
		return r.Redirect(home, "")
	}
	if r.Form.Confirmed() && r.Submit(Path+"/remove", name, nil) {
		return r.Redirect(home, web.T(r, "Pool {name} was removed.", name.Name))
	}
	title := web.T(r, "Remove pool {name}", name.Name)
	return r.Render(title, removeView(title, r.Form))
}
