package screening

import (
	"cmp"
	"context"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// word returns the text of a field, a blocklist reason or a rule's condition.
func word(ctx context.Context, code string) string {
	return web.T(ctx, cmp.Or(map[string]string{
		"document": web.Mark("Document number"), "tax_number": web.Mark("Tax number"), "phone": web.Mark("Phone"),
		"email": web.Mark("E-mail"), "name": web.Mark("Full name"),
		"fraud": web.Mark("Fraud"), "abuse": web.Mark("Network abuse"), "legal": web.Mark("Legal order"), "other": web.Mark("Another reason"),
		whenDebt: web.Mark("Unpaid debt"), whenWrittenOff: web.Mark("Debt written off"), whenNoDocument: web.Mark("No document or tax number"),
		whenCompany: web.Mark("Company"), whenTenure: web.Mark("Months as a customer"),
		"blocklist": web.Mark("Blocklist"), "otherwise": web.Mark("No rule applies"),
	}[code], code))
}

func options(ctx context.Context, codes ...string) []web.Option {
	return db.Column(codes, func(code string) web.Option { return web.Option{Value: code, Label: word(ctx, code)} })
}

func debtsText(ctx context.Context, debts []Debt) string {
	return web.Join(ctx, db.Column(debts, func(d Debt) string {
		if d.WrittenOff {
			return web.T(ctx, "{amount} written off", web.Money(ctx, d.Amount, d.Currency))
		}
		return web.Money(ctx, d.Amount, d.Currency)
	})...)
}

// FindingsView shows an applicant's blocklist entries, duplicates and debts.
func FindingsView(ctx context.Context, f Findings) templ.Component {
	return findingsView(ctx, &f, false)
}

func findingsView(ctx context.Context, f *Findings, mayRemove bool) templ.Component {
	var parts []templ.Component
	for _, b := range f.Blocked {
		parts = append(parts, web.Notice(web.Bad, web.T(ctx, "On the blocklist."), web.Join(ctx, word(ctx, b.Kind), b.Hint, word(ctx, b.Reason), b.Reference),
			web.Action{Label: web.T(ctx, "Remove"), Href: web.Path(blocklistPath, b.ID, "remove"), Hide: !mayRemove}))
	}
	if len(f.Debts) > 0 {
		parts = append(parts, web.Notice(web.Warn, word(ctx, whenDebt), debtsText(ctx, f.Debts)))
	}
	if f.Elsewhere > 0 {
		parts = append(parts,
			web.Notice(web.Warn, "", web.T(ctx, "A customer outside your regions has the same details. Ask a colleague who sees all regions.")))
	}
	if len(f.Duplicates) > 0 {
		parts = append(parts, web.Table(duplicateColumns(ctx), f.Duplicates, ""))
	}
	if len(parts) == 0 {
		return web.Notice(web.OK, "", web.T(ctx, "No duplicates, and nothing on the blocklist."))
	}
	return web.Group(parts...)
}

func duplicateColumns(ctx context.Context) []web.Column[Duplicate] {
	return []web.Column[Duplicate]{
		{Title: web.T(ctx, "Possible duplicate"), Cell: func(d Duplicate) web.Cell {
			link := web.Link(cmp.Or(d.Name, d.Customer), frame.Link(d.Customer, ""))
			if !d.InService {
				link.Note = web.T(ctx, "No running service")
			}
			return link
		}},
		{Title: web.T(ctx, "Same details"), Cell: func(d Duplicate) web.Cell {
			return web.Text(web.Join(ctx, db.Column(d.MatchedBy, func(field string) string { return word(ctx, field) })...))
		}},
		{Title: word(ctx, whenDebt), Cell: func(d Duplicate) web.Cell {
			if len(d.Debts) == 0 {
				return web.Cell{}
			}
			return web.Tag(web.Bad, debtsText(ctx, d.Debts))
		}},
	}
}

func stateTag(ctx context.Context, state string) web.Cell {
	return map[string]web.Cell{
		Pending: web.Tag(web.Info, web.T(ctx, "Asking the outside service")), Manual: web.Tag(web.Warn, web.T(ctx, "Finance must decide")),
		Decided: web.Tag(web.OK, web.T(ctx, "Check passed")), Declined: web.Tag(web.Bad, web.T(ctx, "Applicant declined")),
	}[state]
}

// classOptions lists the credit classes. It is empty for a user who may not read them.
func classOptions(r *console.Request) []web.Option {
	var classes api.List[postpaid.CreditClass]
	_ = r.Get("/v1/credit-classes", &classes) // the pages then show ids
	return db.Column(classes.Items, func(c postpaid.CreditClass) web.Option { return web.Option{Value: c.ID, Label: web.T(r, c.Name)} })
}

func className(classes []web.Option, id string) web.Cell {
	if i := slices.IndexFunc(classes, func(o web.Option) bool { return o.Value == id }); i >= 0 {
		return web.Text(classes[i].Label)
	}
	return web.Text(id)
}

func basis(ctx context.Context, k *CreditCheck) web.Cell {
	cell := web.Text(cmp.Or(k.DecidedBy, word(ctx, k.Rule)))
	if k.Source == byOutside {
		cell.Text = web.T(ctx, "Outside service")
	}
	if k.Problem != "" {
		cell.Note = web.T(ctx, "The outside service failed: {problem}", k.Problem)
	}
	return cell
}

// CreditView shows a credit check. It links the page on which it can be decided.
func CreditView(r *console.Request, k CreditCheck) templ.Component {
	link := web.Link(web.T(r, "Decide manually"), web.Path(checksPath, k.ID))
	return web.Facts(
		web.Fact{Label: web.T(r, "Status"), Value: stateTag(r, k.State)},
		web.Fact{Label: web.T(r, "Credit class"), Value: className(classOptions(r), k.Class), Hide: k.Class == ""},
		web.Fact{Label: web.T(r, "Based on"), Value: basis(r, &k), Hide: k.State == Pending},
		web.Fact{Label: web.T(r, "Decision"), Value: link, Hide: !mayDecide(r, &k) || r.HTTP.URL.Path == link.Href},
	)
}

func mayDecide(r *console.Request, k *CreditCheck) bool {
	return r.Can(access.CreditWrite) && k.ID != "" && k.Account == ""
}
