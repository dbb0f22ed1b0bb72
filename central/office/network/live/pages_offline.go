package live

import (
	"context"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// periodsShown is how many offline periods the region's page has.
const periodsShown = 6

func periodFacts(r *console.Request, p offlinePeriod) []web.Fact {
	return []web.Fact{
		{Label: web.T(r, "Contact lost"), Value: web.Text(web.Timestamp(r, p.LostAt))},
		{Label: web.T(r, "Contact restored"), Value: web.Text(web.Timestamp(r, p.BackAt))},
		{Label: web.T(r, "Duration"), Value: web.Text(web.Duration(r, p.BackAt.Sub(p.LostAt)))},
		{Label: web.T(r, "New sessions"), Value: web.Text(web.Number(r, p.Sessions))},
		{Label: web.T(r, "Traffic"), Value: web.Text(web.Bytes(r, p.Bytes))},
		{Label: web.T(r, "Charged"), Value: chargedCell(r, p), Hide: !r.Can(access.MoneyRead)},
	}
}

func periodColumns(r *console.Request) []web.Column[offlinePeriod] {
	number := func(title string, cell func(offlinePeriod) web.Cell) web.Column[offlinePeriod] {
		return web.Column[offlinePeriod]{Title: title, Numeric: true, Cell: cell}
	}
	columns := []web.Column[offlinePeriod]{
		{Title: web.T(r, "Contact lost"), Cell: func(p offlinePeriod) web.Cell { return web.TimeCell(r, p.LostAt) }},
		number(web.T(r, "Duration"), func(p offlinePeriod) web.Cell {
			return web.Text(web.Duration(r, p.BackAt.Sub(p.LostAt)))
		}),
		number(web.T(r, "New sessions"), func(p offlinePeriod) web.Cell { return web.Text(web.Number(r, p.Sessions)) }),
		number(web.T(r, "Traffic"), func(p offlinePeriod) web.Cell { return web.Text(web.Bytes(r, p.Bytes)) }),
	}
	if r.Can(access.MoneyRead) {
		columns = append(columns, number(web.T(r, "Charged"), func(p offlinePeriod) web.Cell { return chargedCell(r, p) }))
	}
	return append(columns, web.Column[offlinePeriod]{
		Title: web.T(r, "Status"), Cell: func(p offlinePeriod) web.Cell { return booksTag(r, p) },
	})
}

func chargedCell(ctx context.Context, p offlinePeriod) web.Cell {
	if len(p.Charged) == 0 {
		return web.Text(web.None)
	}
	var amounts []string
	for _, c := range p.Charged {
		amounts = append(amounts, web.Money(ctx, c.Amount, string(c.Currency)))
	}
	return web.Text(web.Join(ctx, amounts...))
}

func booksTag(ctx context.Context, p offlinePeriod) web.Cell {
	switch p.Books {
	case booksAgree:
		return web.Tag(web.OK, web.T(ctx, "The books agree"))
	case booksPosted:
		return web.Tag(web.Info, web.T(ctx, "All entries are posted"))
	case booksSuspense:
		return web.Tag(web.Warn, web.T(ctx, "Entries in suspense"))
	case booksHeld:
		return web.Tag(web.Bad, web.T(ctx, "On hold"))
	case booksNewEpoch:
		return web.Tag(web.Warn, web.T(ctx, "Entries may be missing"))
	}
	return web.Tag(web.Neutral, web.T(ctx, "Entries are arriving"))
}

// booksFindings says what the centre has checked of a period's entries.
func booksFindings(ctx context.Context, p offlinePeriod) []string {
	switch p.Books {
	case booksArriving, booksHeld:
		return []string{web.T(ctx, "The centre has not accepted all entries of this time yet, so the figures may grow.")}
	case booksNewEpoch:
		return []string{web.T(ctx, "The region was closed or began a new epoch. Entries of the old epoch may be missing here.")}
	}
	found := []string{
		web.T(ctx, "Ledger entries written in this time: {count}. All have reached the centre with an unbroken hash chain, "+
			"and are posted.", web.Number(ctx, p.Entries)),
	}
	if p.InSuspense > 0 {
		found = append(found, web.T(ctx, "Posted to suspense, and left out of the figures: {count}.", web.Number(ctx, p.InSuspense)))
	}
	if len(p.SignedBy) == 0 {
		return append(found, web.T(ctx, "No node's signed checkpoint has confirmed them."))
	}
	return append(found, web.T(ctx, "The centre's copy matches the checkpoints that these nodes signed afterwards: {nodes}",
		web.Join(ctx, p.SignedBy...)))
}
