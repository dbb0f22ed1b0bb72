package moneytest

import (
	"flag"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"
)

const calendarMonth = "every: month, anchor: calendar, proration: actual-days"

// speedPlan writes an offering with a download speed in Mbit/s and one fee.
func speedPlan(id string, speed int, fee, more string) string {
	return fmt.Sprintf("id: %s\nname: %[1]s\ncurrency: EUR\nservice: internet\noverrun: owed\nzone: %s\n"+
		"profile: {down: %dMbit, up: 5Mbit, session_limit: 1, interim: 60s}\nrecurring: [{name: fee, tax: STD, price: %s}]\n%s\n",
		id, zone, speed, fee, more)
}

// meteredAt prices what goes beyond some megabytes a month.
func meteredAt(price string, included int) string {
	return fmt.Sprintf("usage: [{name: data, unit: bytes, tax: STD, rates: [{price: %s per GB}]}]\n"+
		"allowances: [{name: included, unit: bytes, amount: %dMB, every: month, anchor: calendar}]\n"+
		"reservation: {quota: 10MB, ttl: 180s}\n", price, included)
}

const setUpCharge = "one_time: [{name: set-up, price: 50.00, tax: STD}]\n"

// retirementSandbox begins on 27 December 2027.
func retirementSandbox(t *testing.T, plans ...string) *sandbox {
	s := newSandbox(t, time.Date(2027, time.December, 27, 14, 0, 0, 0, berlin()))
	s.post("/v1/billing/tax/default", object{"country": "DE", "percent": "19", "code": "STD"})
	s.post("/v1/billing/settings", object{"scheduled": true, "outlier_factor": 0})
	s.post("/v1/nas", object{"id": "nas", "region": "main", "address": s.host, "vendor": "generic", "secret": forecastSecret})
	s.post("/v1/offerings", strings.Join(plans, "---\n"))
	return s
}

// thousandAccountsPlans returns 20 old plans, and five that may replace them.
func thousandAccountsPlans() (files, old, targets []string) {
	periods := []string{calendarMonth, "every: 35 days", calendarMonth + ", cancel: unused", calendarMonth + ", due: arrears"}
	for i := range 20 {
		old = append(old, fmt.Sprint("old", i))
		fee := fmt.Sprintf("%d.90, %s", 9+2*i, periods[i%4])
		files = append(files, speedPlan(old[i], 5+5*i, fee, strings.Repeat(meteredAt("2.00", 500), count(i%3 == 0))))
	}
	const intro = "promotions: [{id: intro, name: Intro, kind: discount, applies: [fee], percent: 15%, periods: 3}]"
	return append(files,
		speedPlan("light", 20, "11.49, "+calendarMonth, meteredAt("3.00", 1000)+setUpCharge),
		speedPlan("weekly", 40, "5.55, every: week", ""),
		speedPlan("home", 60, "29.99, every: month", meteredAt("1.00", 200)+intro),
		speedPlan("net", 80, "31.00, "+calendarMonth, meteredAt("1.00", 2000)),
		speedPlan("fast", 100, "46.00, "+calendarMonth+", due: arrears", setUpCharge),
	), old, strings.Fields("light weekly home net fast")
}

var forecastAccounts = flag.Int("accounts", 200, "how many accounts a forecast is compared for, at least 200")

// Each account uses its own volume on the 10th of every month.
func TestTheForecastOfManyAccountsEqualsTheirInvoices(t *testing.T) {
	t.Parallel()
	n := *forecastAccounts
	files, old, targets := thousandAccountsPlans()
	s := retirementSandbox(t, files...)
	s.post("/v1/billing/tax/net-prices", object{"offering": "net", "net": true})
	s.post("/v1/mass-changes/settings", object{"approval_above": n})
	c := &customer{client: s.client(), site: s, t: t}
	for i := range n {
		c.id = fmt.Sprint("line", i)
		c.connect(old[i%20])
	}
	useIn := func(month time.Month) {
		at := time.Date(2028, month, 10, 12, 0, 0, 0, berlin())
		s.advance(object{"to": at.Format(time.RFC3339)})
		for i := range uint32(n) {
			s.session(fmt.Sprint("line", i), at.Add(time.Duration(i)*time.Second), i*5%397*10_000_000)
		}
	}
	useIn(time.January)
	s.advance(object{"to": "2028-01-28"})
	f := c.forecast(forecasts, object{"plans": old, "targets": targets, "taper_months": 4, "notice_days": 3,
		"day": "2028-01-31"})
	c.want("the forecast", f.States, fmt.Sprintf("map[planned:%d]", n))
	promised := c.forecastRows(f.ID)
	c.want("the first wave", c.wave(f.ID, 100).Rows, "map[scheduled:100]")
	c.want("the second wave", c.wave(f.ID, 0).Rows, fmt.Sprintf("map[scheduled:%d]", n-100))
	useIn(time.February)
	s.advance(object{"to": "2028-03-03"})

	chosen, totals, wrong := map[string]bool{}, map[amount]bool{}, 0
	for id, row := range promised {
		chosen[row.Target], totals[row.Expected] = true, true
		issued := c.documents(id)
		if !slices.ContainsFunc(issued, func(d document) bool { return d.To == row.InvoiceTo && d.Total == row.Expected }) {
			if wrong++; wrong < 5 {
				t.Errorf("forecast %+v\nissued %+v", row, issued)
			}
		}
	}
	c.want("wrong forecasts, targets in use, varied invoices", []any{wrong, len(chosen), len(totals) > n/10}, "[0 5 true]")
	var result planForecast
	c.get(forecasts+"/"+f.ID, &result)
	c.want("the result", []any{result.States, result.Results, len(result.Empty)},
		fmt.Sprintf("[map[moved:%d] [{100 100} {%d %[2]d}] 20]", n, n-100))
	c.want("the plans that are offered", c.plansInUse(), "[fast home light net weekly]")
	s.verify()
	s.wantNoWrongFees()
}

func (c *client) plansInUse() (ids []string) {
	var list struct {
		Items []struct {
			ID      string
			Retired bool
		}
	}
	c.get("/v1/catalog/offerings?limit=500", &list)
	for _, p := range list.Items {
		if !p.Retired {
			ids = append(ids, p.ID)
		}
	}
	return ids
}

// subscribers opens an account with an e-mail address for each id.
func (s *sandbox) subscribers(offering, ids string) map[string]*customer {
	all := map[string]*customer{}
	for id := range strings.FieldsSeq(ids) {
		c := &customer{client: s.client(), site: s, t: s.t, id: id}
		c.connect(offering)
		c.post("/v1/customers/change", object{"customer": id, "emails": []string{id + "@example.net"}}, nil)
		all[id] = c
	}
	s.settle()
	return all
}

// mail returns the texts of the e-mails that contain some words.
func (s *sandbox) mail(words string) (texts []string) {
	var list struct{ Items []struct{ ID string } }
	c := s.client()
	c.get("/v1/sandbox/outbox?limit=500", &list)
	for _, item := range list.Items {
		var message struct{ Text string }
		if c.get("/v1/sandbox/outbox/"+item.ID, &message); strings.Contains(message.Text, words) {
			texts = append(texts, message.Text)
		}
	}
	s.must(c.err)
	return texts
}

// The plan small costs 10.00 from each 27th, and is replaced on 27 January by one of 13.00.
func TestWhatCustomersDoAfterTheNotice(t *testing.T) {
	t.Parallel()
	const period = ", day: 27, cancel: unused, " + calendarMonth
	s := retirementSandbox(t, speedPlan("small", 10, "10.00"+period, ""), speedPlan("slow", 5, "8.00"+period, ""),
		speedPlan("home", 30, "13.00"+period, setUpCharge), speedPlan("year", 30, "120.00, every: year", ""))
	people := s.subscribers("small", "moves chooses wavers kept spared")
	for id, c := range s.subscribers("slow", "leaves late") {
		c.bind(12)
		people[id] = c
	}
	c := people["moves"]
	terms := object{"plans": []string{"small"}, "targets": []string{"slow", "home", "year"}, "max_rise": "29.9",
		"taper_months": 3, "day": "2028-01-27"}
	f := c.forecast(forecasts, terms)
	route, rows := forecasts+"/"+f.ID, c.forecastRows(f.ID)
	c.want("why they stay", rows["moves"].Reason+" "+rows["late"].Reason, "dearer minimum_term")
	c.post(route+"/overrule", object{"subscription": "kept", "stay": true}, nil)
	c.post(route+"/overrule", object{"subscription": "spared", "target": "home"}, nil)
	first := c.wave(f.ID, 0)
	terms["max_rise"], terms["in_term"] = "30", true
	f = c.forecast(route, terms)
	c.want("the second forecast", []any{f.States, f.All},
		"[map[planned:5 stays:1 told:1] {15.12 36.00}]") // 10.92 less 8.40 each
	c.wave(f.ID, 0)
	c.do("/v1/mass-changes/"+first.ID+"/cancel", object{}, nil)

	own := func(id string) string {
		order, _ := people[id].schedule(object{"process": "plan_change", "offering": "slow", "date": "period_end"})
		return order
	}
	own("chooses")
	var mine struct {
		NextChangeAt string `json:"next_change_at"`
		TermEndsAt   string `json:"term_ends_at"`
	}
	networkUser{customer: people["late"]}.selfCare().get("/my/api/services/late", &mine)
	c.want("a term, which does not hold up a change in self-care",
		fmt.Sprint(mine.TermEndsAt != "", mine.NextChangeAt), "true")
	c.do("/v1/service-changes/"+own("wavers")+"/cancel", object{}, nil)
	people["leaves"].schedule(leaving("2028-02-26"))
	notice := strings.Join(s.mail("service moves "), "")
	for _, part := range []string{"27 Jan 2028", "13.00 EUR instead of 10.00 EUR", "6.00 EUR in all",
		"fee until 26 Feb 2028"} {
		c.want(part+" in "+notice, strings.Contains(notice, part), "true")
	}
	c.want("notices of the withdrawal", len(s.mail("keeps the plan")), "1")
	s.advance(object{"to": "2028-03-01"})
	people["late"].schedule(leaving("period_end"))
	s.advance(object{"to": "2028-04-28"})
	rows = c.forecastRows(f.ID)
	for id, want := range map[string]string{
		"moves": "moved -56.00", "wavers": "moved -56.00", // 10.00, and then 10.00, 11.00, 12.00 and 13.00
		"chooses": "other_plan -42.00", "kept": "stays -50.00", "spared": "not_moved -50.00",
		"leaves": "left -20.00", "late": "left -90.50", // with the fee of 59.50
	} {
		people[id].want(id, fmt.Sprint(rows[id].State, " ", c.balance(id)), want)
	}
	c.want("explained discounts: the set-up and three fees", c.explainedDiscounts(), "4")
	c.want("the plans that are offered", c.plansInUse(), "[home slow small year]")
	s.verify()
	s.wantNoWrongFees()
}

func (c *customer) explainedDiscounts() (n int) {
	var statement struct {
		Lines []struct{ Source, Text string }
	}
	c.get("/v1/accounts/"+c.id+"/statement?from=2028-01-01T00:00:00Z", &statement)
	for _, l := range statement.Lines {
		if strings.Contains(l.Text, "Personal discount") {
			var why struct{ Explained bool }
			c.get("/v1/entries/"+url.PathEscape(l.Source)+"/why", &why)
			n += count(why.Explained)
		}
	}
	return n
}

func TestAPriceRiseIsForecastAndFreesFromTheExitFee(t *testing.T) {
	t.Parallel()
	small := func(price, more string) string {
		return speedPlan("small", 10, price+", day: 27, cancel: unused, "+calendarMonth, more)
	}
	s := retirementSandbox(t, small("10.00", ""), speedPlan("slow", 5, "8.00, cancel: unused, "+calendarMonth, ""))
	s.post("/v1/warnings/settings", object{"price_changes": true, "exit_days": 10})
	people := s.subscribers("slow", "early last late half")
	for _, c := range people {
		c.bind(12)
	}
	c := people["half"]
	c.post("/v1/subscriptions/half/discounts", object{"percent": "50", "until": "2028-12-01", "reason": "a friend"}, nil)
	for _, question := range []object{{"fee_change": "19"}, {"yaml": small("11.90", "")}} {
		question["plans"] = []string{"small"}
		f := c.forecast(forecasts, question)
		half := c.forecastRows(f.ID)["half"]
		c.want("the revenue, and a discounted bill", []amount{f.All.Change, half.Old, half.New}, "[5.60 5.00 5.95]")
		c.want("a wave is accepted", c.try(forecasts+"/"+f.ID+"/waves", object{}, nil), "false")
	}
	s.post("/v1/offerings", small("11.90", "valid_from: 2028-01-16"))
	s.settle()
	c.want("the notices", len(s.mail("without a fee until 26 Jan 2028")), "4")
	people["early"].schedule(leaving(""))
	people["last"].schedule(leaving("2028-01-26"))
	people["late"].schedule(leaving("2028-01-27"))
	moveMetered := meteredCustomers(s)
	s.advance(object{"to": "2028-01-29"})
	moveMetered()
	c.want("the balances", []amount{c.balance("early"), c.balance("last"), c.balance("late")}, "[-0.32 -10.00 -69.88]")
}

// meteredCustomers connects two customers with a term, of whom one uses 2 GB beyond the allowance. The function that it
// returns moves both to a lower fee with a higher usage price, which needs a month of usage.
func meteredCustomers(s *sandbox) (move func()) {
	s.post("/v1/offerings", speedPlan("metered", 10, "10.00"+from27th, meteredAt("1.00", 1000)+boundTerm))
	s.post("/v1/offerings", speedPlan("steep", 10, "9.00"+from27th, meteredAt("3.00", 1000)))
	people := s.subscribers("metered", "heavy light")
	at := time.Date(2028, time.January, 10, 12, 0, 0, 0, berlin())
	s.advance(object{"to": at.Format(time.RFC3339)})
	s.session("heavy", at, 3_000_000_000)
	s.session("light", at.Add(time.Second), 500_000_000)
	return func() {
		for id, want := range map[string]string{"heavy": "[3.00 [{}]]", "light": "[-1.00 [{120.00}]]"} {
			var outlook struct {
				Terms []struct {
					Fee string `json:"exit_fee"`
				}
			}
			c := people[id]
			rise := c.massTotal(c.moveTo("steep", "period_end")).Monthly
			c.get("/v1/customers/"+id+"/service-changes", &outlook)
			c.want("the rise and the exit fee of "+id, []any{rise, outlook.Terms}, want)
		}
	}
}
