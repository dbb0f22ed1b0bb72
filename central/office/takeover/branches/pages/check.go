package pages

import (
	"cmp"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/takeover/branches"
	"meridian/internal/takeover/check"
	"meridian/internal/web"
)

func ruleOf(name string) check.Rule {
	for _, rule := range check.Rules() {
		if rule.Name == name {
			return rule
		}
	}
	return check.Rule{Title: name}
}

// few joins the first items of a list. The XLSX file has them all.
func few(items []string) string {
	const most = 4
	if len(items) > most {
		items = append(items[:most:most], "…")
	}
	return strings.Join(items, ", ")
}

func (v *view) findingColumns() []web.Column[branches.Finding] {
	type row = branches.Finding
	return []web.Column[row]{
		{Title: web.T(v, "Severity"), Cell: func(f row) web.Cell { return v.tag(f.Severity) }},
		{Title: web.T(v, "Finding"), Cell: func(f row) web.Cell { return web.Text(web.T(v, ruleOf(f.Rule).Title)).WithNote(f.Message) }},
		{Title: web.T(v, "Old account"), Cell: func(f row) web.Cell { return web.Text(few(f.Accounts)).WithNote(few(f.Rows)) }},
		{Title: web.T(v, "Money effect"), Numeric: true, Cell: func(f row) web.Cell { return v.money(f.Amount).WithNote(web.T(v, ruleOf(f.Rule).Effect)) }},
	}
}

// inList carries the list's filters and position to another page.
func (v *view) inList(page string, pairs ...string) string {
	return web.URL(v.page+page, append(pairs, "severity", v.Query("severity"), "rule", v.Query("rule"), "after", v.Query("after"))...)
}

func (v *view) findings() error {
	if v.Query("format") == "xlsx" {
		return v.Relay(v.route + "/findings.xlsx")
	}
	run := v.latest(branches.KindCheck)
	ready := run.State == branches.Done && v.hasPackage()
	top := v.top(branches.KindCheck, v.starter(branches.KindCheck),
		web.Action{Label: web.T(v, "Download as XLSX"), Href: v.page + "/check?format=xlsx", Hide: !ready || !v.Can(access.PersonalRead)})
	if !ready {
		return v.pending(run, top)
	}
	totals := slices.DeleteFunc(slices.Clone(run.Result.Totals), func(t branches.Total) bool { return t.Old == 0 })
	rules := []web.Option{}
	for _, t := range totals {
		rules = append(rules, web.Option{Value: t.Name, Label: web.T(v, ruleOf(t.Name).Title)})
	}
	list := console.List[branches.Finding]{Title: v.branch.Name, Header: top, Path: v.route + "/findings",
		NoExport: true, Empty: web.T(v, "The check found nothing."),
		Filters: []web.Field{
			{Name: "severity", Label: web.T(v, "Severity"), Options: v.options(check.Critical, check.Warning)},
			{Name: "rule", Label: web.T(v, "Rule"), Options: rules},
		},
		Columns: append(v.findingColumns(), web.Column[branches.Finding]{Title: web.T(v, "Waiver"), Cell: v.waiver})}
	if len(totals) == 0 {
		list.Above = result(v, run, nil)
	} else if v.Query("severity")+v.Query("rule")+v.Query("after") == "" {
		list.Above = result(v, run, web.Table([]web.Column[branches.Total]{
			{Title: web.T(v, "Rule"), Cell: func(t branches.Total) web.Cell {
				return web.Link(web.T(v, ruleOf(t.Name).Title), web.URL(v.page+"/check", "rule", t.Name))
			}},
			{Title: web.T(v, "Severity"), Cell: func(t branches.Total) web.Cell { return v.tag(ruleOf(t.Name).Severity) }},
			{Title: web.T(v, "Findings"), Numeric: true, Cell: func(t branches.Total) web.Cell { return v.count(t.Old) }},
			{Title: web.T(v, "Money effect"), Numeric: true, Cell: func(t branches.Total) web.Cell { return v.money(t.OldAmount) }},
		}, totals, ""))
	}
	return list.Serve(v.Request)
}

func (v *view) waiver(f branches.Finding) (c web.Cell) {
	if f.Waiver != nil {
		c = web.Text(f.Waiver.Reason).WithNote(web.Join(v, f.Waiver.By, web.Date(v, f.Waiver.At)))
	}
	if !v.readOnly {
		c.Text, c.Href = cmp.Or(c.Text, web.T(v, "Waive")), v.inList("/waive", "key", f.Key, "of", f.Rule)
	}
	return c
}

// waive accepts a finding, or withdraws its waiver.
func (v *view) waive() error {
	key, back := v.Query("key"), v.inList("/check")
	found, err := matching(v, v.route+"/findings", 1, func(f branches.Finding) bool { return f.Key == key }, "rule", v.Query("of"))
	if err != nil {
		return err
	}
	if len(found) == 0 {
		return fault.Missing("key", key, "the finding", "choose it from the list")
	}
	if v.Submitted() &&
		v.Submit(v.route+"/waivers", branches.WaiveRequest{Keys: []string{key}, Reason: v.Form.Get("reason"),
			Withdraw: v.Form.Confirmed()}, nil) {
		return v.Redirect(back, web.T(v, "The decision was saved."))
	}
	finding := web.Table(v.findingColumns(), found, "")
	if w := found[0].Waiver; w != nil {
		return v.form(web.T(v, "Waiver"), "/check", confirm(v.Form, web.Confirmation{Label: web.T(v, "Withdraw the waiver"), Cancel: back}, w.Reason, finding))
	}
	return v.form(web.T(v, "Waiver"), "/check", fields(v.Form, finding, web.T(v, "Waive"), back,
		web.Field{
			Name: "reason", Label: web.T(v, "Reason"), Required: true, Autofocus: true,
			Hint: web.T(v, "The data then moves as it is. Your name is stored with the reason."),
		}))
}
