// Package costcard shows the result of a change and an account's next bill, in the console and in self-care.
package costcard

import (
	"context"
	"slices"
	"strings"

	"github.com/a-h/templ"

	"meridian/central/office/kit/change"
	"meridian/internal/web"
)

// View shows a card. It is empty for nil, which a reader gets who may not see money.
func View(c *change.CostCard) templ.Component {
	if c == nil {
		return web.Group()
	}
	return card(c)
}

// Bill shows a next bill with its lines. It is empty for nil.
func Bill(b *change.NextBill) templ.Component {
	if b == nil {
		return web.Group()
	}
	return bill(b)
}

// Summary states a bill's total and date.
func Summary(ctx context.Context, b *change.NextBill) string {
	if b == nil {
		return web.T(ctx, "No further bill")
	}
	total, day := web.Money(ctx, b.Total, b.Currency), web.Day(ctx, b.Date)
	if b.Prepaid {
		return web.T(ctx, "{amount} from the balance on {date}", total, day)
	}
	return web.T(ctx, "{amount}, invoiced on {date}", total, day)
}

func billTitle(ctx context.Context, c *change.CostCard) string {
	if c.At.IsZero() {
		return web.T(ctx, "Next bill")
	}
	return web.T(ctx, "First bill after the change")
}

func lossText(ctx context.Context, x change.CostLoss, currency string) string {
	if x.Kind == change.AddOn {
		return web.T(ctx, "The add-on {name} ends too.", x.Name)
	}
	worth := web.Money(ctx, x.Worth, currency)
	return web.T(ctx, "The discount {name} ends. It is worth {amount} over the next year.", x.Name, worth)
}

func carriedText(ctx context.Context, c *change.CostCard) string {
	worth := web.Money(ctx, c.Carried, c.Currency)
	return web.T(ctx, "Unused days worth {amount} count towards the new plan's fees. They are not refunded.", worth)
}

func totals(ctx context.Context, c *change.CostCard) templ.Component {
	fact := func(label, amount string) web.Fact {
		return web.Fact{Label: label, Value: web.Text(web.Money(ctx, amount, c.Currency)), Hide: amount == ""}
	}
	charged, refunded := web.T(ctx, "Charged now"), web.T(ctx, "Refunded now")
	if !c.At.IsZero() {
		day := web.Date(ctx, c.At)
		charged, refunded = web.T(ctx, "Charged on {date}", day), web.T(ctx, "Refunded on {date}", day)
	}
	total := fact(charged, c.Total)
	if refund, negative := strings.CutPrefix(c.Total, "-"); negative {
		total = fact(refunded, refund)
	}
	before, after := fact(web.T(ctx, "Balance now"), c.Balance), fact(web.T(ctx, "Balance afterwards"), c.BalanceAfter)
	after.Hide = after.Hide || len(c.Lines) == 0
	return web.Facts(total, fact(web.T(ctx, "Fees until then"), c.FeesUntil), before, after)
}

func label(ctx context.Context, kind string) string {
	switch kind {
	case change.Fee:
		return web.T(ctx, "Subscription fee")
	case change.OneTime:
		return web.T(ctx, "One-time fee")
	case change.Refund:
		return web.T(ctx, "Refund for unused days")
	case change.ExitFee:
		return web.T(ctx, "Fee for leaving early")
	case change.ChargedAgain:
		return web.T(ctx, "Unused days that were already credited")
	case change.Credit:
		return web.T(ctx, "Credit note")
	case change.Deposit:
		return web.T(ctx, "Deposit for equipment")
	case change.AddedTax:
		return web.T(ctx, "Tax that the invoice adds")
	}
	return ""
}

// item names a line, with its days and reductions below.
func item(ctx context.Context, l *change.CostLine, currency string) web.Cell {
	var notes []string
	if l.Last > l.First {
		notes = append(notes, web.T(ctx, "{from} to {to}", web.Day(ctx, l.First), web.Day(ctx, l.Last)))
	} else if l.First != "" {
		notes = append(notes, web.Day(ctx, l.First))
	}
	if l.Discount != "" {
		notes = append(notes, web.T(ctx, "after a discount of {amount}", web.Money(ctx, l.Discount, currency)))
	}
	if l.Counted != "" {
		notes = append(notes, web.T(ctx, "less {amount} for unused days", web.Money(ctx, l.Counted, currency)))
	}
	return web.Text(web.Join(ctx, l.Plan, label(ctx, l.Kind), l.Text)).WithNote(web.Join(ctx, notes...))
}

func table(ctx context.Context, currency string, lines []change.CostLine) templ.Component {
	return web.Table([]web.Column[change.CostLine]{
		{Title: web.T(ctx, "Item"), Cell: func(l change.CostLine) web.Cell { return item(ctx, &l, currency) }},
		{Title: web.T(ctx, "Amount"), Numeric: true, Cell: func(l change.CostLine) web.Cell {
			return web.AmountCell(ctx, l.Amount, currency)
		}},
	}, lines, "")
}

// pair is a line of the bill with the change, of the one without it, or of both.
type pair struct {
	change.CostLine
	with, without string
}

func pairs(with, without *change.NextBill) (rows []pair) {
	if with != nil {
		for _, l := range with.Lines {
			rows = append(rows, pair{CostLine: l, with: l.Amount})
		}
	}
	if without == nil {
		return rows
	}
	for _, l := range without.Lines {
		i := slices.IndexFunc(rows, func(r pair) bool {
			sameDays := r.First == l.First && r.Last == l.Last
			return r.without == "" && sameDays && r.Kind == l.Kind && r.Plan == l.Plan && r.Text == l.Text
		})
		if i < 0 {
			i, rows = len(rows), append(rows, pair{CostLine: l})
		}
		rows[i].without = l.Amount
	}
	return rows
}

func comparison(ctx context.Context, c *change.CostCard) templ.Component {
	amount := func(text string) web.Cell {
		if text == "" {
			return web.Text("–")
		}
		return web.AmountCell(ctx, text, c.Currency)
	}
	return web.Table([]web.Column[pair]{
		{Title: web.T(ctx, "Item"), Cell: func(r pair) web.Cell { return item(ctx, &r.CostLine, c.Currency) }},
		{Title: web.T(ctx, "With the change"), Numeric: true, Cell: func(r pair) web.Cell { return amount(r.with) }},
		{Title: web.T(ctx, "Without it"), Numeric: true, Cell: func(r pair) web.Cell { return amount(r.without) }},
	}, pairs(c.NextBill, c.Without), "")
}
