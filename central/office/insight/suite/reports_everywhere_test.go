package suite_test

import (
	"encoding/csv"
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/insight/reports"
	"meridian/central/office/testkit"
)

// testSameEverywhere compares each report's figures under their titles: in the API, on the page and in its export.
func (w *reportsWorld) testSameEverywhere(t *testing.T) {
	var list api.List[reports.ReportInfo]
	w.Get("/v1/reports", &list)
	user, compared := w.User("everywhere", access.Admin), 0
	exact := regexp.MustCompile(`title="([-\d.]+)"`) // a figure's cell has its exact value
	for _, info := range list.Items {
		var result reports.ReportResult
		w.Get("/v1/reports/"+info.Name+"?period=last_month", &result)
		address := "/console/reports/" + info.Name + "?period=last_month"
		file, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(w.Page(user, address+"&export=csv").Body, "\ufeff"))).ReadAll()
		testkit.Must(t, err)
		if len(file)-1 != len(result.Items) {
			t.Fatalf("%s: the export has %d rows, and the API %d", info.Name, len(file)-1, len(result.Items))
		}
		page := w.Page(user, address).Body
		head, table, _ := strings.Cut(page[max(strings.LastIndex(page, "<table"), 0):], "<tbody")
		rows := strings.Split(table, "<tr")[1:]
		for i, item := range result.Items {
			var inFile []string
			for _, c := range result.Columns {
				if at := slices.Index(file[0], c.Title); c.Type != "text" && (at < 0 || file[i+1][at] != item[c.Name]) {
					t.Errorf("%s: %q is %s in the API, and the export has %q under %q", info.Name, c.Title, item[c.Name], file[i+1], file[0])
				}
			}
			for at, title := range file[0] {
				isFigure := slices.ContainsFunc(result.Columns, func(c reports.ReportColumn) bool { return c.Title == title && c.Type != "text" })
				if isFigure && file[i+1][at] != "" && strings.Contains(head, html.EscapeString(title)+"<") {
					inFile = append(inFile, file[i+1][at])
				}
			}
			var onPage []string
			for _, m := range exact.FindAllStringSubmatch(rows[i], -1) {
				onPage = append(onPage, m[1])
			}
			if compared += len(onPage); !slices.Equal(onPage, inFile) {
				t.Errorf("%s: the page has %v, and its export %v", info.Name, onPage, inFile)
			}
		}
	}
	if compared < 100 {
		t.Errorf("only %d figures were compared", compared)
	}
}

// Today is 15 March.
func (w *reportsWorld) testRunningMonth(t *testing.T) {
	var byMonth, running reports.ReportResult
	w.Get("/v1/reports/arpu?by=month&period=this_year&currency=EUR", &byMonth)
	w.Get("/v1/reports/arpu?currency=EUR", &running)
	for _, r := range byMonth.Items {
		w.Equal("an ARPU for "+r["month"], r["earned_arpu"] != "", r["month"] < "2025-03")
	}
	w.Equal("the running month's ARPU", running.Totals[0]["earned_arpu"]+running.Items[0]["earned_arpu"], "")
	w.Equal("this year's ARPU", w.reported("arpu?period=this_year")("earned_arpu", 2),
		w.reported("arpu?from=2025-01-01&through=2025-02-28")("earned_arpu", 2))

	user := w.User("dates", access.Analyst)
	const dates = "/console/reports/revenue?from=2025-01-01&through=2025-01-31"
	testkit.Contains(t, w.Page(user, dates).Body, `name="new_period"`)
	w.Equal("a period that replaces dates", w.Page(user, dates+"&new_period=last_quarter").Header.Get("Location"),
		"/console/reports/revenue?period=last_quarter")
	w.Equal("dates that replace a period", w.Page(user, dates+"&period=last_month").Header.Get("Location"), dates)
}
