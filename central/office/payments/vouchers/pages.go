package vouchers

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/care/frame"
	"meridian/central/office/kit/console"
	"meridian/central/office/payments/emergency"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

const textContext = web.Context("vouchers")

const (
	listPath    = "/console/vouchers"
	batchesPath = listPath + "/batches"
	serialsPath = listPath + "/serials"
)

func registerPages(c *console.Console) {
	p := c.Pages(textContext)
	p.Get(listPath, access.VouchersManage, listPage)
	p.Form(listPath+"/new", access.VouchersManage, newPage)
	p.Get(batchesPath+"/{number}", access.VouchersManage, batchPage)
	p.Form(batchesPath+"/{number}/issue", access.VouchersManage, issuePage)
	p.Form(batchesPath+"/{number}/block", access.VouchersManage, blockPage)
	p.Form(batchesPath+"/{number}/sales", access.VouchersManage, salePage)
	p.Form(batchesPath+"/{number}/returns", access.VouchersManage, salePage)
	p.Form(serialsPath+"/{serial}", access.VouchersManage, voucherPage)
	p.Form("/console/customers/{id}/voucher", access.PaymentsTake, redeemPage)
}

func batchLink(number int64, page ...string) string {
	return web.Path(batchesPath, append([]string{strconv.FormatInt(number, 10)}, page...)...)
}

func stateTag(ctx context.Context, state string) web.Cell {
	switch state {
	case stateNew:
		return web.Tag(web.Warn, web.T(ctx, "No codes yet"))
	case stateActive:
		return web.Tag(web.OK, web.T(ctx, "Valid"))
	case stateRedeemed:
		return web.Tag(web.Info, web.T(ctx, "Redeemed"))
	case stateBlocked:
		return web.Tag(web.Bad, web.T(ctx, "Blocked"))
	}
	return web.Tag(web.Neutral, web.T(ctx, "Expired"))
}

func listPage(r *console.Request) error {
	if serial := r.Query("serial"); serial != "" {
		r.Form.Set("serial", serial)
		var v Voucher
		if r.Check(r.Get(web.Path(vouchersRoute, serial), &v)) {
			return r.Redirect(web.Path(serialsPath, v.Serial), "")
		}
	}
	return console.List[Batch]{
		Title: web.T(r, "Vouchers"), Path: batchesRoute, Empty: web.T(r, "There are no vouchers yet. Create a batch."), Above: serialSearch(r.Form),
		Actions: []web.Action{{Label: web.T(r, "New batch"), Href: listPath + "/new", Primary: true}},
		Columns: []web.Column[Batch]{
			{Title: web.T(r, "Batch"), Cell: func(b Batch) web.Cell { return web.Link(web.T(r, "Batch {number}", b.Number), batchLink(b.Number)) }},
			{Title: web.T(r, "Title"), Cell: func(b Batch) web.Cell { return web.Text(b.Name).WithNote(batchNote(r, &b)) }},
			{Title: web.T(r, "Face value"), Numeric: true, Cell: func(b Batch) web.Cell { return web.MoneyCell(r, b.Amount, b.Currency) }},
			{Title: web.T(r, "Quantity"), Numeric: true, Cell: func(b Batch) web.Cell { return web.Text(strconv.FormatInt(b.Size, 10)) }},
			{Title: web.T(r, "Used"), Numeric: true, Cell: func(b Batch) web.Cell { return web.Text(strconv.FormatInt(b.Redeemed, 10)) }},
			{Title: web.T(r, "Last day"), Cell: func(b Batch) web.Cell { return web.Cell{Text: web.Day(r, b.Expires), Export: b.Expires} }},
			{Title: web.T(r, "Status"), Cell: func(b Batch) web.Cell { return stateTag(r, b.State) }},
		},
	}.Serve(r)
}

func newPage(r *console.Request) error {
	f, title := r.Form, web.T(r, "New batch")
	taxes, err := invoices.LoadTaxCodes(r)
	if err != nil {
		return err
	}
	if !r.Submitted() {
		f.Set("hotspot.tax_code", taxes.Default)
		var installation api.Installation
		if err := r.Get("/v1/installation", &installation); err != nil {
			return err
		}
		f.Set("currency", string(installation.Currency))
	} else if f.Require(r, "name", "amount", "currency", "size", "expires") {
		size, err := strconv.ParseInt(f.Decimal("size"), 10, 64)
		if err != nil {
			f.Fail("size", web.T(r, "From 1 to 5000."))
		}
		var b Batch
		in := NewBatch{Name: f.Get("name"), Amount: f.Decimal("amount"),
			Currency: money.Currency(strings.ToUpper(f.Get("currency"))), Size: size, Expires: f.Get("expires"),
			Region: f.Get("region"), Hotspot: hotspotOf(r)}
		if r.Submit(batchesRoute, in, &b) {
			if r.Proposed {
				return r.Redirect(listPath, "")
			}
			return r.Redirect(batchLink(b.Number, "issue"), "")
		}
	}
	regions, err := emergency.RegionOptions(r, web.T(r, "None: only the centre redeems them"))
	if err != nil {
		return err
	}
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Vouchers"), Href: listPath}}),
		newForm(f, regions, taxes, r.Query("kind") == "hotspot"))
}

func batchHead(ctx context.Context, b *Batch) web.Head {
	head := web.Head{Title: web.T(ctx, "Batch {number}", b.Number), Tags: []web.Cell{stateTag(ctx, b.State)},
		Back: web.Action{Label: web.T(ctx, "Vouchers"), Href: listPath},
		Details: []string{b.Name, web.Money(ctx, b.Amount, b.Currency), web.T(ctx, "Used: {used} of {size}", b.Redeemed, b.Size),
			web.T(ctx, "Valid through {date}", web.Day(ctx, b.Expires))}}
	if h := b.Hotspot; h != nil {
		head.Details = slices.Insert(head.Details, 1, gives(ctx, &h.HotspotTerms), conditions(ctx, &h.HotspotTerms))
	}
	return head
}

func customerLink(ctx context.Context, v *Voucher) web.Cell {
	if v.Customer == "" {
		return web.Text("")
	}
	link := web.Link(web.T(ctx, "Customer page"), frame.Link(v.Customer, ""))
	link.Export = v.Customer
	return link
}

func batchPage(r *console.Request) error {
	route := web.Path(batchesRoute, r.Param("number"))
	var b Batch
	if err := r.Get(route, &b); err != nil {
		return err
	}
	head := batchHead(r, &b)
	head.Actions = []web.Action{
		{Label: web.T(r, "Issue the codes"), Href: batchLink(b.Number, "issue"), Primary: true, Hide: b.State != stateNew},
		{Label: web.T(r, "Block the batch"), Href: batchLink(b.Number, "block"), Danger: true, Hide: b.State == stateBlocked},
	}
	if b.Region != "" {
		head.Details = append(head.Details, web.T(r, "Bound to region {name}", b.Region))
	}
	if b.IssuedBy != "" {
		head.Details = append(head.Details, web.T(r, "Issued {time} by {name}", web.DateTime(r, b.IssuedAt), b.IssuedBy))
	}
	addSales(r, &head, &b)
	columns := []web.Column[Voucher]{
		{Title: web.T(r, "Serial number"), Cell: func(v Voucher) web.Cell {
			return web.Cell{Text: v.Serial, Href: web.Path(serialsPath, v.Serial), Code: true}
		}},
		{Title: web.T(r, "Status"), Cell: func(v Voucher) web.Cell { return stateTag(r, v.State).WithNote(v.BlockReason) }},
	}
	if b.Hotspot != nil {
		columns = append(columns, cardColumns(r)...)
	} else {
		columns = append(columns, web.Column[Voucher]{Title: web.T(r, "Customer"), Cell: func(v Voucher) web.Cell { return customerLink(r, &v) }})
	}
	return console.List[Voucher]{
		Title: web.Plain(head.Title), Path: route + "/vouchers", Header: web.Header(head),
		Empty: web.T(r, "No codes yet"), Columns: columns,
	}.Serve(r)
}

func issuePage(r *console.Request) error {
	route := web.Path(batchesRoute, r.Param("number"))
	var issued IssuedBatch
	if r.Submitted() && r.Form.Require(r, "format") && checkBranding(r) && r.Submit(route+"/issue", nil, &issued) {
		if len(issued.Cards) > 0 {
			return download(r, &issued)
		}
		r.Check(errIssued()) // the form was submitted twice
	}
	var b Batch
	if err := r.Get(route, &b); err != nil {
		return err
	}
	if !r.Submitted() {
		if b.State != stateNew {
			return r.Redirect(batchLink(b.Number), "")
		}
		r.Form.Set("format", "pdf")
	}
	head := batchHead(r, &b)
	return r.Render(web.Plain(head.Title), web.Header(head), issueForm(r.Form, &b))
}

func download(r *console.Request, issued *IssuedBatch) error {
	extension, mediaType, write := "pdf", "application/pdf", brandingOf(r).writePDF
	if r.Form.Get("format") == "csv" {
		extension, mediaType, write = "csv", "text/csv; charset=utf-8", writeCSV
	}
	var file bytes.Buffer
	if err := write(r, &file, issued); err != nil {
		return fmt.Errorf("write the vouchers' file: %w", err)
	}
	r.W.Header().Set("Cache-Control", "no-store")
	return r.Download(fmt.Sprintf("vouchers-%d.%s", issued.Batch.Number, extension), mediaType, file.Bytes())
}

// blocked submits the form that blocks the batch or voucher of a route, and reports success.
func blocked(r *console.Request, route string) bool {
	return r.Submitted() && r.Form.Require(r, "reason") && r.Submit(route+"/block", map[string]string{"reason": r.Form.Get("reason")}, nil)
}

func blockPage(r *console.Request) error {
	route := web.Path(batchesRoute, r.Param("number"))
	var b Batch
	if err := r.Get(route, &b); err != nil {
		return err
	}
	if blocked(r, route) {
		return r.Redirect(batchLink(b.Number), web.T(r, "The batch is blocked."))
	}
	head := batchHead(r, &b)
	return r.Render(web.Plain(head.Title), web.Header(head), blockForm(r.Form, web.T(r, "Block the batch"), batchLink(b.Number)))
}

func voucherPage(r *console.Request) error {
	route := web.Path(vouchersRoute, r.Param("serial"))
	if blocked(r, route) {
		return r.Redirect(web.Path(serialsPath, r.Param("serial")), web.T(r, "The voucher is blocked."))
	}
	var v Voucher
	if err := r.Get(route, &v); err != nil {
		return err
	}
	head := web.Head{Title: web.T(r, "Serial number {serial}", web.LTR(r, v.Serial)), Tags: []web.Cell{stateTag(r, v.State)},
		Back: web.Action{Label: web.T(r, "Batch {number}", v.Batch), Href: batchLink(v.Batch)}}
	facts := []web.Fact{
		{Label: web.T(r, "Face value"), Value: web.MoneyCell(r, v.Amount, v.Currency)},
		{Label: web.T(r, "Last day"), Value: web.Text(web.Day(r, v.Expires))},
		{Label: web.T(r, "Reason"), Value: web.Text(v.BlockReason), Hide: v.BlockReason == ""},
		{Label: web.T(r, "Customer"), Value: customerLink(r, &v), Hide: v.Customer == ""},
	}
	if v.Hotspot != nil {
		facts = append(facts, cardFacts(r, v.Hotspot)...)
	}
	return r.Render(web.Plain(head.Title), web.Header(head), voucherView(r, &v, facts))
}

func redeemPage(r *console.Request) error {
	f, title := r.Form, web.T(r, "Redeem a voucher")
	o, err := frame.Load(r)
	if err != nil {
		return err
	}
	back := frame.Link(o.ID, "")
	var v Voucher
	in := Redemption{Account: f.Get("account"), Code: f.Get("code"), Lost: isSerial(f.Get("code"))}
	if r.Submitted() && f.Require(r, "account", "code") && r.Submit(vouchersRoute+"/redeem", in, &v) {
		return r.Redirect(back, web.T(r, "The voucher of {amount} was redeemed.", web.Money(r, v.Amount, v.Currency)))
	}
	head := web.Header(web.Head{Title: title, Back: web.Action{Label: frame.Title(r, o), Href: back}})
	if len(o.Accounts) == 0 {
		return r.Render(title, head, web.Empty(web.T(r, "This customer has no account yet.")))
	}
	accounts := make([]web.Option, len(o.Accounts))
	for i, a := range o.Accounts {
		accounts[i] = web.Option{Value: a.ID, Label: web.Join(r, a.Label(), a.Currency)}
	}
	f.Set("account", cmp.Or(f.Get("account"), accounts[0].Value))
	return r.Render(title, head, redeemForm(f, accounts, back))
}
