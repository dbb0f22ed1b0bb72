package suite_test

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/orders"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/pauses"
	"meridian/central/office/testkit"
	"meridian/internal/pure/feed"
)

type pauseWorld struct{ *testkit.World }

func (c pauseWorld) day(ahead int) string {
	return c.Env.Now().UTC().AddDate(0, 0, ahead).Format(time.DateOnly)
}

func (c pauseWorld) pauses(s testkit.Subscriber) []pauses.Pause {
	var list pauses.List
	c.Get("/v1/subscriptions/"+s.Subscription+"/pauses", &list)
	return list.Items
}

// report gives the centre a region's result of each open order of the subscriber that the function has one for.
func (c pauseWorld) report(s testkit.Subscriber, result func(*orders.Order) string) {
	c.T.Helper()
	c.Tx(func(ctx context.Context, tx store.Tx) error {
		open, err := c.Env.DB.Orders(tx).OpenOf(ctx, []string{s.Subscription})
		if err != nil {
			return err
		}
		var answers []orders.Answer
		for i := range open {
			if detail := result(&open[i]); detail != "" {
				status, _, _ := strings.Cut(detail, ":")
				answers = append(answers, orders.Answer{Order: open[i].ID, Status: status, Detail: detail, At: c.Env.Now().UnixMicro()})
			}
		}
		_, err = c.Env.Core.Orders.Answered(ctx, tx, "north", 1, answers)
		return err
	})
}

func starts(o *orders.Order) string {
	if o.Action == feed.ActionPause {
		return "executed"
	}
	return ""
}

// ends is what a region does with a resume order that is due at once.
func ends(o *orders.Order) string {
	if o.Action == feed.ActionResume && o.NotBefore == 0 {
		return "executed"
	}
	return "refused: " + feed.Cancelled
}

func (c pauseWorld) wantState(s testkit.Subscriber, state string) {
	c.T.Helper()
	if got := c.pauses(s)[0]; got.State != state || got.Ending {
		c.T.Fatalf("the pause is %+v, want %s", got, state)
	}
}

func TestPauses(t *testing.T) {
	t.Parallel()
	c := pauseWorld{testkit.Start(t)}
	admin := c.User("boss", access.Admin)
	s := c.Subscriber("Ada", "ada", "north", "50.00")
	route, page := "/v1/subscriptions/"+s.Subscription+"/pauses", "/console/customers/"+s.Customer+"/pause?service="+s.Subscription

	c.Contains(c.SubmitPage(admin, page, "from", c.day(5), "until", c.day(3)).Text(), "would end before it starts")
	c.Contains(c.SubmitPage(admin, page, "from", c.day(5), "until", c.day(15)).Text(), "Refund for unused days", "First bill after the change")
	c.SubmitPage(admin, page, "_step", "confirm", "from", c.day(5), "until", c.day(15), "reason", "<script>sea</script>")
	c.wantState(s, orders.PauseScheduled)
	c.Contains(c.Page(admin, page).Text(), "Scheduled", "<script>sea</script>", "Cancel the pause")
	c.Contains(c.Page(admin, "/console/customers/"+s.Customer).Text(), "Holiday pause", "service resumes on")
	c.Lacks(c.Page(admin, "/console/").Text(), "Changes that wait for a region")
	c.Refused(http.StatusConflict, http.MethodPost, route, pauses.Request{From: c.day(10), Until: c.day(20)})
	first := c.pauses(s)[0]
	c.SubmitPage(admin, page+"&end="+first.ID)
	c.report(s, ends)
	c.wantState(s, orders.PauseCancelled)
	c.Refused(http.StatusConflict, http.MethodPost, "/v1/pauses/"+first.ID+"/end", struct{}{})

	var second pauses.Pause
	c.Post(route, pauses.Request{Until: c.day(9)}, &second)
	c.report(s, starts)
	c.wantState(s, orders.PauseActive)
	running, err := store.Read(t.Context(), c.Env.DB, "test", func(ctx context.Context, tx store.Tx) (map[string][]feed.Pause, error) {
		return c.Env.Core.Orders.Running(ctx, tx, []string{s.Subscription})
	})
	if got := running[s.Subscription]; err != nil || len(got) != 1 || got[0].Order != second.ID {
		t.Errorf("a new epoch would get %+v (%v)", got, err)
	}
	c.Post("/v1/pauses/"+second.ID+"/end", struct{}{}, nil)
	c.report(s, ends)
	c.wantState(s, orders.PauseEnded)

	var history api.List[care.HistoryEntry]
	c.Get("/v1/customers/"+s.Customer+"/history", &history)
	kinds := []string{}
	for _, e := range history.Items {
		if strings.HasPrefix(e.Kind, "service.pause") {
			kinds = append(kinds, e.Kind)
		}
	}
	if slices.Sort(kinds); !slices.Equal(kinds, []string{"service.pause_ended", "service.paused"}) {
		t.Errorf("the events are %v", kinds)
	}

	c.Post(route, pauses.Request{Cause: feed.PauseDebt}, nil)
	c.report(s, starts)
	c.Post("/v1/subscriptions/"+s.Subscription+"/resume", struct{}{}, nil)
	c.report(s, ends)
	c.wantState(s, orders.PauseEnded)

	c.Post(route, pauses.Request{Until: c.day(9)}, nil)
	c.report(s, func(*orders.Order) string { return "refused: expired" })
	c.Contains(c.Page(admin, page).Text(), "Refused", "the region received the pause after its end")
	if got := c.Do(http.MethodPost, "/v1/orders", "direct", map[string]string{"subscription": s.Subscription, "action": "pause"}); got.Status/100 != 4 {
		t.Errorf("a pause was ordered directly: %+v", got)
	}
}

//meridian:deep
func TestBrowserPausesAService(t *testing.T) {
	c := pauseWorld{testkit.Start(t)}
	s := c.Subscriber("Ada Lovelace", "ada", "north", "50.00")
	b := c.Browser(access.Admin)
	b.Open("/console/customers/" + s.Customer + "/pause")
	b.Fill("First day without service", c.day(5))
	b.Fill("Service resumes on", c.day(19))
	b.Fill("Reason", "Two weeks at the sea")
	b.Click("Show the cost")
	b.Axe()
	b.Screenshot("pause-cost")
	b.Click("Pause the service")
	b.See("The pause is scheduled.")
	b.Screenshot("pause-customer")
	b.Open("/console/customers/" + s.Customer + "/service?service=" + s.Subscription)
	b.Click("Paused")
	b.Check("pause")
	b.Click("Cancel the pause")
	b.See("will not take place")
	b.Axe()
}
