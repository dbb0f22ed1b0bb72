// Package pages lists likely duplicates, points to them on the customer's page, and merges two customers.
package pages

import (
	"cmp"
	"context"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/care/status"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/central/office/takeover/merging"
	"meridian/internal/web"
)

const textContext = web.Context("merging/pages")

const (
	customersPath = "/console/customers"
	listPath      = customersPath + "/duplicates"
)

// Register adds the pages.
func Register(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(listPath, access.PersonalRead, listPage)
	p.Post(customersPath+"/{id}/different", access.CustomersWrite, markDifferent)
	p.Form(customersPath+"/{id}/merge", access.CustomersErase, mergePage)
	console.Extend(p, frame.Card(duplicatesNotice))
	console.Extend(p, frame.Alert(mergedNotice))
	console.Extend(p, care.EventText(eventText))
}

func reason(ctx context.Context, by string) string {
	return web.T(ctx, map[string]string{
		"document": web.Mark("Identity document"), "tax_id": web.Mark("Tax number"), "phone": web.Mark("Phone"), "email": web.Mark("E-mail"),
		records.ByNameAndAddress: web.Mark("Name and address"),
	}[by])
}

// decisions offers to merge the other customer into the first, or to keep them apart.
func decisions(ctx context.Context, r *console.Request, d merging.DuplicateCustomers, back string) []web.Action {
	write := r.Can(access.CustomersWrite)
	return []web.Action{
		{Label: web.T(ctx, "Compare and merge"), Href: frame.Link(d.Other, "merge", "into", d.Customer), Hide: !write || !r.Can(access.CustomersErase)},
		{Label: web.T(ctx, "Different people"), Href: frame.Link(d.Customer, "different", "other", d.Other, "back", back), Post: true, Hide: !write},
	}
}

func listPage(r *console.Request) error {
	type row = merging.DuplicateCustomers
	title := web.T(r, "Possible duplicates")
	return console.List[row]{
		Title: title, Path: merging.PairsPath, Personal: true,
		Header: web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Customers"), Href: customersPath}}),
		Empty:  web.T(r, "No two customers share a document, a contact, or a name and an address."),
		Columns: []web.Column[row]{
			{Title: web.T(r, "Customer"), Cell: func(d row) web.Cell { return web.Link(d.Name, frame.Link(d.Customer, "")).WithNote(d.Customer) }},
			{Title: web.T(r, "May be the same as"), Cell: func(d row) web.Cell { return web.Link(d.OtherName, frame.Link(d.Other, "")).WithNote(d.Other) }},
			{Title: web.T(r, "Matched by"), Cell: func(d row) web.Cell { return web.Text(reason(r, d.MatchedBy)) }},
			{Cell: func(d row) web.Cell { return web.Custom(buttons(decisions(r, r, d, "list"))) }},
		},
	}.Serve(r)
}

func markDifferent(r *console.Request) error {
	back := frame.Link(r.Param("id"), "")
	if r.Query("back") == "list" {
		back = listPath
	}
	if err := r.Post(merging.PairsPath+"/different", merging.CustomerPair{Customer: r.Param("id"), Other: r.Query("other")}, nil); err != nil {
		return err
	}
	return r.Redirect(back, web.T(r, "They are no longer listed as possible duplicates."))
}

func duplicatesNotice(ctx context.Context, r *console.Request, o *status.Overview) templ.Component {
	var found api.List[merging.DuplicateCustomers]
	if !r.Can(access.PersonalRead) || r.Get(web.URL(merging.PairsPath, "customer", o.ID, "limit", "3"), &found) != nil {
		return nil
	}
	var notices []templ.Component
	for _, d := range found.Items {
		actions := append([]web.Action{{Label: web.T(ctx, "Open that customer"), Href: frame.Link(d.Other, "")}}, decisions(ctx, r, d, "")...)
		notices = append(notices,
			web.Notice(web.Info, "", web.T(ctx, "{name} may be the same customer. Matched by: {reason}.", d.OtherName,
				reason(ctx, d.MatchedBy)), actions...))
	}
	return web.Group(notices...)
}

func mergedNotice(ctx context.Context, r *console.Request, o *status.Overview) templ.Component {
	var record records.Record
	if o.AccountCount > 0 || r.Get(web.Path("/v1/customers", o.ID), &record) != nil || record.MergedInto == "" {
		return nil
	}
	return web.Notice(web.Warn, "", web.T(ctx, "This record was merged into another customer, who has its accounts and history."),
		web.Action{Label: web.T(ctx, "Open that customer"), Href: frame.Link(record.MergedInto, ""), Primary: true})
}

func eventText(ctx context.Context, e *care.HistoryEntry) string {
	switch e.Kind {
	case string(records.Merged):
		return web.T(ctx, "Record merged into another customer")
	case string(records.Absorbed):
		return web.T(ctx, "Duplicate merged into this customer")
	}
	return ""
}

func nameOf(r *records.Record) string { return cmp.Or(r.Name, r.ID) }

// The API's refusals that staff can meet on these pages. The console translates them.
var _ = []string{
	web.Mark("the record was merged into another customer"), web.Mark("use that customer, whom a search for this id finds"),
	web.Mark("a customer cannot be merged with themselves"), web.Mark("choose another customer"),
	web.Mark("the duplicate is part of a company's structure"), web.Mark("merge in the other direction, or take it out of the structure first"),
	web.Mark("one is a person and the other a company"), web.Mark("keep them as two customers"),
	web.Mark("their tax numbers differ"), web.Mark("their identity documents differ"), web.Mark("if they are the same, correct or remove one number first"),
	web.Mark("together they have more than 10 contacts of one kind, or more than 20 tags"), web.Mark("remove some first"),
	web.Mark("one of the customers has a consolidated invoice"),
	web.Mark("turn it off in the billing profile, merge, and turn it on again if it should cover all accounts"),
}
