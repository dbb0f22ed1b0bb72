package acceptance

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	amounts "meridian/internal/pure/money"
	"meridian/internal/web/webtest"
)

// tour checks through the API that the stops of the demo's tour show what they promise.
type tour struct {
	*testing.T
	base, token string
	links       []string
	end         time.Time // of the history
}

// takeTour begins on the home page.
func takeTour(t *testing.T, b *webtest.Browser, base, dir string) {
	t.Helper()
	var state struct{ History struct{ End time.Time } }
	if err := json.Unmarshal([]byte(readFile(t, dir, "demo.json")), &state); err != nil {
		t.Fatal(err)
	}
	x := tour{T: t, base: base, token: readFile(t, dir, "keys", "admin.token"), end: state.History.End.UTC()}
	x.links = strings.Fields(b.Eval(`[...document.querySelectorAll('.tour a')].map(a => a.pathname + a.search).join(' ')`))
	x.retiredPlans()
	x.timeline()
	x.outages()
	x.books()
	x.churnRisk()
	x.giveaways()
	x.evenGrowth()
	for _, link := range x.links {
		if b.Open(link); b.Status() != http.StatusOK {
			t.Errorf("%s: status %d", link, b.Status())
		}
	}
}

func (x tour) get(path string, out any) {
	x.Helper()
	if status, err := ask(x.T, http.MethodGet, x.base+path, x.token, "", out); err != nil || status != http.StatusOK {
		x.Fatalf("%s: status %d: %v", path, status, err)
	}
}

// stop returns what follows a text in the link of the tour that has it.
func (x tour) stop(text string) string {
	x.Helper()
	for _, link := range x.links {
		if _, rest, found := strings.Cut(link, text); found {
			return rest
		}
	}
	x.Fatalf("the tour does not lead to %s: %q", text, x.links)
	return ""
}

func (x tour) amount(text string) amounts.Amount {
	x.Helper()
	a, err := amounts.Parse(text)
	if err != nil {
		x.Fatal(err)
	}
	return a
}

// openMonth is the first day of the last month that was billed when the history ended.
func (x tour) openMonth() time.Time {
	billed := x.end.Add(-3 * time.Hour)
	return time.Date(billed.Year(), billed.Month()-1, 1, 0, 0, 0, 0, time.UTC)
}

func (x tour) retiredPlans() {
	var f struct {
		Before   int `json:"plans_before"`
		After    int `json:"plans_after"`
		Outdated bool
		States   map[string]int
		Results  []struct{ Services, Compared, Equal int }
	}
	x.get("/v1/plan-forecasts/"+x.stop("/plan-forecasts/"), &f)
	if f.Before != 12 || f.After != 4 || f.Outdated || f.States["planned"] < 100 || len(f.Results) != 1 {
		x.Fatalf("the retirement is %+v", f)
	}
	var rules struct {
		Above int `json:"approval_above"`
	}
	if x.get("/v1/mass-changes/settings", &rules); f.States["planned"] > rules.Above {
		x.Errorf("the next wave needs a second person: %d services", f.States["planned"])
	}
	if wave := f.Results[0]; wave.Compared < wave.Services*3/4 || wave.Equal != wave.Compared {
		x.Errorf("the first wave is %+v", wave)
	}
}

func (x tour) timeline() {
	type period struct {
		PaidBy   string `json:"paid_by"`
		Discount string
	}
	var line struct {
		Periods        []period
		Pauses, Orders []struct{}
	}
	customer, id, _ := strings.Cut(x.stop("/customers/"), "/service?service=")
	x.get("/v1/subscriptions/"+id+"/timeline", &line)
	discounted := slices.ContainsFunc(line.Periods, func(p period) bool { return p.Discount != "" })
	if !discounted || line.Periods[0].PaidBy != "previous_system" || len(line.Pauses) != 1 || len(line.Orders) != 1 {
		x.Errorf("the timeline is %+v", line)
	}
	var service struct{ Account string }
	x.get("/v1/subscriptions/"+id, &service)
	for _, path := range []string{"/v1/payments?account=" + service.Account, "/v1/customers/" + customer + "/sessions"} {
		var list struct{ Items []struct{} }
		if x.get(path, &list); len(list.Items) < 3 {
			x.Errorf("%s lists %d", path, len(list.Items))
		}
	}
}

func (x tour) outages() {
	var ongoing struct{ Items []struct{ ID string } }
	if x.get("/v1/outages?state=active", &ongoing); len(ongoing.Items) != 1 {
		x.Fatalf("the ongoing outages are %+v", ongoing)
	}
	past := x.stop("/outages/")
	for _, id := range []string{past, ongoing.Items[0].ID} {
		var lines struct {
			Items []struct{ NAS, Port, Credit string }
		}
		x.get("/v1/outages/"+id+"/lines?limit=100", &lines)
		credited := 0
		for _, l := range lines.Items {
			if !strings.HasPrefix(l.NAS, "bng-") || !strings.HasPrefix(l.Port, "xe-0/0/") {
				x.Errorf("an outage has the line %+v", l)
			}
			if l.Credit != "" {
				credited++
			}
		}
		if n := len(lines.Items); n < 10 || n > 60 || (credited > n*3/4) != (id == past) {
			x.Errorf("an outage has %d lines, of which %d are credited", n, credited)
		}
	}
}

func (x tour) books() {
	x.stop("/books/periods")
	var periods struct {
		Items []struct{ Month, State string }
	}
	x.get("/v1/books/periods", &periods)
	open := x.openMonth().Format("2006-01")
	for _, p := range periods.Items {
		if (p.State == "closed") != (p.Month < open) || len(periods.Items) < 13 {
			x.Errorf("%s is %s, among %d months", p.Month, p.State, len(periods.Items))
		}
		if p.Month > open {
			continue
		}
		var checks struct {
			Behind bool
			Items  []struct {
				Name string
				OK   bool
			}
		}
		for checks.Behind = true; checks.Behind; { // the centre waits a second before it says so
			x.get("/v1/books/periods/"+p.Month+"/checks", &checks)
		}
		passed := 0
		for _, c := range checks.Items {
			if c.OK {
				passed++
			}
		}
		if passed != 6 {
			x.Errorf("the checks of %s are %+v", p.Month, checks.Items)
		}
	}
}

func (x tour) churnRisk() {
	x.stop("/churn")
	var model struct {
		State    string
		Invented bool `json:"invented_data"`
		Quality  struct{ AUC float64 }
	}
	if x.get("/v1/churn", &model); model.State != "ready" || !model.Invented || model.Quality.AUC < 0.75 {
		x.Errorf("the churn model is %+v", model)
	}
}

// giveaways expects Lakeside's staff to give away over a tenth of the list price, and the others less than 1 %.
func (x tour) giveaways() {
	x.stop("/reports/list-price-to-cash?")
	var report struct {
		Items []struct {
			Branch, List, Unexplained string
			Discounts                 string `json:"personal_discounts"`
		}
	}
	month := x.openMonth()
	x.get("/v1/reports/list-price-to-cash?by=branch&from="+month.Format(time.DateOnly)+
		"&through="+month.AddDate(0, 1, -1).Format(time.DateOnly), &report)
	for _, row := range report.Items {
		percent := 100 * x.amount(row.Discounts) / x.amount(row.List)
		fits := row.Branch == "lakeside" && percent >= 10 || row.Branch == "" && percent == 0
		if !fits || x.amount(row.Unexplained) != 0 {
			x.Errorf("from list price to cash: %+v", row)
		}
	}
	if len(report.Items) != 2 {
		x.Errorf("from list price to cash has %d rows", len(report.Items))
	}
}

// evenGrowth expects no month's revenue to differ from that of the month before by a fifth.
func (x tour) evenGrowth() {
	var report struct {
		Items []struct{ Month, Revenue string }
	}
	month := x.openMonth()
	x.get("/v1/reports/revenue?by=month&from="+month.AddDate(0, -11, 0).Format(time.DateOnly)+
		"&through="+month.AddDate(0, 1, -1).Format(time.DateOnly), &report)
	revenue := map[string]amounts.Amount{}
	for _, row := range report.Items {
		revenue[row.Month] += x.amount(row.Revenue)
	}
	for range 11 {
		now, before := revenue[month.Format("2006-01")], revenue[month.AddDate(0, -1, 0).Format("2006-01")]
		if max(now-before, before-now) >= before/5 {
			x.Errorf("the revenue of %s is %s, after %s", month.Format("2006-01"), now, before)
		}
		month = month.AddDate(0, -1, 0)
	}
}
