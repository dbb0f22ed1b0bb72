package suite_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/insight/campaigns"
	"meridian/central/office/support/notify"
	"meridian/central/office/testkit"
	"meridian/internal/send/mail/mailtest"
)

const publicURL = "https://pay.example.net"

// campaignWorld has five customers. Four are in the north, and all but Dora have agreed to marketing.
type campaignWorld struct {
	*testkit.World
	smtp     *mailtest.Server
	marketer testkit.User
	ids      map[string]string
	minutes  atomic.Int64 // since noon. The clock stands still between them, because a campaign sends by the minute.
}

//meridian:deep
func TestCampaigns(t *testing.T) {
	t.Parallel()
	f := &campaignWorld{smtp: mailtest.Start(t), ids: map[string]string{}}
	f.World = testkit.Start(t, func(cfg *central.Config) {
		cfg.Outside.PublicURL = publicURL
		cfg.OfficeClock = func() time.Time { return time.Date(2027, time.March, 1, 12, int(f.minutes.Load()), 0, 0, time.UTC) }
	})
	f.marketer = f.User("mia", access.Marketer)
	for name, region := range map[string]string{"anna": "north", "boris": "north", "clara": "north", "dora": "north", "emil": "south"} {
		f.ids[name] = f.Subscriber(name, name, region, map[string]string{"anna": "30"}[name]).Customer
		f.Post("/v1/customers/change", body{"customer": f.ids[name], "emails": []string{name + "@example.net"},
			"language": map[bool]string{true: "ru", false: "en"}[name == "anna"], "consents": body{"marketing_email": name != "dora"}}, nil)
	}
	f.drafts(t)
	f.email("", "")
	f.sending(t)
	f.unsubscribing(t)
	f.withdrawalAndCancel(t)
	f.afterARestore(t)
}

func (f *campaignWorld) email(quietFrom, quietTo string) {
	f.Post("/v1/notification-channels/email", body{
		"enabled": true, "server": f.smtp.Addr, "security": "none", "from": "news@example.net", "quiet_from": quietFrom,
		"quiet_to": quietTo,
	}, nil)
}

func (f *campaignWorld) draft(perMinute int, audience body) string {
	var c campaigns.Campaign
	f.marketer.Post("/v1/campaigns", body{
		"name": "Offer", "channel": "email", "subject": "Offer", "text": "Hello", "per_minute": perMinute,
		"audience": audience,
	}, &c)
	return "/v1/campaigns/" + c.ID
}

// await waits for a campaign's state and counts.
func (f *campaignWorld) await(t *testing.T, path, want string) {
	t.Helper()
	testkit.Eventually(t, want, func() bool {
		var c campaigns.Campaign
		f.marketer.Get(path, &c)
		return fmt.Sprint(c.State, " ", c.Messages) == want
	})
}

func (f *campaignWorld) drafts(t *testing.T) {
	t.Helper()
	for _, c := range []struct {
		audience             body
		matching, recipients int64
	}{
		{body{}, 5, 4}, {body{"region": "north", "offering": "home"}, 4, 3}, {body{"min_balance": "10"}, 1, 1},
		{body{"language": "ru"}, 1, 1}, {body{"tag": "' OR 1=1 --"}, 0, 0},
	} {
		var p campaigns.CampaignPreview
		if f.marketer.Get(f.draft(0, c.audience)+"/preview", &p); p.Matching != c.matching || p.Recipients != c.recipients {
			t.Errorf("%v: %+v, want %d and %d", c.audience, p, c.matching, c.recipients)
		}
	}
	for field, value := range (body{"subject": "a\r\nBcc: b@example.net", "text": " ", "per_minute": 2001, "audience": body{"min_balance": "ten"}}) {
		in := body{"name": "Offer", "channel": "email", "subject": "Offer", "text": "Hello"}
		in[field] = value
		f.marketer.Refused(http.StatusBadRequest, http.MethodPost, "/v1/campaigns", in)
	}
	f.marketer.Refused(http.StatusConflict, http.MethodPost, f.draft(0, body{})+"/start", body{}) // no channel is set up

	var first, rest api.List[campaigns.Campaign]
	f.marketer.Get("/v1/campaigns?limit=4", &first)
	f.marketer.Get("/v1/campaigns?after="+first.Next, &rest)
	f.Want("4 2", len(first.Items), len(rest.Items))
}

func (f *campaignWorld) sending(t *testing.T) {
	t.Helper()
	page := f.SubmitPage(f.marketer, "/console/campaigns/new", "name", "First", "channel", "sms", "text", "Hello", "to", "2001-01-01").Header.Get("Location")
	if p := f.Page(f.marketer, page); !strings.Contains(p.Text(), "Matching customers 0") || !strings.Contains(p.Text(), "2001-01-01") {
		t.Errorf("the page lacks the filter by date, or its count: %s", p.Text())
	}
	f.SubmitPage(f.marketer, page+"/edit", "name", "<script>x</script>", "channel", "email", "subject", "Spring", "text", "Dear {name}, <b>save</b>",
		"per_minute", "2", "region", "north")
	path := strings.Replace(page, "/console/", "/v1/", 1)
	for target, want := range map[string]string{
		page: "Matching customers 4 Recipients 3", page + "/start": "Dear Alex Example, <b>save</b>",
		page + "/edit": "Dear {name}", "/console/campaigns": "<script>x</script>",
	} {
		if p := f.Page(f.marketer, target); !strings.Contains(p.Text(), want) || strings.Contains(p.Body, "<script>x") || strings.Contains(p.Body, "boris") {
			t.Errorf("%s lacks %q, or shows too much: %s", target, want, p.Text())
		}
	}
	f.SubmitPage(f.marketer, page+"/start")
	f.await(t, path, "sending map[sent:2]")
	f.marketer.Refused(http.StatusConflict, http.MethodPost, path+"/start", body{})
	f.minutes.Add(2)
	f.await(t, path, "done map[sent:3]")
	if p := f.Page(f.marketer, page); !strings.Contains(p.Text(), "Sent 3") {
		t.Errorf("the page lacks the count: %s", p.Text())
	}
	f.smtp.Wait(t, "anna@example.net", "Dear anna", "Отписаться: "+publicURL)
}

func (f *campaignWorld) unsubscribing(t *testing.T) {
	t.Helper()
	m := f.smtp.Wait(t, "boris@example.net")
	link := strings.Trim(m.Header.Get("List-Unsubscribe"), "<>")
	if !strings.Contains(m.Text, "Unsubscribe: "+link) || m.Header.Get("List-Unsubscribe-Post") != "List-Unsubscribe=One-Click" {
		t.Fatalf("the message lacks its link: %+v", m)
	}
	link = strings.Replace(link, publicURL, f.URL, 1)
	for _, c := range []struct {
		method, link, text, who string
		consents                bool
	}{
		{http.MethodGet, link, "<button", "boris", true},
		{http.MethodPost, strings.Replace(link, f.ids["boris"], f.ids["clara"], 1), "not valid", "clara", true},
		{http.MethodPost, link, "You are unsubscribed", "boris", false},
		{http.MethodPost, link, "You are unsubscribed", "boris", false},
	} {
		req, err := http.NewRequestWithContext(t.Context(), c.method, c.link, strings.NewReader("List-Unsubscribe=One-Click"))
		testkit.Must(t, err)
		resp, err := http.DefaultClient.Do(req)
		testkit.Must(t, err)
		page, err := io.ReadAll(resp.Body)
		_ = resp.Body.Close()
		var record records.Record
		f.Get("/v1/customers/"+f.ids[c.who], &record)
		if err != nil || !strings.Contains(string(page), c.text) || record.Consents[0].Given != c.consents {
			t.Errorf("%+v: page %s, error %v, consents %v", c, page, err, record.Consents)
		}
	}
}

// withdrawalAndCancel lets two campaigns wait in quiet hours. One is cancelled, and a recipient of the other withdraws.
func (f *campaignWorld) withdrawalAndCancel(t *testing.T) {
	t.Helper()
	f.email("11:00", "13:00")
	kept, cancelled := f.draft(0, body{}), f.draft(1, body{})
	f.marketer.Post(kept+"/start", body{}, nil)
	f.marketer.Post(cancelled+"/start", body{}, nil)
	f.await(t, kept, "done map[queued:3]")
	f.await(t, cancelled, "sending map[queued:1]")
	f.SubmitPage(f.marketer, strings.Replace(cancelled, "/v1/", "/console/", 1)+"/cancel")
	f.Post("/v1/customers/change", body{"customer": f.ids["emil"], "consents": body{"marketing_email": false}}, nil)
	f.minutes.Add(120)
	f.await(t, kept, "done map[sent:2 skipped:1]")
	f.await(t, cancelled, "cancelled map[skipped:1]")
	if n := len(f.smtp.Messages()); n != 5 {
		t.Errorf("%d messages were sent in all, want 5", n)
	}
}

// afterARestore has one campaign from before the restore, which may have been sent, and one from after it.
func (f *campaignWorld) afterARestore(t *testing.T) {
	t.Helper()
	f.email("13:00", "15:00")
	old, fresh := f.draft(1, body{}), f.draft(0, body{})
	f.marketer.Post(old+"/start", body{}, nil)
	f.await(t, old, "sending map[queued:1]")
	f.Restored()
	f.minutes.Add(120)
	f.marketer.Post(fresh+"/start", body{}, nil)
	f.Release("messages", false)
	f.Tx(func(ctx context.Context, tx store.Tx) error {
		return f.Server.Office().Notify.Tell(ctx, tx, notify.Notice{Key: "passes", Topic: "ticket.reply", Customer: f.ids["dora"]})
	})
	f.Await("a message that is of no campaign is sent", func() bool { return len(f.smtp.Messages()) == 6 })
	f.await(t, old, "sending map[queued:1]")
	f.Want("2 1", f.Waiting("campaigns"), f.Release("campaigns", true))
	f.await(t, old, "cancelled map[skipped:1]")
	f.await(t, fresh, "done map[sent:2]")
}
