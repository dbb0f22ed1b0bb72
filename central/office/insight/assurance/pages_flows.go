package assurance

import (
	"context"

	"meridian/internal/web"
)

// flowColumns are the figures of a comparison, for the overview and for a case.
func flowColumns(ctx context.Context) []web.Column[FlowComparison] {
	bytes := func(title string, of func(FlowComparison) int64) web.Column[FlowComparison] {
		return web.Column[FlowComparison]{Title: title, Numeric: true, Cell: func(c FlowComparison) web.Cell {
			return web.Cell{Text: web.Bytes(ctx, of(c)), NoWrap: true}
		}}
	}
	count := func(title string, of func(FlowComparison) int64) web.Column[FlowComparison] {
		return web.Column[FlowComparison]{Title: title, Numeric: true, Cell: func(c FlowComparison) web.Cell { return web.Text(web.Number(ctx, of(c))) }}
	}
	return []web.Column[FlowComparison]{
		bytes("RADIUS", func(c FlowComparison) int64 { return c.RADIUS }),
		bytes(web.T(ctx, "Flows of sessions"), func(c FlowComparison) int64 { return c.Flows }),
		{Title: web.T(ctx, "Gap"), Numeric: true, Cell: func(c FlowComparison) web.Cell {
			cell := web.Cell{Text: web.Bytes(ctx, max(c.Gap, -c.Gap)), NoWrap: true}
			if c.Gap > 0 {
				cell.Note = web.T(ctx, "RADIUS has more")
			} else if c.Gap < 0 {
				cell.Note = web.T(ctx, "Flows have more")
			}
			return cell
		}},
		bytes(web.T(ctx, "Flows of fixed addresses"), func(c FlowComparison) int64 { return c.Fixed }),
		bytes(web.T(ctx, "Flows charged"), func(c FlowComparison) int64 { return c.Charged }),
		bytes(web.T(ctx, "Flows without a holder"), func(c FlowComparison) int64 { return c.Unowned }),
		count(web.T(ctx, "Lost datagrams or records"), func(c FlowComparison) int64 { return c.LostDatagrams + c.LostRecords + c.Discarded }),
		count(web.T(ctx, "Sampled records"), func(c FlowComparison) int64 { return c.Sampled }),
	}
}

func exporterColumns(ctx context.Context) []web.Column[FlowComparison] {
	return append([]web.Column[FlowComparison]{
		{Title: "NAS", Cell: func(c FlowComparison) web.Cell { return web.ID(c.NAS).WithNote(c.Region) }},
		{Title: web.T(ctx, "Since"), Cell: func(c FlowComparison) web.Cell { return web.TimeCell(ctx, c.Since) }},
	}, flowColumns(ctx)...)
}

func flowFacts(ctx context.Context, c *FlowComparison) (facts []web.Fact) {
	if c == nil {
		return nil
	}
	for _, column := range flowColumns(ctx) {
		facts = append(facts, web.Fact{Label: column.Title, Value: column.Cell(*c)})
	}
	return facts
}
