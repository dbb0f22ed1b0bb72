package suite_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/office/network/alerts"
	"meridian/central/office/testkit"
)

// No region runs here, so nothing is sent.
//
//meridian:deep
func TestAlertSettings(t *testing.T) {
	t.Parallel()
	const page = "/console/region-alarms/north"
	c := testkit.Start(t)
	noc := c.User("nina", access.NOC, "north")
	submit := func(path string, fields ...string) {
		t.Helper()
		if got := c.SubmitPage(noc, page+path, fields...); got.Status != http.StatusSeeOther {
			t.Fatalf("%s: status %d: %s", path, got.Status, got.Text())
		}
	}
	submit("/receiver?channel=webhook", "name", "pager", "url", "https://pager.example/hidden-path")
	submit("/receiver?name=pager", "critical_only", "true")
	submit("/receiver?channel=telegram", "name", "chat", "to", "-100", "secret", "1:hidden-token", "server", "https://bots.example")
	submit("/receiver?name=chat", "to", "-200", "server", "https://bots.example")
	shown := c.Page(noc, page).Text() + c.Do("GET", alerts.Path, "", nil).Body + c.Do("GET", "/v1/audit?limit=500", "", nil).Body
	for _, want := range []string{"pager.example", "Only critical alarms", "-200", `"silent_minutes":15`, "alarm-receiver/north/chat"} {
		if !strings.Contains(shown, want) || strings.Contains(shown, "hidden-") {
			t.Fatalf("%q is missing, or a secret is shown: %s", want, shown)
		}
	}
	if err := c.Env.Core.Accounts.CheckKeys(t.Context(), "north", "the file", nil); !errors.Is(err, accounts.ErrKeyNeeded) {
		t.Errorf("the secrets need no key: %v", err)
	}
	for field, body := range map[string]string{
		"secret": `"channel":"telegram","to":["1"],"server":"https://elsewhere.example"`,
		"url":    `"channel":"webhook"`,
		"server": `"channel":"email","server":"mail.example","from":"a@example.net","to":["b@example.net"]`,
		"to":     `"channel":"email","server":"mail.example:25","from":"a@example.net","to":["b"]`,
	} {
		if got := noc.Refused(http.StatusBadRequest, "POST", alerts.Path+"/receivers", `{"region":"north","name":"chat",`+body+`}`); got.Field != field {
			t.Errorf("%s: %+v", body, got)
		}
	}
	noc.Refused(http.StatusForbidden, "POST", alerts.Path+"/thresholds", alerts.AlarmThresholdsChange{Region: "south"})
	submit("/thresholds", "silent_minutes", "45", "node_down_minutes", "0", "refusals", "0", "horizon_hours", "0", "latency_ms", "0")
	submit("/remove?name=pager", "_step", "confirm")
	if got := noc.Do("GET", alerts.Path, "", nil).Body; !strings.Contains(got, `"silent_minutes":45`) ||
		strings.Contains(got, "pager") || strings.Contains(got, "south") {
		t.Error(got)
	}
}
