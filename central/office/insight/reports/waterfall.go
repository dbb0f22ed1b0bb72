package reports

import (
	"context"
	"slices"
	"strconv"

	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// bar is a step of one currency's waterfall. left and width are in per cent of the chart.
type bar struct {
	step
	amount, href string
	left, width  string
	tone         web.Tone
}

// waterfall is one currency's bars, up to earned revenue and from there on.
type waterfall struct {
	currency        string
	earning, paying []bar
}

// waterfalls returns none for another report, or for one by giver, which has no subtotals.
func (v *view) waterfalls(ctx context.Context) (out []waterfall) {
	if v.Name != listPriceName || !v.has("list") {
		return nil
	}
	for _, total := range v.Totals {
		bars := v.bars(ctx, total)
		i := slices.IndexFunc(bars, func(b bar) bool { return b.name == "earned" })
		out = append(out, waterfall{total["currency"], bars[:i+1], bars[i:]})
	}
	return out
}

func (v *view) bars(ctx context.Context, total row) (bars []bar) {
	var spans [][2]money.Amount
	var level, lowest, highest money.Amount
	for _, s := range steps() {
		amount, _ := money.Parse(total[s.name]) // one that is too large gets no bar
		from := level
		if level += amount * money.Amount(s.sign); s.sign == 0 {
			from, level = 0, amount
		}
		b := bar{step: s, amount: figure(ctx, v.column(s.name), total, ""), tone: s.tone(level - from)}
		if amount != 0 {
			b.href = v.rowsOf(s, total)
		}
		bars, spans = append(bars, b), append(spans, [2]money.Amount{min(from, level), max(from, level)})
		lowest, highest = min(lowest, level), max(highest, level)
	}
	percent := func(a money.Amount) string {
		return strconv.FormatFloat(100*float64(a)/float64(max(highest-lowest, 1)), 'f', 2, 64)
	}
	for i, span := range spans {
		bars[i].left, bars[i].width = percent(span[0]-lowest), percent(span[1]-span[0])
	}
	return bars
}

func (s step) tone(change money.Amount) web.Tone {
	switch {
	case s.name == "unexplained":
		return web.Bad
	case s.sign == 0:
		return web.Info
	case change < 0:
		return "violet"
	}
	return "teal"
}

// rowsOf is the address of the customers behind a bar, with the names and reasons if staff gave it.
func (v *view) rowsOf(s step, total row) string {
	by := "customer"
	switch {
	case !v.customers:
		by = "region"
	case s.named && v.personal:
		by += ",employee,kind,reason"
	case s.named:
		by += ",employee,kind"
	}
	return v.link(total, "by", by, "nonzero", s.name, "sort", "-"+s.name)
}

// listed keeps the table to the one bar whose rows it lists. The waterfall above it has all.
func (v *view) listed(c ReportColumn) bool {
	if v.Name != listPriceName || !v.has("list") {
		return true
	}
	if v.query.Nonzero != "" {
		return c.Name == v.query.Nonzero
	}
	afterEarned := []string{"tax", "deferred", "write_offs", "bonuses", "debts", "prepayments", "other"}
	return !slices.Contains(afterEarned, c.Name)
}

func barColumns(ctx context.Context) []web.Column[bar] {
	return []web.Column[bar]{
		{Title: web.T(ctx, "Step"), Cell: func(b bar) web.Cell {
			signs := map[int]string{-1: "− ", 1: "+ "}
			return web.Cell{Text: signs[b.sign] + web.T(ctx, b.title), Href: b.href}
		}},
		{Title: web.T(ctx, "Amount"), Numeric: true, Cell: func(b bar) web.Cell {
			return web.Cell{Text: b.amount, NoWrap: true}
		}},
		{Cell: func(b bar) web.Cell { return web.Custom(barMark(b)) }},
	}
}
