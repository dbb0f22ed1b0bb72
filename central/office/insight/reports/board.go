package reports

import (
	"cmp"
	"maps"
	"math/big"
	"slices"
	"time"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/console"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// board is the home page's figures, for one period, one currency, and one branch or all.
type board struct {
	homeFigures
	r          *console.Request
	period     homePeriod
	branch     string // as a report's filter
	currencies []string
}

func homeSection(r *console.Request) templ.Component {
	b := &board{r: r, period: homePeriodNamed(r.Query("period"))}
	if err := r.Get(web.URL(homeRoute, "period", b.period.name), &b.homeFigures); err != nil {
		return web.Notice(web.Bad, "", r.Explain(err))
	}
	if slices.Contains(b.branchIDs(), r.Query("branch")) {
		b.branch = r.Query("branch")
	}
	found := map[string]bool{}
	for title := range b.Panels {
		for _, x := range b.items(title) {
			found[x["currency"]] = true
		}
	}
	delete(found, "")
	b.currencies = slices.Sorted(maps.Keys(found))
	if chosen := r.Query("currency"); found[chosen] {
		b.Currency = chosen
	} else if !found[b.Currency] && len(found) > 0 {
		b.Currency = b.currencies[0]
	}
	return boardView(b)
}

func (b *board) has(title string) bool { return b.Panels[title].Title != "" }

func (b *board) items(title string) []row {
	if result := b.Panels[title].Result; result != nil {
		return result.Items
	}
	return nil
}

// missing says why a panel has no figures, or returns "".
func (b *board) missing(title string) string {
	switch {
	case b.Panels[title].Result != nil:
		return ""
	case b.Panels[title].Failed:
		return web.T(b.r, "Not available")
	}
	return web.T(b.r, "Being computed…")
}

// refresh is how often the page renews itself.
func (b *board) refresh() time.Duration {
	for title := range b.Panels {
		if b.Panels[title].Result == nil && !b.Panels[title].Failed {
			return 3 * time.Second
		}
	}
	return 30 * time.Second
}

// oldest returns the oldest of the present figures.
func (b *board) oldest() *ReportResult {
	oldest := &ReportResult{}
	for _, title := range []string{basePanel, recurringPanel, debtPanel(0)} {
		if x := b.Panels[title].Result; x != nil && (oldest.Name == "" || x.ComputedAt.Before(oldest.ComputedAt)) {
			oldest = x
		}
	}
	return oldest
}

// asOf is the time that the figures describe, or "" while there are none.
func (b *board) asOf() string {
	switch oldest := b.oldest(); {
	case oldest.ComputedAt.IsZero():
		return ""
	case b.period.ended:
		return web.Day(b.r, oldest.Through)
	default:
		return web.DateTime(b.r, oldest.ComputedAt)
	}
}

// slice is a part of a panel. An empty branch or month stands for all.
type slice struct{ title, branch, month string }

func (b *board) month(ago int) string { return b.Months[len(b.Months)-1-ago] }

func (b *board) recurring(branch, month string) slice {
	if month == b.month(0) {
		return slice{recurringPanel, branch, month}
	}
	return slice{pastRecurringPanel, branch, month}
}

// base counts a customer of two branches once in the whole.
func base(branch, month string) slice {
	if branch == "" {
		return slice{basePanel, "", month}
	}
	return slice{branchBasePanel, branch, month}
}

// recurringInPeriod leads from the start of the chosen period to its end.
func (b *board) recurringInPeriod(branch string) slice {
	if b.period.long {
		return slice{periodRecurringPanel, branch, ""}
	}
	return b.recurring(branch, b.month(0))
}

// baseInPeriod does the same for the customers.
func (b *board) baseInPeriod(branch string) slice {
	switch {
	case !b.period.long:
		return base(branch, b.month(0))
	case branch == "":
		return slice{title: periodBasePanel}
	}
	return slice{periodBranchBasePanel, branch, ""}
}

// churnBase takes the last whole month for this month, because the rate of one that is under way only grows.
func (b *board) churnBase(branch string) slice {
	if b.period.long {
		return b.baseInPeriod(branch)
	}
	return base(branch, b.wholeMonth())
}

func (b *board) wholeMonth() string { return b.month(b.period.lastWhole()) }

// churnSpan names the time that churnBase covers.
func (b *board) churnSpan() string {
	if b.period.long {
		return b.periodName()
	}
	return b.monthName(b.wholeMonth())
}

func (b *board) inCurrency(x row) bool { return x["currency"] == "" || x["currency"] == b.Currency }

func (b *board) sum(s slice, measure string) *big.Rat {
	return sumRows(b.items(s.title), measure, func(x row) bool {
		inBranch := s.branch == "" || s.branch == cmp.Or(x["branch"], emptyValue)
		return inBranch && b.inCurrency(x) && (s.month == "" || s.month == x["month"])
	})
}

func sumRows(rows []row, measure string, counts func(row) bool) *big.Rat {
	sum := new(big.Rat)
	for _, x := range rows {
		if !counts(x) {
			continue
		}
		if value, ok := new(big.Rat).SetString(x[measure]); ok {
			sum.Add(sum, value)
		}
	}
	return sum
}

// link leads to the report of a slice. With a measure, it lists the customers who make it up.
func (b *board) link(s slice, measure string) string {
	p := b.Panels[s.title]
	if p.Result == nil {
		return ""
	}
	v := &view{ReportResult: p.Result, query: &p.Query}
	more := []string{"branch", s.branch, "by", "branch"}
	if v.has("currency") {
		more = append(more, "currency", b.Currency)
	}
	if measure != "" && b.r.Can(access.CustomersRead) {
		order := "-" + measure
		if b.sum(s, measure).Sign() < 0 {
			order = measure
		}
		more = append(more, "by", "customer", "nonzero", measure, "sort", order)
	}
	return v.link(row{"month": s.month}, more...)
}

// customersLink leads to the customers at the end of a slice. Today's are in the customer list, where staff can act on
// them. Only the report knows those of an earlier day.
func (b *board) customersLink(s slice) string {
	const list = "/console/customers"
	if b.period.ended || !b.r.CanOpen(list) {
		return b.link(s, "closing")
	}
	return web.URL(list, "current", "true", "branch", s.branch)
}

// branchIDs begins with the operator's own customers.
func (b *board) branchIDs() []string {
	ids := append([]string{emptyValue}, db.Column(b.Branches, func(x homeBranch) string { return x.ID })...)
	for _, x := range b.items(branchBasePanel) { // accounts that have moved into the user's regions
		if id := x["branch"]; id != "" && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	return ids
}

func (b *board) branchName(id string) string {
	if i := slices.IndexFunc(b.Branches, func(x homeBranch) bool { return x.ID == id }); i >= 0 {
		return b.Branches[i].Name
	}
	switch id {
	case "":
		return web.T(b.r, "All branches")
	case emptyValue:
		return web.T(b.r, "Own customers")
	}
	return id
}

func (b *board) branchChoices() []web.Action {
	return db.Column(append([]string{""}, b.branchIDs()...), func(id string) web.Action {
		return web.Action{Label: b.branchName(id), Href: web.Here(b.r, "branch", id)}
	})
}

func (b *board) periodName() string { return web.T(b.r, periodTitle(b.period.name)) }

// during says over which time a figure has changed.
func (b *board) during() string {
	if b.period.name == "" {
		return web.T(b.r, "this month")
	}
	return web.T(b.r, "in the period")
}

func (b *board) periodChoices() []web.Action {
	return db.Column(homePeriods(), func(p homePeriod) web.Action {
		return web.Action{Label: web.T(b.r, periodTitle(p.name)), Href: web.Here(b.r, "period", p.name)}
	})
}

func (b *board) currencyChoices() []web.Action {
	return db.Column(b.currencies, func(code string) web.Action {
		return web.Action{Label: code, Href: web.Here(b.r, "currency", code)}
	})
}

func (b *board) monthName(month string) string { return label(b.r, "month", row{"month": month}) }

func (b *board) places() int { return money.Currency(b.Currency).Places() }

func (b *board) number(value *big.Rat, places int) string {
	return web.Decimal(b.r, value.FloatString(places))
}

// change writes a difference with its sign. good is the sign that is welcome, or 0 for neither.
func (b *board) change(by *big.Rat, places int, unit string, good int) web.Cell {
	by, _ = new(big.Rat).SetString(by.FloatString(places))
	text := web.Plain(b.number(by, places)) + unit
	if by.Sign() > 0 {
		text = "+" + text
	}
	return web.Cell{Text: web.LTR(b.r, text), Tone: [...]web.Tone{web.Bad, web.Neutral, web.OK}[by.Sign()*good+1]}
}

// growth is empty if there was nothing before.
func (b *board) growth(before, now *big.Rat, good int) web.Cell {
	if before.Sign() <= 0 {
		return web.Cell{}
	}
	by := difference(now, before)
	return b.change(by.Quo(by, before).Mul(by, big.NewRat(100, 1)), 1, "%", good)
}

func difference(a, b *big.Rat) *big.Rat { return new(big.Rat).Sub(a, b) }

// height only places a mark.
func height(value *big.Rat) float64 {
	h, _ := value.Float64()
	return h
}
