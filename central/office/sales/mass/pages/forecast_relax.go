package pages

import (
	"meridian/central/database/db"
	"meridian/central/office/sales/mass/retire"
	"meridian/internal/web"
)

var relaxedRules = map[string]string{
	retire.Slower:      web.Mark("Allow a slower plan"),
	retire.Dearer:      web.Mark("Allow a higher rise"),
	retire.MinimumTerm: web.Mark("Also move services within a minimum term"),
}

func (v *forecastView) relaxedColumns() []web.Column[retire.RelaxedRules] {
	type row = retire.RelaxedRules
	r := v.r
	amount := func(title string, hide bool, of func(row) string) web.Column[row] {
		cell := func(x row) web.Cell { return web.MoneyCell(r, of(x), v.Currency) }
		return web.Column[row]{Title: title, Hide: hide, Numeric: true, Cell: cell}
	}
	return []web.Column[row]{
		{Title: web.T(r, "Change the rule"), Cell: func(x row) web.Cell {
			names := db.Column(x.Rules, func(rule string) string { return web.T(r, relaxedRules[rule]) })
			return web.Text(web.Join(r, names...))
		}},
		{Title: web.T(r, "Services that move"), Numeric: true, Cell: func(x row) web.Cell {
			return countCell(r, x.Services)
		}},
		{Title: web.T(r, "Pay more"), Numeric: true, Cell: func(x row) web.Cell {
			cell := countCell(r, x.PayMore)
			if x.PayMore > 0 && x.MaxRise != "" {
				cell.Note = web.T(r, "At most {percent} more", web.LTR(r, web.Decimal(r, x.MaxRise)+"%"))
			}
			return cell
		}},
		amount(web.T(r, "Change in monthly revenue"), false, func(x row) string { return x.Change }),
		amount(web.T(r, "Total discount"), v.Terms.TaperMonths == 0, func(x row) string { return x.Discount }),
		amount(web.T(r, "Exit fees at risk"), false, func(x row) string { return x.ExitFees }),
	}
}
