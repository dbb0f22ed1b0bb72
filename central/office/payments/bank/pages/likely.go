package pages

import (
	"context"
	"net/url"
	"slices"

	"meridian/central/api"
	"meridian/central/office/kit/console"
	"meridian/central/office/payments/bank"
	"meridian/internal/web"
)

const likelyPath = queuePath + "/suggestions"

// likelyPage credits the ticked transfers. Each box holds the account that the person saw beside it.
func likelyPage(r *console.Request) error {
	if r.Submitted() {
		var items []map[string]string
		for _, box := range r.Form.Values["items"] {
			v, _ := url.ParseQuery(box) // the route refuses what is missing
			items = append(items, map[string]string{"id": v.Get("id"), "account": v.Get("account"), "invoice": v.Get("invoice")})
		}
		if len(items) == 0 {
			return r.Redirect(queuePath, "")
		}
		var done struct{ Credited, Skipped []string }
		if r.Submit("/v1/bank/suggestions/accept", map[string]any{"items": items, "remember": r.Form.Checked("remember")}, &done) {
			return r.Redirect(queuePath, web.T(r, "Credited: {count}. Skipped, because they seem to be booked already: {skipped}.",
				web.Number(r, len(done.Credited)), web.Number(r, len(done.Skipped))))
		}
	}
	var page api.List[bank.LikelyMatch]
	if err := r.Get(web.URL("/v1/bank/suggestions", "after", r.Query("after")), &page); err != nil {
		return err
	}
	title := web.T(r, "Accept suggestions")
	head := web.Head{Title: title, Back: web.Action{Label: web.T(r, "Unidentified payments"), Href: queuePath}}
	return r.Render(title, web.Header(head), likelyForm(r.Form, likelyColumns(r), page.Items, page.Next))
}

func likelyColumns(r *console.Request) []web.Column[bank.LikelyMatch] {
	type item = bank.LikelyMatch
	return []web.Column[item]{
		{Title: web.T(r, "Date"), Cell: func(m item) web.Cell {
			value := url.Values{"id": {m.ID}, "account": {m.Account}, "invoice": {m.Invoice}}.Encode()
			ticked := !r.Submitted() || slices.Contains(r.Form.Values["items"], value)
			return web.Custom(likelyBox(value, web.Day(r, m.Date), ticked))
		}},
		{Title: web.T(r, "Amount"), Numeric: true, Cell: func(m item) web.Cell { return web.MoneyCell(r, m.Amount, m.Currency) }},
		{Title: web.T(r, "Payer or payee"), Cell: func(m item) web.Cell { return web.Text(m.Party) }},
		{Title: web.T(r, "Purpose"), Cell: func(m item) web.Cell { return web.Text(m.Text) }},
		{Title: web.T(r, "Customer"), Cell: func(m item) web.Cell { return holderCell(r, m.Holder, m.Invoice) }},
		{Title: web.T(r, "Found by"), Cell: func(m item) web.Cell { return web.Text(agreementText(r, m.Agrees)) }},
	}
}

func agreementText(ctx context.Context, ways []string) string {
	labels := map[string]string{
		"number": web.T(ctx, "Number"), "payer": web.T(ctx, "Known payer"),
		"name": web.T(ctx, "Similar name"), "amount": web.T(ctx, "Amount"),
	}
	var texts []string
	for _, way := range ways {
		texts = append(texts, labels[way])
	}
	return web.Join(ctx, texts...)
}
