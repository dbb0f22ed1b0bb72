package suite_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/core/access"
	"meridian/central/database/testdb"
	"meridian/central/office/kit/feature"
	"meridian/central/office/network/alerts"
	"meridian/central/office/testkit"
	"meridian/internal/send/mail/mailtest"
	"meridian/internal/send/telegram/telegramtest"
	"meridian/internal/setting/alerting/notifier"
)

// The alarm that matters most is the loss of the database, where the receivers are stored.
//
//meridian:deep
func TestTheCentreSendsItsAlarms(t *testing.T) {
	t.Parallel()
	var database *testdb.Proxy
	c := testkit.Start(t, func(cfg *central.Config) {
		database = testdb.NewProxy(t, cfg.StoreURL)
		cfg.StoreURL, cfg.Outside.PrivateTargets = database.URL(), []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	var mu sync.Mutex
	var hooked []string
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m notifier.Message
		if json.NewDecoder(r.Body).Decode(&m) == nil && strings.Contains(m.Text, "CRITICAL database_unreachable") {
			mu.Lock()
			defer mu.Unlock()
			hooked = append(hooked, r.URL.Path+" "+m.Type)
		}
	}))
	t.Cleanup(hook.Close)
	mail, chat := mailtest.Start(t), telegramtest.Start(t)
	for _, in := range []map[string]any{
		{"region": "north", "name": "own", "channel": "webhook", "url": hook.URL + "/own", "region_only": true},
		{"region": "north", "name": "pager", "channel": "webhook", "url": hook.URL + "/pager"},
		{"region": "south", "name": "same", "channel": "webhook", "url": hook.URL + "/pager"},
		{"region": "north", "name": "noc", "channel": "email", "server": mail.Addr, "security": "none",
			"from": "m@example.net", "to": []string{"noc@example.net"}},
		{"region": "south", "name": "chat", "channel": "telegram", "server": chat.URL, "secret": telegramtest.Token, "to": []string{"7"}},
	} {
		c.Post(alerts.Path+"/receivers", in, nil)
	}
	c.Await("the last receiver gets its test", func() bool { return len(chat.Messages()) > 0 })
	page := c.Page(c.User("nina", access.NOC), "/console/region-alarms").Text()
	c.Contains(page, "north/pager", "north/noc", "south/chat")
	c.Lacks(page, "north/own", "south/same")

	database.Away(true)
	defer database.Away(false)
	c.Await("all channels have the alarm", func() bool {
		mu.Lock()
		defer mu.Unlock()
		return slices.Equal(hooked, []string{"/pager centre.alarms"}) && len(chat.Messages()) > 1 &&
			slices.ContainsFunc(mail.Messages(), func(m mailtest.Message) bool {
				return strings.Contains(m.Text, "Meridian, centre") && strings.Contains(m.Text, "database_unreachable")
			})
	})
}

func TestTheLossOfARegionIsAnAlarm(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	away := c.Env.Alarms()[slices.IndexFunc(c.Env.Alarms(), func(w feature.Watch) bool { return w.Name == "region_away" })]
	c.Exec(`INSERT INTO region_contacts (region, heard_at, node, backlog) VALUES ('north', $1, 'n1', 0)`, c.Now().Add(-time.Hour))
	c.Want("<nil>", away.Find(t.Context())) // the server has only just started
	c.Pass(11 * time.Minute)
	c.Want("not connected: north", away.Find(t.Context())) // south has never connected
}
