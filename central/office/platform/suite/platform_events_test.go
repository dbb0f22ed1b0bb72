package suite_test

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/base/observe"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/cockroach"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/jobpages"
	"meridian/central/office/testkit"
	"meridian/internal/pure/journal"
)

// history pages through a customer's events, oldest first.
func history(c *testkit.World, customer string) (all []jobpages.CustomerEvent) {
	for after := ""; ; {
		var page api.List[jobpages.CustomerEvent]
		c.Get("/v1/customers/"+customer+"/events?limit=3&after="+after, &page)
		all = append(all, page.Items...)
		if after = page.Next; after == "" {
			slices.Reverse(all)
			return all
		}
	}
}

func kinds(list []jobpages.CustomerEvent) string {
	return strings.Join(db.Column(list, func(e jobpages.CustomerEvent) string { return e.Kind }), " ")
}

func TestTheCoreWritesACustomersEvents(t *testing.T) {
	c := testkit.Shared(t)
	s := c.Subscriber("Anna Petrova", "apetrova", "north", "25.00")
	c.Post("/v1/orders", map[string]string{"subscription": s.Subscription, "action": "bar", "reason": "Anna asked for it"}, nil)
	c.Post("/v1/chargebacks", map[string]string{"payment": s.Payment, "amount": "5.00", "reason": "Anna's bank"}, nil)
	c.Refused(http.StatusConflict, http.MethodPost, "/v1/chargebacks", map[string]string{"payment": s.Payment, "amount": "99.00", "reason": "too much"})

	got := history(c, s.Customer)
	if want := "customer.created account.opened subscription.created payment.received order.placed payment.reversed"; kinds(got) != want {
		t.Fatalf("events: %s\nwant:   %s", kinds(got), want)
	}
	if e := got[5]; e.Actor != "admin" || e.Amount != "5.00" || e.Currency != "EUR" || e.Account != s.Account || e.Data["payment"] != s.Payment {
		t.Errorf("the reversal: %+v", e)
	}
	if body := c.Do(http.MethodGet, "/v1/customers/"+s.Customer+"/events", "", nil).Body; strings.Contains(body, "Anna") || strings.Contains(body, "apetrova") {
		t.Errorf("events hold personal data: %s", body)
	}
	c.Refused(http.StatusNotFound, http.MethodGet, "/v1/customers/nobody/events", nil)
}

func TestEventsKeepToTheUsersRegionsAndPermissions(t *testing.T) {
	c := testkit.Shared(t)
	s := c.Subscriber("Boris Orlov", "borlov", "north", "25.00")
	c.Post("/v1/accounts", map[string]string{"id": "far", "customer": s.Customer}, nil)
	c.Post("/v1/subscriptions", `{"account":"far","home":"south","login":"far","password":"secret","offering":"home"}`, nil)
	c.Post("/v1/deposits", `{"account":"far","amount":"77.00","method":"cash"}`, nil)
	c.Tx(func(ctx context.Context, tx store.Tx) error {
		return c.Env.Events.Observe(ctx, tx, []observe.Change{
			{Kind: observe.OrderRefused, At: time.Now().UnixMicro(), Account: s.Account, Order: "o1", Detail: "available balance is 25000000"},
		})
	})
	for _, test := range []struct {
		user          testkit.User
		south, result bool
	}{
		{c.User("everywhere", access.Agent), true, true},
		{c.User("northern", access.Agent, "north"), false, true},
		{c.User("noc", access.NOC), true, false},
	} {
		body := test.user.Do(http.MethodGet, "/v1/customers/"+s.Customer+"/events", "", nil).Body
		if !strings.Contains(body, "order.refused") || strings.Contains(body, `"far"`) != test.south || strings.Contains(body, "25000000") != test.result {
			t.Errorf("%s gets %s", test.user.Principal.Login, body)
		}
	}
}

func TestJobRoutes(t *testing.T) {
	c := testkit.Shared(t)
	var list api.List[jobs.Job]
	testkit.Eventually(t, "the daily purge is done", func() bool {
		c.Get("/v1/jobs?state=done&kind=jobs.purge", &list)
		return len(list.Items) > 0
	})
	var job jobs.Job
	c.Get("/v1/jobs/"+list.Items[0].ID, &job)
	if job.State != jobs.Done || job.FinishedAt == nil || job.CanCancel || job.CanRetry {
		t.Errorf("job: %+v", job)
	}
	c.Refused(http.StatusConflict, http.MethodPost, "/v1/jobs/"+job.ID+"/cancel", "{}")
	c.Refused(http.StatusConflict, http.MethodPost, "/v1/jobs/"+job.ID+"/retry", "{}")
	c.Refused(http.StatusNotFound, http.MethodGet, "/v1/jobs/none", nil)
	c.Refused(http.StatusBadRequest, http.MethodGet, "/v1/jobs?state=lost", nil)
}

func awaitJob(t *testing.T, c *testkit.World, id string) {
	t.Helper()
	testkit.Eventually(t, "job "+id+" is done", func() bool {
		return strings.Contains(c.Do(http.MethodGet, "/v1/jobs/"+id, "", nil).Body, `"state":"done"`)
	})
}

func TestOrderResultsAndTheBackfillOfAnUpgradedDatabase(t *testing.T) {
	c := testkit.Start(t)
	awaitJob(t, c, "events.backfill@19700101T000000Z")
	s := c.Subscriber("Anna", "anna", "north", "25.00")
	c.Post("/v1/chargebacks", map[string]string{"payment": s.Payment, "amount": "5.00", "reason": "bank"}, nil)
	north := c.Ledger("north")
	for _, o := range [][2]string{{"bar", "executed"}, {"unbar", "refused: expired"}} {
		c.Post("/v1/orders", map[string]string{"id": o[0], "subscription": s.Subscription, "action": o[0]}, nil)
		north.Add(journal.Entry{Kind: journal.KindOrder, At: time.Now().UnixMicro(), Account: s.Account, Subscription: s.Subscription, Ref: o[0], Detail: o[1]})
	}
	for range 2 { // a repeated batch repeats no event
		if _, refused, err := c.Env.Core.Regions.Ingest(t.Context(), "north", north.All()); err != nil || refused != nil {
			t.Fatal(err, refused)
		}
	}
	const want = "customer.created account.opened subscription.created payment.received payment.reversed order.placed order.executed order.placed order.refused"
	if got := history(c, s.Customer); kinds(got) != want || got[8].Actor != "" || got[8].Data["result"] != "refused: expired" {
		t.Fatalf("events: %+v", got)
	}

	for _, lost := range []string{`kind <> 'payment.received'`, `FALSE`} {
		c.Exec(`DELETE FROM events WHERE ` + lost)
		c.Exec(`UPDATE jobs SET state = 'queued', finished_at = NULL, checkpoint = '', created_at = now(), run_at = now() WHERE kind = 'events.backfill'`)
		awaitJob(t, c, "events.backfill@19700101T000000Z")
		if got := history(c, s.Customer); kinds(got) != want || got[3].Actor != "admin" || got[4].Amount != "5.00" {
			t.Errorf("after the backfill: %+v", got)
		}
	}
}

func TestAnImportedSubscriberHasOneEvent(t *testing.T) {
	c := testkit.Shared(t)
	awaitJob(t, c, "events.backfill@19700101T000000Z")
	c.Post("/v1/imports/subscribers",
		`{"rows":[{"name":"Ines","login":"ines","password":"secret","offering":"home","region":"north","customer_id":"c1","balance":"5.00"}]}`, nil)
	if got := history(c, "c1"); kinds(got) != "subscription.created" || got[0].Data["imported"] != "true" {
		t.Errorf("events: %+v", got)
	}
}

func TestAConsumerGetsEachEventOnce(t *testing.T) {
	c := testkit.Start(t, func(cfg *central.Config) { cfg.Database.BeforeCommit = cockroach.FailFirstCommit })
	queue := jobs.New(jobs.DefaultConfig(), c.Env.Jobs.Deps)
	log := events.New(queue)
	log.Consume("receipts", []events.Kind{observe.PaymentReceived}, func(ctx context.Context, tx store.Tx, e events.Event) error {
		return log.Emit(ctx, tx, events.Event{Kind: "receipt.sent", Customer: e.Customer, Amount: e.Amount, Currency: e.Currency})
	})
	c.Env.Core.Changes.Subscribe(log.Observe)
	var wg sync.WaitGroup
	t.Cleanup(wg.Wait)
	wg.Go(func() { queue.Serve(t.Context()) })

	s := c.Subscriber("Anna", "anna", "north", "25.00")
	awaitJob(t, c, "receipts@payment.received:"+s.Payment)
	var sent api.List[jobpages.CustomerEvent]
	if c.Get("/v1/customers/"+s.Customer+"/events?kind=receipt.sent", &sent); len(sent.Items) != 1 || sent.Items[0].Amount != "25.00" {
		t.Errorf("receipts: %+v", sent.Items)
	}
}

//meridian:deep
//meridian:norace
func TestJobsPageAndAlarm(t *testing.T) {
	c := testkit.Start(t)
	c.Exec(`INSERT INTO jobs (id, kind, args, state, run_at, failures, done, total, error, created_by, created_at, started_at, finished_at) VALUES
		('a', 'invoices.issue', '{}', 'running', now(), 0, 4200, 12000, '', 'maria', now(), now(), NULL),
		('b', 'jobs.purge', '{}', 'failed', now(), 8, 0, 0, 'database unavailable: <script>', '', now(), now(), now())`)
	alarm := c.Env.Alarms()[slices.IndexFunc(c.Env.Alarms(), func(w feature.Watch) bool { return w.Name == "job_failed" })]
	if alarm.Find(t.Context()) == nil {
		t.Error("a failed job raises no alarm")
	}
	b := c.Browser(access.Admin)
	b.Open("/console/jobs")
	b.See("4,200 of 12,000", "database unavailable: <script>", "Usage data of north")
	b.Check("jobs")
	c.Exec(`UPDATE jobs SET done = 9000 WHERE id = 'a'`)
	b.See("9,000 of 12,000")
	b.Click("Retry")
	awaitJob(t, c, "b")
	if err := alarm.Find(t.Context()); err != nil {
		t.Errorf("the alarm stays: %v", err)
	}
	b.Click("Rebuild usage data")
	b.Check("jobs-rebuild")
	b.Click("Start the rebuild")
	b.See("The rebuild has begun.")
}
