package reports

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/database/db"
	"meridian/internal/pure/money"
	"meridian/internal/web"
)

// Bars of a chart.
const (
	maxCategories = 5 // as many as get a label
	maxTimeBars   = 400
)

// axis lists the bars' rows: every day or month of the period, or the first rows of another dimension.
func (v *view) axis(key, currency string) (bars []row) {
	if key == "day" || key == "month" {
		day, _ := time.Parse(time.DateOnly, v.From) // the API wrote it
		layout := map[string]string{"day": time.DateOnly, "month": "2006-01"}[key]
		for ; day.Format(time.DateOnly) <= v.Through; day = day.AddDate(0, 0, 1) {
			bars = append(bars, row{key: day.Format(layout)})
		}
		return slices.CompactFunc(bars, func(a, b row) bool { return a[key] == b[key] })
	}
	for _, r := range v.Items {
		if r["currency"] == currency && (isTime(key) || len(bars) < maxCategories) && !slices.ContainsFunc(bars, func(b row) bool { return b[key] == r[key] }) {
			bars = append(bars, r)
		}
	}
	return bars
}

// scaleOf returns the unit in which a measure is drawn, and how much of the measure that is.
func scaleOf(ctx context.Context, c ReportColumn) (size float64, unit string) {
	sizes := map[kind]float64{bytesKind: 1e9, speedKind: 1e6, secondsKind: 3600}
	units := map[kind]string{
		bytesKind: web.T(ctx, "GB"), speedKind: web.T(ctx, "Mbit/s"), secondsKind: web.T(ctx, "hours"), percentKind: "%",
	}
	return cmp.Or(sizes[c.Type], 1), units[c.Type]
}

func isDrawn(height float64) bool { return height > 0 }

// isQuotient reports whether a missing value of a measure is a gap in its line, and not zero.
func isQuotient(c ReportColumn) bool { return c.Name == "earned_arpu" || c.Type == percentKind }

func addPoint(ctx context.Context, s *web.Series, c ReportColumn, r row) {
	if isQuotient(c) && r[c.Name] == "" {
		s.Values, s.Texts = append(s.Values, math.NaN()), append(s.Texts, web.None)
		return
	}
	size, _ := scaleOf(ctx, c)
	height, _ := strconv.ParseFloat(r[c.Name], 64) // it only places the mark, and is 0 without a row
	s.Values = append(s.Values, height/size)
	s.Texts = append(s.Texts, figure(ctx, c, r, ""))
}

// charts draws a measure of a report with one dimension: a chart for each currency, with a series for each source.
func (v *view) charts(ctx context.Context, title string, c ReportColumn) (charts []web.Chart) {
	groups := v.groups()
	if v.later || len(groups) != 1 || groups[0] == "customer" || isTime(groups[0]) && v.Next != "" {
		return nil
	}
	key, keys, items := groups[0], []string{groups[0], "currency", "source"}, map[string]row{}
	for _, r := range v.Items {
		items[keyOf(r, keys)] = r
	}
	_, unit := scaleOf(ctx, c)
	for _, t := range v.Totals {
		chart := web.Chart{Title: web.Join(ctx, title, t["currency"], unit), Axis: dimensionTitle(ctx, v.fields, key)}
		series := web.Series{Name: title}
		if isImported(t) {
			series.Name = label(ctx, "source", t)
		}
		for _, bar := range v.axis(key, t["currency"]) {
			r := items[keyOf(row{key: bar[key], "currency": t["currency"], "source": t["source"]}, keys)]
			chart.Labels = append(chart.Labels, label(ctx, key, bar))
			addPoint(ctx, &series, c, r)
		}
		if len(chart.Labels) < 2 || len(chart.Labels) > maxTimeBars || !slices.ContainsFunc(series.Values, isDrawn) {
			continue
		}
		if len(charts) == 0 || charts[len(charts)-1].Title != chart.Title {
			charts = append(charts, chart)
		}
		last := &charts[len(charts)-1]
		last.Series = append(last.Series, series)
	}
	return charts
}

// mainMeasure is the one that the rows are sorted by, or else the first.
func (v *view) mainMeasure() ReportColumn {
	d, _ := find(v.Name)
	c := v.column(strings.TrimPrefix(cmp.Or(v.query.Sort, d.sort), "-"))
	if c.Name == "" || c.Type == textKind {
		return v.measures()[0]
	}
	return c
}

func (v *view) mainCharts(ctx context.Context) []web.Chart {
	c := v.mainMeasure()
	return append(v.charts(ctx, web.T(ctx, c.Title), c), v.movements(ctx)...)
}

// compared draws a line over the months for each value of a second dimension, if there are few enough to tell apart.
func (v *view) compared(ctx context.Context) (charts []web.Chart) {
	others := slices.DeleteFunc(v.groups(), isTime)
	if !v.hasAllMonths() || len(v.groups()) != 2 || len(others) != 1 || slices.ContainsFunc(v.Totals, isImported) {
		return nil
	}
	key, c := others[0], v.mainMeasure()
	for _, t := range v.Totals {
		lines := map[string][]row{}
		for _, r := range v.Items {
			if r["currency"] == t["currency"] {
				lines[r[key]] = append(lines[r[key]], r)
			}
		}
		if len(lines) == 0 || len(lines) > maxCategories {
			continue
		}
		_, unit := scaleOf(ctx, c)
		chart := v.monthChart(ctx, web.Join(ctx, web.T(ctx, c.Title), t["currency"], unit))
		for _, value := range slices.Sorted(maps.Keys(lines)) {
			s := web.Series{Name: label(ctx, key, lines[value][0])}
			byMonth := map[string]row{}
			for _, r := range lines[value] {
				byMonth[r["month"]] = r
			}
			for _, month := range v.axis("month", "") {
				addPoint(ctx, &s, c, byMonth[month["month"]])
			}
			chart.Series = append(chart.Series, s)
		}
		charts = append(charts, chart)
	}
	return charts
}

// movements draws the gains and the losses of recurring revenue: by month, or else for the whole period.
func (v *view) movements(ctx context.Context) (charts []web.Chart) {
	if v.Name != recurringName || v.later {
		return nil
	}
	for _, t := range v.Totals {
		chart := func(title string, names ...string) web.Chart {
			c := v.monthChart(ctx, web.Join(ctx, title, t["currency"]))
			for _, name := range names {
				s := v.trend(ctx, t["currency"], name, "")
				s.Name, s.Values = web.T(ctx, v.column(name).Title), db.Column(s.Values, math.Abs)
				c.Series = append(c.Series, s)
			}
			return c
		}
		if v.byMonth() {
			charts = append(charts, chart(web.T(ctx, "Gained"), "new", "expansion", "imported"),
				chart(web.T(ctx, "Lost revenue"), "churn", "contraction"))
			continue
		}
		title := web.Join(ctx, web.T(ctx, "Movements"), t["currency"])
		charts = append(charts, v.across(ctx, title, t, "new", "expansion", "contraction", "churn", "imported"))
	}
	return charts
}

// across draws the sizes of those of a row's measures that have a value.
func (v *view) across(ctx context.Context, title string, r row, names ...string) web.Chart {
	c, s := web.Chart{Title: title, Axis: web.T(ctx, "Kind")}, web.Series{}
	for _, name := range names {
		if height, err := strconv.ParseFloat(r[name], 64); err == nil { // it only places the mark
			c.Labels = append(c.Labels, web.T(ctx, v.column(name).Title))
			s.Values, s.Texts = append(s.Values, math.Abs(height)), append(s.Texts, figure(ctx, v.column(name), r, ""))
		}
	}
	c.Series = []web.Series{s}
	return c
}

// retention draws the share of all customers who stay by age, and for each age that of the cohorts that have reached it.
func (v *view) retention(ctx context.Context) (charts []web.Chart) {
	if !v.has("after_30") || len(v.Totals) == 0 || v.later {
		return nil
	}
	ages := db.Column(cohortAges(), func(age [2]string) string { return "after_" + age[0] })
	if all := v.across(ctx, web.Join(ctx, web.T(ctx, v.Title), "%"), v.Totals[0], ages...); len(all.Labels) > 1 {
		charts = append(charts, all)
	}
	if !slices.Equal(v.groups(), []string{"cohort"}) {
		return charts
	}
	for _, age := range ages {
		reached := *v.ReportResult
		reached.Items = slices.DeleteFunc(slices.Clone(v.Items), func(r row) bool { return r[age] == "" })
		slices.SortFunc(reached.Items, func(a, b row) int { return strings.Compare(a["cohort"], b["cohort"]) })
		c := v.column(age)
		charts = append(charts, (&view{ReportResult: &reached}).charts(ctx, web.T(ctx, c.Title), c)...)
	}
	return charts
}

// hasAllMonths reports whether the page has all rows of a report over several months.
func (v *view) hasAllMonths() bool {
	return v.has("month") && len(v.axis("month", "")) > 1 && !v.later && v.Next == ""
}

func (v *view) byMonth() bool { return v.hasAllMonths() && len(v.groups()) == 1 }

func (v *view) monthChart(ctx context.Context, title string) web.Chart {
	labels := db.Column(v.axis("month", ""), func(month row) string { return label(ctx, "month", month) })
	return web.Chart{Title: title, Axis: web.T(ctx, "Month"), Labels: labels}
}

// trends draws revenue, ARPU and churn over the same months, for each currency. It is empty unless the rows are those of
// arpu by month.
func (v *view) trends(ctx context.Context) (out [][]web.Chart) {
	if v.Name != arpuName || !v.byMonth() {
		return nil
	}
	for _, t := range v.Totals {
		currency := t["currency"]
		chart := func(name, unit string) web.Chart {
			c := v.monthChart(ctx, web.Join(ctx, web.T(ctx, v.column(name).Title), unit))
			c.Series = []web.Series{v.trend(ctx, currency, name, "")}
			return c
		}
		revenue := chart("revenue", currency)
		if strings.Trim(t["imported"], "0.") != "" {
			revenue.Series = []web.Series{v.trend(ctx, currency, "revenue", "imported"),
				v.trend(ctx, currency, "imported", "")}
			revenue.Series[0].Name, revenue.Series[1].Name = "Meridian", web.T(ctx, "Imported from the old system")
		}
		out = append(out, []web.Chart{revenue, chart("earned_arpu", currency), chart("churn_rate", "%")})
	}
	return out
}

// trend returns a measure by month, less another if one is named.
func (v *view) trend(ctx context.Context, currency, name, less string) (s web.Series) {
	for _, month := range v.axis("month", currency) {
		var r row
		if i := slices.IndexFunc(v.Items, func(r row) bool {
			return r["month"] == month["month"] && r["currency"] == currency
		}); i >= 0 {
			r = v.Items[i]
		}
		if isQuotient(v.column(name)) {
			addPoint(ctx, &s, v.column(name), r)
			continue
		}
		whole, _ := money.Parse(r[name]) // 0 without a row
		part, _ := money.Parse(r[less])
		value := (whole - part).String()
		height, _ := strconv.ParseFloat(value, 64) // it only places the mark
		s.Values = append(s.Values, height)
		s.Texts = append(s.Texts, figure(ctx, v.column(name), row{name: value, "currency": currency}, ""))
	}
	return s
}
