package pages

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

func erasePage(r *console.Request) error {
	d, err := loadDetails(r)
	if err != nil {
		return err
	}
	back := frame.Link(d.ID, "details")
	var duplicates api.List[records.Duplicate]
	if err := r.Get(web.Path(apiPath, d.ID, "duplicates"), &duplicates); err != nil {
		return err
	}
	if r.Form.Confirmed() && r.Submit(web.Path(apiPath, d.ID, "erase"), records.EraseRequest{Keep: r.Form.List("keep")}, nil) {
		return r.Redirect(back, web.T(r, "The personal data was erased."))
	}
	head := web.Head{Title: web.T(r, "Erase personal data"), Back: web.Action{Label: nameOf(r, d.Name), Href: back}}
	return r.Render(head.Title, web.Header(head), eraseForm(d, duplicates.Items, r.Form, back))
}

func duplicateName(ctx context.Context, d records.Duplicate) string {
	kind := map[string]string{"customer": web.T(ctx, "Customer"), "lead": web.T(ctx, "Lead"), "ticket": web.T(ctx, "Ticket")}[d.Kind]
	return web.Join(ctx, kind, cmp.Or(d.Name, d.ID))
}

func duplicateColumns(ctx context.Context) []web.Column[records.Duplicate] {
	type row = records.Duplicate
	return []web.Column[row]{
		{Title: web.T(ctx, "Record"), Cell: func(d row) web.Cell {
			if d.Elsewhere {
				return web.Text(duplicateName(ctx, d))
			}
			return web.Link(duplicateName(ctx, d), web.Path("/console", d.Kind+"s", d.ID))
		}},
		{Title: web.T(ctx, "Same"), Cell: func(d row) web.Cell {
			var fields []string
			for _, field := range d.MatchedBy {
				fields = append(fields, cmp.Or(map[string]string{
					"name": web.T(ctx, "Name"), "tax_number": web.T(ctx, "Tax number"), "tax_id": web.T(ctx, "Tax number"),
					records.ByNameAndAddress: web.T(ctx, "Name and address"),
				}[field], label(ctx, field)))
			}
			return web.Text(web.Join(ctx, fields...))
		}},
		{Title: web.T(ctx, "What happens"), Cell: func(d row) web.Cell {
			switch {
			case d.Erase:
				return web.Tag(web.Warn, web.T(ctx, "Will be erased"))
			case d.Elsewhere:
				return web.Text(web.T(ctx, "Will be kept")).WithNote(web.T(ctx, "It is outside your regions. Tell a colleague."))
			}
			return web.Text(web.T(ctx, "Will be kept")).WithNote(web.T(ctx, "If it is the same person, erase it separately."))
		}},
	}
}

// keepField offers the duplicates that would be erased.
func keepField(ctx context.Context, duplicates []records.Duplicate) web.Field {
	field := web.Field{Name: "keep", Label: web.T(ctx, "Keep these, because they are somebody else's")}
	for _, d := range duplicates {
		if d.Erase {
			field.Options = append(field.Options, web.Option{Value: d.Key(), Label: duplicateName(ctx, d)})
		}
	}
	return field
}

func (d *details) hasServices() bool {
	return slices.ContainsFunc(d.Subscriptions, func(s records.Subscription) bool { return !s.Terminated })
}

func unsettled(a *records.Account) bool { return strings.Trim(a.Balance, "0.") != "" }
