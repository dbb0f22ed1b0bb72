package cashdesk

import (
	"context"
	"fmt"
	"strconv"

	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

func shiftRoute(number int64, action string) string {
	return web.Path("/v1/cash/shifts", strconv.FormatInt(number, 10), action)
}

func shiftTag(ctx context.Context, h *Shift) web.Cell {
	switch {
	case h.ClosedAt.IsZero():
		return web.Tag(web.Info, web.T(ctx, "Open"))
	case h.Differs:
		return web.Tag(web.Bad, web.T(ctx, "Count differs"))
	}
	return web.Tag(web.OK, web.T(ctx, "Closed"))
}

// perCurrency shows one figure of each drawer.
func perCurrency(ctx context.Context, figure func(Drawer) string) func(Shift) web.Cell {
	return func(h Shift) web.Cell {
		if len(h.Drawers) == 1 {
			return web.MoneyCell(ctx, figure(h.Drawers[0]), h.Drawers[0].Currency)
		}
		var parts []string
		for _, d := range h.Drawers {
			if amount := figure(d); amount != "" {
				parts = append(parts, web.Money(ctx, amount, d.Currency))
			}
		}
		return web.Text(web.Join(ctx, parts...))
	}
}

func shiftsPage(r *console.Request) error {
	return console.List[Shift]{
		Title: web.T(r, "Shifts"), Path: "/v1/cash/shifts", Header: top(r, web.Head{}), Empty: web.T(r, "No shift has been opened yet."),
		Filters: []web.Field{{Name: "cashier", Label: web.T(r, "Cashier or desk")}, {Name: "state", Label: web.T(r, "Status"), Options: []web.Option{
			{Value: "open", Label: web.T(r, "Open")}, {Value: "closed", Label: web.T(r, "Closed")}, {Value: "differs", Label: web.T(r, "Count differs")}}}},
		Columns: []web.Column[Shift]{
			{Title: web.T(r, "Shift"), Cell: func(h Shift) web.Cell { return web.Link(web.T(r, "Shift {number}", h.Number), shiftLink(h.Number)) }},
			{Title: web.T(r, "Cashier"), Cell: func(h Shift) web.Cell { return web.Text(h.Cashier).WithNote(h.Desk) }},
			{Title: web.T(r, "Start"), Cell: func(h Shift) web.Cell { return web.TimeCell(r, h.OpenedAt) }},
			{Title: web.T(r, "End"), Cell: func(h Shift) web.Cell { return web.TimeCell(r, h.ClosedAt) }},
			{Title: web.T(r, "Received"), Numeric: true, Cell: perCurrency(r, func(d Drawer) string { return d.Received })},
			{Title: web.T(r, "Difference"), Numeric: true, Cell: perCurrency(r, func(d Drawer) string { return d.Difference })},
			{Title: web.T(r, "Status"), Cell: func(h Shift) web.Cell { return shiftTag(r, &h) }},
		},
	}.Serve(r)
}

func drawerColumns(ctx context.Context, counted bool) []web.Column[Drawer] {
	figure := func(title string, hide bool, amount func(Drawer) string) web.Column[Drawer] {
		return web.Column[Drawer]{Title: title, Numeric: true, Hide: hide, Cell: func(d Drawer) web.Cell { return web.MoneyCell(ctx, amount(d), "") }}
	}
	return []web.Column[Drawer]{
		{Title: web.T(ctx, "Currency"), Cell: func(d Drawer) web.Cell { return web.ID(d.Currency) }},
		figure(web.T(ctx, "Receipts"), false, func(d Drawer) string { return strconv.Itoa(d.Receipts) }),
		figure(web.T(ctx, "Opening float"), false, func(d Drawer) string { return d.Float }),
		figure(web.T(ctx, "Received"), false, func(d Drawer) string { return d.Received }),
		figure(web.T(ctx, "Handed back"), false, func(d Drawer) string { return d.Reversed }),
		figure(web.T(ctx, "Paid out"), false, func(d Drawer) string { return d.PaidOut }),
		figure(web.T(ctx, "Expected"), false, func(d Drawer) string { return d.Expected }),
		figure(web.T(ctx, "Counted"), !counted, func(d Drawer) string { return d.Counted }),
		figure(web.T(ctx, "Difference"), !counted, func(d Drawer) string { return d.Difference }),
	}
}

func entryColumns(ctx context.Context) []web.Column[Receipt] {
	return []web.Column[Receipt]{
		{Title: web.T(ctx, "Number"), Cell: func(e Receipt) web.Cell {
			if e.Payout {
				return web.ID(e.Number)
			}
			return web.Cell{Text: e.Number, Href: web.Path(receiptsPath, e.ID), Code: true}
		}},
		{Title: web.T(ctx, "Time"), Cell: func(e Receipt) web.Cell { return web.TimeCell(ctx, e.At) }},
		{Title: web.T(ctx, "Customer"), Cell: func(e Receipt) web.Cell { return customerLink(&e) }},
		{Title: web.T(ctx, "Account"), Cell: func(e Receipt) web.Cell { return web.ID(e.AccountNumber) }},
		{Title: web.T(ctx, "Amount"), Numeric: true, Cell: func(e Receipt) web.Cell {
			if e.Reversal || e.Payout {
				e.Amount = "-" + e.Amount
			}
			return web.MoneyCell(ctx, e.Amount, "")
		}},
		{Title: web.T(ctx, "Currency"), Cell: func(e Receipt) web.Cell { return web.ID(e.Currency) }},
		{Title: web.T(ctx, "Status"), Cell: func(e Receipt) web.Cell {
			switch {
			case e.Payout:
				return web.Tag(web.Warn, web.T(ctx, "Paid out"))
			case e.Reversal:
				return web.Tag(web.Warn, web.T(ctx, "Reversal"))
			case !e.ReversedAt.IsZero():
				return web.Tag(web.Neutral, web.T(ctx, "Reversed"))
			}
			return web.Tag(web.OK, web.T(ctx, "Paid"))
		}},
	}
}

// shiftPage is the shift report.
func shiftPage(r *console.Request) error {
	var h Shift
	if err := r.Get(web.Path("/v1/cash/shifts", r.Param("number")), &h); err != nil {
		return err
	}
	head := web.Head{Title: web.T(r, "Shift {number}", h.Number), Tags: []web.Cell{shiftTag(r, &h)},
		Back:    web.Action{Label: web.T(r, "Shifts"), Href: shiftsPath},
		Details: []string{h.Cashier, h.Desk, web.T(r, "Opened {time}", web.DateTime(r, h.OpenedAt))},
		Actions: []web.Action{{Label: web.T(r, "Close the shift"), Href: shiftLink(h.Number, "close"), Hide: !h.ClosedAt.IsZero()}}}
	if !h.ClosedAt.IsZero() {
		head.Details = append(head.Details, web.T(r, "Closed {time} by {name}", web.DateTime(r, h.ClosedAt), h.ClosedBy))
	}
	return console.List[Receipt]{Title: web.Plain(head.Title), Path: shiftRoute(h.Number, "entries"), Header: web.Header(head), Above: shiftSummary(&h),
		Columns: entryColumns(r), Personal: true, Empty: web.T(r, "No cash has been taken in this shift.")}.Serve(r)
}

func countField(i int) string { return fmt.Sprintf("counted[%d].amount", i) }

func closePage(r *console.Request) error {
	var h Shift
	if err := r.Get(web.Path("/v1/cash/shifts", r.Param("number")), &h); err != nil {
		return err
	}
	if !h.ClosedAt.IsZero() {
		return r.Redirect(shiftLink(h.Number), "")
	}
	f, title := r.Form, web.T(r, "Close the shift")
	head := web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Shift {number}", h.Number), Href: shiftLink(h.Number)}})
	if r.Submitted() && !f.WentBack() {
		switch in := typedCount(r, &h); {
		case f.Failed():
		case !f.Confirmed():
			return r.Render(title, head, closeConfirmation(f, &h))
		case r.Submit(shiftRoute(h.Number, "close"), in, nil):
			return r.Redirect(shiftLink(h.Number), web.T(r, "The shift is closed."))
		}
	}
	return r.Render(title, head, closeForm(f, &h))
}

// typedCount reads the form, and shows in h what closing with it would record.
func typedCount(r *console.Request, h *Shift) Closing {
	in := Closing{Note: r.Form.Get("note")}
	for i := range h.Drawers {
		d, currency := &h.Drawers[i], money.Currency(h.Drawers[i].Currency)
		counted, err := parseCash(countField(i), r.Form.Decimal(countField(i)), currency)
		expected, malformed := money.Parse(d.Expected)
		if r.Check(err) && r.Check(malformed) {
			d.Counted, d.Difference = invoices.AmountText(counted, currency), invoices.AmountText(counted-expected, currency)
			h.Differs = h.Differs || counted != expected
			in.Counted = append(in.Counted, Cash{Currency: currency, Amount: d.Counted})
		}
	}
	return in
}
