package suite_test

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/cockroach"
	"meridian/central/database/storetest"
	"meridian/central/database/testdb"
	"meridian/central/office/insight/reports"
	"meridian/central/office/kit/agenda"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/selfcare/portal"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/pure/rating"
)

// ageWorld is a sandbox in which the same customers do the same in every month. It stands in for their region.
type ageWorld struct {
	*testkit.World
	admin testkit.User
	month time.Time // the next one to live
}

// agedPlans has the plan of each customer. pia is prepaid, and the others get invoices.
func agedPlans() [][2]string {
	return [][2]string{{"ann", "home"}, {"bob", "home"}, {"eve", "home"}, {"max", "metered"}, {"pia", "home"}}
}

// withContext is a test whose centre starts with another context.
type withContext struct {
	testing.TB
	context func() context.Context
}

func (t withContext) Context() context.Context { return t.context() }

func newAgeWorld(t *testing.T) *ageWorld {
	start := time.Date(2030, time.January, 1, 0, 0, 0, 0, time.UTC)
	metered := withContext{t, func() context.Context { return cockroach.WithTracer(t.Context(), meter{t}) }}
	w := &ageWorld{month: start, World: testkit.Start(metered, testkit.SandboxAt(t, start), func(c *central.Config) {
		c.StoreURL = testdb.New(t) // its statistics and settings are changed
		c.Analytics = feature.Analytics{ExportDir: t.TempDir(), ExportDays: 7}
	})}
	w.stopAutovacuum()
	w.admin = w.User("ada", access.Admin)
	w.Post("/v1/billing/settings", body{"scheduled": false, "outlier_factor": 0}, nil)
	beginLedger(w.World, "north", start).Ingest()
	for _, line := range agedPlans() {
		name := line[0]
		w.Post("/v1/customers", body{"id": name, "kind": "individual", "name": name}, nil)
		w.Post("/v1/accounts", body{"id": "a-" + name, "customer": name}, nil)
		if name != "pia" {
			w.Post("/v1/accounts/a-"+name+"/credit-limit", body{"amount": "200"}, nil)
		}
		w.Post("/v1/subscriptions", body{"id": "s-" + name, "account": "a-" + name, "home": "north", "login": name,
			"password": "secret", "offering": line[1]}, nil)
	}
	w.pay("pia")
	return w
}

func (w *ageWorld) pay(name string) {
	w.Post("/v1/deposits", body{"account": "a-" + name, "amount": "20", "method": "bank"}, nil)
}

// pass moves the clock to noon of a day of the month, with the region's entries until then.
func (w *ageWorld) pass(date int, entries ...journal.Entry) {
	noon := w.month.AddDate(0, 0, date-1).Add(12 * time.Hour)
	w.Settle("north", append(entries, testkit.Watermark(noon.Add(-time.Hour)))...)
	w.Env.Agenda.Pause() // or a running job would lose its lease
	defer w.Env.Agenda.Resume()
	testkit.Must(w.T, w.Config.Sandbox.Hold(noon))
}

// online returns a session of each customer on a day of the month. Four of them cost the metered customer 20.00.
func (w *ageWorld) online(date int) (entries []journal.Entry) {
	const bytes = 5 * gb
	from := w.month.AddDate(0, 0, date-1).Unix()
	for i, line := range agedPlans() {
		e := storetest.Usage(line[0], 0)
		e.At, e.Session.Start = (from+8*3600)*1e6, from
		e.Usage = &journal.UsageRecord{Number: 1, From: from, To: from + 8*3600, Seconds: 8 * 3600,
			CumulativeSeconds: 8 * 3600, OutOctets: bytes, CumulativeOut: bytes, Service: "internet", TerminateCause: 1,
			FramedIP: fmt.Sprint("10.0.0.", i+1), CallingStation: fmt.Sprint("02-00-00-00-00-0", i+1),
			Offering: line[1], OfferingVersion: 1}
		entries = append(entries, e)
		if line[1] == "metered" {
			charge := storetest.Charge(line[0], 5*money.Micro)
			charge.At, charge.Session, charge.Ref = e.At, e.Session, "metered@1/usage"
			e.Usage.Slices = []rating.Slice{{Rule: charge.Ref, Quantity: bytes, Amount: 5 * money.Micro}}
			entries = append(entries, charge)
		}
	}
	return entries
}

// beginMonth charges the month's fees, and then invoices, collects and closes the month before.
func (w *ageWorld) beginMonth(first bool) {
	var fees []journal.Entry
	for _, line := range agedPlans() {
		if line[1] == "home" {
			e := storetest.Moved(journal.KindRecurring, line[0], 20*money.Micro)
			e.At, e.Quantity = w.month.UnixMicro(), w.month.AddDate(0, 1, 0).Unix()-w.month.Unix()
			e.Offering, e.Version, e.Ref = "home", 1, fmt.Sprintf("%s/monthly fee/%d", e.Subscription, w.month.Unix())
			fees = append(fees, e)
		}
	}
	w.pass(1, fees...)
	if !first {
		w.Post("/v1/billing/runs", body{"until": w.month}, nil)
		w.idle()
	}
	for _, line := range agedPlans() {
		if !first || line[1] == "home" {
			w.pay(line[0])
		}
	}
	w.pass(3, w.online(2)...)
	if !first {
		closing := "/v1/books/periods/" + w.month.AddDate(0, -1, 0).Format("2006-01") + "/close"
		w.idle()
		w.Post(closing, body{}, nil)
	}
}

// idle waits until the jobs that are due have run, and everything is booked.
func (w *ageWorld) idle() {
	w.Await("the centre is idle", func() bool {
		var books struct{ Behind bool }
		w.Get("/v1/books/trial-balance", &books)
		return !books.Behind && w.Number(`SELECT count(*) FROM jobs WHERE finished_at IS NULL AND state <> 'failed'
			AND (run_at <= $1 OR state = 'running')`, w.Env.Now()) == 0
	})
}

// live passes the months up to an age, and measures all work on the 20th of the month that follows.
func (w *ageWorld) live(from, to int) (readings map[string]reading) {
	for age := from; age <= to; age++ {
		agenda.SetPace(w.Env.Agenda, agenda.Pace{PostponeChores: true})
		w.beginMonth(age == 0)
		w.pass(10, w.online(9)...)
		if age == to {
			readings = w.measureAll()
		} else {
			w.pass(20, w.online(20)...)
		}
		w.pass(27, w.online(26)...)
		w.month = w.month.AddDate(0, 1, 0)
	}
	return readings
}

// measureAll measures each scheduled job in a night that follows an ordinary day, and then each report and page.
func (w *ageWorld) measureAll() map[string]reading {
	w.pass(19)
	w.night()
	w.pass(20, w.online(20)...)
	readings := w.night()
	w.Env.Agenda.Pause()
	defer w.Env.Agenda.Resume()
	w.analyze()
	console := w.Env.Console.As(w.admin.Principal)
	var list api.List[reports.ReportInfo]
	w.Get("/v1/reports", &list)
	for _, r := range list.Items {
		readings["report "+r.Name] = w.open(console, "/console/reports/"+r.Name+"?period=last_month", "")
	}
	for _, page := range w.Env.Console.Registered() {
		if page.Method == http.MethodGet && !page.Public {
			readings["page "+page.Path] = w.open(console, w.fill(page.Path), "")
		}
	}
	var session portal.Session
	w.admin.Post("/v1/customers/ann/portal/view", nil, &session)
	site := w.Server.Office().Portal
	for _, page := range site.Registered() {
		if page.Method == http.MethodGet && !page.Public {
			readings["page "+page.Path] = w.open(site.Handler(time.Hour, portal.WithViews), w.fill(page.Path), session.Token)
		}
	}
	return readings
}

// night runs each scheduled kind of job, with the jobs that it starts.
func (w *ageWorld) night() map[string]reading {
	ctx, readings := w.T.Context(), map[string]reading{}
	w.idle()
	w.Env.Agenda.Pause()
	defer w.Env.Agenda.Resume()
	testkit.Must(w.T, w.Env.Jobs.Fire(ctx, false))
	w.runJobs()
	testkit.Must(w.T, w.Server.Office().Reports.RollUp(ctx))
	w.analyze()
	for _, kind := range w.Env.Jobs.Scheduled() {
		w.Tx(func(ctx context.Context, tx store.Tx) error {
			_, err := w.Env.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: kind, Args: w.Env.Now().UTC().Truncate(day)})
			return err
		})
		readings["job "+kind] = w.runJobs()
	}
	w.Equal("jobs that have failed", strings.Join(w.Texts(`SELECT kind FROM jobs WHERE failures > 0`), " "), "")
	failed := w.Texts(`SELECT rule FROM assurance_rules WHERE problem <> ''`)
	w.Equal("assurance rules that have failed", strings.Join(failed, " "), "")
	return readings
}

// runJobs runs the jobs that are due. It does not count the kind that a loop starts by the real time.
func (w *ageWorld) runJobs() reading {
	const erasures = `SELECT count(*) FROM jobs WHERE kind = 'analytics.erase' AND state = 'done'`
	all := reading{}
	for ran := true; ran; {
		before := w.Number(erasures)
		one := measure(w.T.Context(), func(ctx context.Context) { ran = must(w.Env.Jobs.RunKind(ctx)) })
		if ran && w.Number(erasures) == before {
			for x, rows := range one {
				all[x] += rows
			}
		}
	}
	return all
}

var pathParameter = regexp.MustCompile(`([^/]*)/\{([^}]*)\}`)

// fill names ann's objects in a page's path. Other objects do not exist, so only the look-up of those is measured.
func (w *ageWorld) fill(path string) string {
	ids := map[string]string{"customer": "ann", "account": "a-ann", "subscription": "s-ann", "service": "s-ann",
		"region": "north", "catalog": "home", "offering": "home", "user": "ada", "report": "revenue", "line": "1",
		"period": w.month.AddDate(0, -1, 0).Format("2006-01"), "month": w.month.AddDate(0, -1, 0).Format("2006-01")}
	for kind, sql := range map[string]string{
		"invoice": `SELECT id FROM invoices WHERE account = 'a-ann' ORDER BY issue_date DESC`,
		"payment": `SELECT id FROM payments WHERE account = 'a-ann' ORDER BY at_us DESC`,
		"run":     `SELECT run FROM invoices WHERE account = 'a-ann' ORDER BY issue_date DESC`,
	} {
		if strings.Contains(path, kind) {
			ids[kind] = w.Text(sql)
		}
	}
	if strings.HasPrefix(path, "/console/customers/{id}/") {
		path += "?service=s-ann"
	}
	return pathParameter.ReplaceAllStringFunc(strings.TrimSuffix(path, "{$}"), func(part string) string {
		m := pathParameter.FindStringSubmatch(part)
		return m[1] + "/" + cmp.Or(ids[m[2]], ids[strings.TrimSuffix(m[1], "s")], "1")
	})
}

func (w *ageWorld) open(site http.Handler, path, session string) reading {
	return measure(w.T.Context(), func(ctx context.Context) {
		request, response := httptest.NewRequestWithContext(ctx, http.MethodGet, path, nil), httptest.NewRecorder()
		request.Header.Set("Cookie", portal.SessionCookie+"="+session)
		site.ServeHTTP(response, request)
		if response.Code >= http.StatusInternalServerError {
			w.T.Errorf("%s: status %d", path, response.Code)
		}
	})
}
