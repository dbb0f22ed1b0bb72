package reports

import (
	"cmp"
	"context"
	"math/big"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/office/customers/records/ownfields"
	"meridian/internal/web"
)

// view shows a result to a reader.
type view struct {
	*ReportResult
	query  *ReportQuery
	fields ownfields.List
	later  bool // it is not the first page

	customers, personal bool // whether the reader may see those
}

func daysText(ctx context.Context, from, through string) string {
	return web.T(ctx, "{from} to {through}", web.Day(ctx, from), web.Day(ctx, through))
}

func gapText(ctx context.Context, g ReportGap) string {
	if g.CompleteUntil.IsZero() {
		return web.T(ctx, "Region {region} may still add to these figures.", g.Region)
	}
	return web.T(ctx, "The data of region {region} is complete only until {time}.", g.Region, web.DateTime(ctx, g.CompleteUntil))
}

func (v *view) dates(ctx context.Context) []string {
	out := []string{daysText(ctx, v.From, v.Through)}
	if v.PreviousFrom != "" {
		out = append(out, web.T(ctx, "compared with {period}", daysText(ctx, v.PreviousFrom, v.PreviousThrough)))
	}
	return out
}

func (v *view) column(name string) ReportColumn {
	if i := slices.IndexFunc(v.Columns, func(c ReportColumn) bool { return c.Name == name }); i >= 0 {
		return v.Columns[i]
	}
	return ReportColumn{}
}

func (v *view) has(name string) bool { return v.column(name).Name != "" }

func isImported(r row) bool { return strings.HasPrefix(r["source"], importedPrefix) }

// groups lists the dimensions that the reader chose.
func (v *view) groups() (keys []string) {
	for _, c := range v.Columns {
		if isDimension(c.Name) && c.Name != "currency" && c.Name != "source" {
			keys = append(keys, c.Name)
		}
	}
	return keys
}

// measures lists the figures in the order of a page. The API has the earned ARPU last, so that older columns stay in place.
func (v *view) measures() []ReportColumn {
	all := slices.DeleteFunc(slices.Clone(v.Columns), func(c ReportColumn) bool { return c.Type == textKind })
	if i := slices.Index(all, v.column("earned_arpu")); i > 0 {
		all[0], all[i] = all[i], all[0]
	}
	return all
}

// rows has the totals after the items. A total has none of the groups.
func (v *view) rows() []row {
	if len(v.groups()) == 0 {
		return v.Totals
	}
	return slices.Concat(v.Items, v.Totals)
}

func (v *view) table(ctx context.Context) (out []web.Column[row]) {
	for i, key := range v.groups() {
		out = append(out, web.Column[row]{Title: dimensionTitle(ctx, v.fields, key), Sort: key, Cell: func(r row) web.Cell {
			switch value, item := r[key]; {
			case !item && i == 0:
				return web.Tag(web.Neutral, web.T(ctx, "Total"))
			case !item:
				return web.Cell{}
			case key == "customer" && value != "":
				return web.Link(label(ctx, key, r), web.Path("/console/customers", value))
			}
			return web.Link(label(ctx, key, r), v.link(row{key: r[key]}))
		}})
	}
	out = append(out, web.Column[row]{Title: web.T(ctx, "Source"), Hide: !slices.ContainsFunc(v.Totals, isImported),
		Cell: func(r row) web.Cell { return web.Text(label(ctx, "source", r)) }})
	for _, c := range v.measures() {
		out = append(out, web.Column[row]{Title: web.T(ctx, c.Title), Sort: c.Name, Numeric: true, Hide: !v.listed(c), Cell: func(r row) web.Cell {
			cell := web.Cell{Text: figure(ctx, c, r, ""), Note: change(ctx, c, r), Title: r[c.Name], NoWrap: true}
			if c.Drill && strings.Trim(r[c.Name], "0.") != "" {
				order := "-" + c.Name
				if strings.HasPrefix(r[c.Name], "-") {
					order = c.Name
				}
				cell.Href = v.link(r, "by", "customer", "nonzero", c.Name, "sort", order)
			}
			return cell
		}})
	}
	return out
}

// link is the address of the report, narrowed to a row's dimensions. A day or month becomes the period.
func (v *view) link(r row, more ...string) string {
	for key := range dimensionTitles() {
		if value, ok := r[key]; ok && key != "day" && key != "month" {
			more = append(more, key, cmp.Or(value, emptyValue))
		}
	}
	fields, _ := url.ParseQuery(v.query.Fields) // the API has accepted it
	for name, value := range r {
		if key, isField := strings.CutPrefix(name, fieldPrefix); isField {
			fields.Set(key, cmp.Or(value, emptyValue))
		}
	}
	more = append(more, "fields", fields.Encode())
	if day := r["day"]; day != "" {
		more = append(more, "period", "", "from", day, "through", day)
	} else if month, err := time.Parse("2006-01", r["month"]); err == nil {
		more = append(more, "period", "", "from", max(v.From, month.Format(time.DateOnly)), "through",
			min(v.Through, month.AddDate(0, 1, -1).Format(time.DateOnly)))
	}
	return v.query.url(web.Path(indexPath, v.Name), more...)
}

// label puts a dimension's value into words.
func label(ctx context.Context, key string, r row) string {
	switch value := r[key]; {
	case value == "" && key == "branch":
		return web.T(ctx, "Own customers")
	case value == "":
		return web.T(ctx, "None")
	case key == "day":
		return web.Day(ctx, value)
	case isTime(key):
		month, _ := time.Parse(time.DateOnly, value+"-15") // the middle is in the same month in every zone
		return web.Month(ctx, month)
	case key == "source" && isImported(r):
		return web.T(ctx, "Imported from {branch}", strings.TrimPrefix(value, importedPrefix))
	case key == "source":
		return "Meridian"
	case isTicketChoice(key):
		return cmp.Or(web.T(ctx, r[key+nameSuffix]), value)
	case key == "kind" || key == "method" || key == "channel" || key == "priority" || key == "reason":
		return cmp.Or(web.T(ctx, codeNames()[value]), value)
	}
	return cmp.Or(r[key+nameSuffix], r[key])
}

func codeNames() map[string]string {
	return map[string]string{
		"fee": web.Mark("Recurring fee"), "fee_refund": web.Mark("Refunded fee"), "usage": web.Mark("Usage"), "one_time": web.Mark("One-time fee"),
		"debit": web.Mark("Ordered debit"), "correction": web.Mark("Correction"), "expiry": web.Mark("Expired balance"), "late_fee": web.Mark("Late fee"),
		"manual_charge": web.Mark("Manual charge"), "manual_credit": web.Mark("Manual credit"), "debit_note": web.Mark("Debit note"),
		"credit_note": web.Mark("Credit note"), "write_off": web.Mark("Write-off"), "payout": web.Mark("Payout"), "adjustment": web.Mark("Adjustment"),
		"cashback_reversed":  web.Mark("Bonus withdrawn"),
		"write_off_reversed": web.Mark("Write-off reversed"), "refund_reduced": web.Mark("Refund already credited"),
		"discount": web.Mark("Personal discount"), "own_price": web.Mark("Own price"), "waived_fee": web.Mark("Waived exit fee"),
		"backdating": web.Mark("Backdated end"), "outage": web.Mark("Outage credit"), "later_days": web.Mark("Credit for other months"),
		"bonus": web.Mark("Bonus"), "exit_fee": web.Mark("Exit fee"),
		"other": web.Mark("Other"), "cash": web.Mark("Cash"), "bank": web.Mark("Bank"), "card": web.Mark("Card"), "voucher": web.Mark("Voucher"),
		"hotspot": web.Mark("Hotspot cards"), "hotspot_use": web.Mark("Hotspot cards"),
		"hotspot_expiry": web.Mark("Expired hotspot cards"), "dealer": web.Mark("Dealer"),
		"cashdesk": web.Mark("Cash desk"), "manual": web.Mark("Entered by staff"),
		"agent": web.Mark("Agent"), "portal": web.Mark("Self-care"), "email": web.Mark("E-mail"),
		"low": web.Mark("Low"), "normal": web.Mark("Normal"), "high": web.Mark("High"), "urgent": web.Mark("Urgent"),
		"moving": web.Mark("Moving away"), "price": web.Mark("Too expensive"), "quality": web.Mark("Poor connection"), "support": web.Mark("Poor support"),
		"competitor": web.Mark("Went to a competitor"), "not_needed": web.Mark("No longer needed"), "non_payment": web.Mark("Does not pay"),
	}
}

// figure formats a row's measure.
func figure(ctx context.Context, c ReportColumn, r row, prefix string) string {
	text := r[prefix+c.Name]
	if _, ok := new(big.Rat).SetString(text); !ok {
		return web.None
	}
	whole, _ := strconv.ParseInt(text, 10, 64) // used only by the kinds that are whole
	switch c.Type {
	case moneyKind:
		return web.Money(ctx, text, r["currency"])
	case percentKind:
		return web.LTR(ctx, web.Plain(web.Decimal(ctx, text))+"%")
	case bytesKind:
		return web.Bytes(ctx, whole)
	case speedKind:
		return web.Speed(ctx, whole)
	case secondsKind:
		return web.T(ctx, "{hours} h", web.Decimal(ctx, big.NewRat(whole, 3600).FloatString(1)))
	}
	return web.Decimal(ctx, text)
}

// change says what a figure was in the previous period, or "".
func change(ctx context.Context, c ReportColumn, r row) string {
	before, compared := new(big.Rat).SetString(r[previousPrefix+c.Name])
	if !compared {
		return ""
	}
	was := web.T(ctx, "was {value}", figure(ctx, c, r, previousPrefix))
	now, known := new(big.Rat).SetString(r[c.Name])
	if !known || before.Sign() <= 0 || c.Type == percentKind || now.Cmp(before) == 0 {
		return was
	}
	growth := now.Sub(now, before).Quo(now, before).Mul(now, big.NewRat(100, 1))
	percent := web.Plain(web.Decimal(ctx, growth.FloatString(1))) + "%"
	if growth.Sign() > 0 {
		percent = "+" + percent
	}
	return web.Join(ctx, web.LTR(ctx, percent), was)
}
