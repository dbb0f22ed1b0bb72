package vouchers

import (
	"context"
	"strconv"
	"strings"

	"meridian/central/office/kit/console"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// gives says exactly what a card gives, as "24 h · 5 GB".
func gives(ctx context.Context, t *HotspotTerms) string {
	var parts []string
	switch hours, _ := money.Parse(t.Hours); { // an absent limit is 0
	case hours == 0:
	case hours < money.Micro:
		parts = append(parts, web.T(ctx, "{n} min", int64(hours*60/money.Micro)))
	case hours > 24*money.Micro && hours%(24*money.Micro) == 0:
		parts = append(parts, web.N(ctx, int64(hours/(24*money.Micro)), "{n} day", "{n} days"))
	default:
		parts = append(parts, web.T(ctx, "{n} h", web.Decimal(ctx, t.Hours)))
	}
	switch gigabytes, _ := money.Parse(t.Gigabytes); {
	case gigabytes == 0:
	case gigabytes < money.Micro:
		parts = append(parts, web.T(ctx, "{n} MB", int64(gigabytes/1000)))
	default:
		parts = append(parts, web.T(ctx, "{n} GB", web.Decimal(ctx, t.Gigabytes)))
	}
	return web.Join(ctx, parts...)
}

// conditions says on how many devices a card works, and how fast.
func conditions(ctx context.Context, t *HotspotTerms) string {
	text := web.N(ctx, t.Devices, "{n} device", "{n} devices")
	if t.DownMbps != "" {
		text = web.Join(ctx, text, web.T(ctx, "{n} Mbit/s", web.Decimal(ctx, t.DownMbps)))
	}
	return text
}

// batchNote is what the list shows under a batch's title.
func batchNote(ctx context.Context, b *Batch) string {
	if b.Hotspot == nil {
		return b.Region
	}
	return web.Join(ctx, web.T(ctx, "Hotspot cards"), gives(ctx, &b.Hotspot.HotspotTerms), b.Region)
}

// hotspotOf reads the terms in the form of a new batch. They are nil if it is one of top-up vouchers.
func hotspotOf(r *console.Request) *HotspotTerms {
	if r.Query("kind") != "hotspot" {
		return nil
	}
	return new(web.Bind(r, r.Form, struct {
		Hotspot HotspotTerms `json:"hotspot"`
	}{}).Hotspot)
}

func batchKinds(ctx context.Context, hotspot bool) []web.NavLink {
	return []web.NavLink{
		{Label: web.T(ctx, "Top-up vouchers"), Href: listPath + "/new", Current: !hotspot},
		{Label: web.T(ctx, "Hotspot cards"), Href: listPath + "/new?kind=hotspot", Current: hotspot},
	}
}

// addSales adds the sales of hotspot cards to the head of their batch's page.
func addSales(ctx context.Context, head *web.Head, b *Batch) {
	h := b.Hotspot
	if h == nil || b.IssuedAt.IsZero() {
		return
	}
	head.Details = append(head.Details, web.T(ctx, "Sold: {sold} of {size}", h.Sold, b.Size))
	if h.Unpaid > 0 {
		head.Tags = append(head.Tags, web.Tag(web.Warn, web.T(ctx, "Used without a sale: {n}", h.Unpaid)))
	}
	head.Actions = append([]web.Action{
		{Label: web.T(ctx, "Record a sale"), Href: batchLink(b.Number, "sales"), Primary: true, Hide: h.Next == 0 || b.State != stateActive && h.Unpaid == 0},
		{Label: web.T(ctx, "Take cards back"), Href: batchLink(b.Number, "returns"), Hide: h.Sold == 0},
	}, head.Actions...)
}

func methodNames(ctx context.Context) map[string]string {
	return map[string]string{inCash: web.T(ctx, "Paid in cash"), byBank: web.T(ctx, "Paid through the bank"), byDealer: web.T(ctx, "Owed by a dealer"),
		unpaid: web.T(ctx, "Used without a sale"), "": web.T(ctx, "Not sold")}
}

// cardFacts is what is shown of a hotspot card in place of a customer.
func cardFacts(ctx context.Context, c *HotspotCard) []web.Fact {
	facts := []web.Fact{
		{Label: web.T(ctx, "Sale"), Value: web.Text(methodNames(ctx)[c.Sale]).WithNote(c.Dealer)},
		{Label: web.T(ctx, "First use"), Hide: c.FirstUse.IsZero()},
		{Label: web.T(ctx, "End of its time"), Hide: c.Ends.IsZero()},
		{Label: web.T(ctx, "Used at least"), Hide: c.Bytes == 0},
	}
	for i, cell := range []web.Cell{
		web.TimeCell(ctx, c.FirstUse), web.TimeCell(ctx, c.Ends),
		{Text: web.Bytes(ctx, c.Bytes), Export: strconv.FormatInt(c.Bytes, 10)},
	} {
		if !facts[i+1].Hide {
			facts[i+1].Value = cell
		}
	}
	return facts
}

func cardColumns(ctx context.Context) (columns []web.Column[Voucher]) {
	for i, f := range cardFacts(ctx, &HotspotCard{}) {
		columns = append(columns, web.Column[Voucher]{Title: f.Label, Cell: func(v Voucher) web.Cell { return cardFacts(ctx, v.Hotspot)[i].Value }})
	}
	return columns
}

// salePage records a sale or, at the path that ends in "returns", reverses one.
func salePage(r *console.Request) error {
	f, route, selling := r.Form, web.Path(batchesRoute, r.Param("number")), strings.HasSuffix(r.HTTP.URL.Path, "/sales")
	var b Batch
	if err := r.Get(route, &b); err != nil {
		return err
	}
	switch {
	case b.Hotspot == nil:
		return r.Redirect(batchLink(b.Number), "")
	case !r.Submitted():
		if f.Set("method", inCash); selling {
			f.Set("first", strconv.FormatInt(max(b.Hotspot.Next, 1), 10))
		}
	case !f.Require(r, "first"):
	case selling && r.Submit(route+"/sales", web.Bind(r, f, CardSaleRequest{}), nil):
		return r.Redirect(batchLink(b.Number), web.T(r, "The sale is recorded."))
	case !selling && r.Submit(route+"/returns", web.Bind(r, f, CardRange{}), nil):
		return r.Redirect(batchLink(b.Number), web.T(r, "The sale is reversed."))
	}
	head := batchHead(r, &b)
	return r.Render(web.Plain(head.Title), web.Header(head), saleForm(f, &b, selling))
}
