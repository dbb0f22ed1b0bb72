package ctl

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/edge"
)

// sessionsNode is a node's API that lists the sessions whose login matches in any letter case. The session "silent" has a
// NAS that does not respond.
func sessionsNode(t *testing.T, calls *[]string) *httptest.Server {
	t.Helper()
	sessions := []edge.SessionView{
		{Login: "ann", NAS: "bng", ID: "a1"}, {Login: "Ann", NAS: "bng", ID: "other"},
		{Login: "bob", NAS: "bng", ID: "b1"}, {Login: "bob", NAS: "bng", ID: "b2"}, {Login: "cy", NAS: "bng", ID: "silent"},
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var response any
		if r.Method == http.MethodGet {
			*calls = append(*calls, r.URL.RequestURI())
			var list edge.SessionList
			for i := range sessions {
				if strings.EqualFold(sessions[i].Login, r.URL.Query().Get("login")) {
					list.Sessions, list.Total = append(list.Sessions, sessions[i]), list.Total+1
				}
			}
			response = list
		} else {
			var req edge.EndRequest
			if err := json.NewDecoder(r.Body).Decode(&req); err != nil {
				t.Error(err)
			}
			*calls = append(*calls, strings.TrimPrefix(r.URL.Path, "/v1/sessions/")+" "+req.ID)
			result := edge.EndResult{ID: req.ID, Status: edge.EndAcknowledged}
			if req.ID == "silent" {
				result.Status = edge.EndUnconfirmed
			}
			response = result
		}
		if err := json.NewEncoder(w).Encode(response); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(server.Close)
	return server
}

func TestEdgeEndsOnlyTheSelectedSessions(t *testing.T) {
	for _, c := range []struct {
		args        []string
		code        int
		ended, says string
	}{
		{[]string{"disconnect", "ann"}, 0, "disconnect a1", "acknowledged"},
		{[]string{"disconnect", "ANN"}, exitcode.Failed, "", "similar ones"},
		{[]string{"clear", "bob"}, exitcode.Failed, "", "2 sessions match"},
		{[]string{"clear", "bob", "--all"}, 0, "clear b1,clear b2", `"b2"`},
		{[]string{"disconnect", "cy"}, exitcode.Failed, "disconnect silent", "has not accepted"},
		{[]string{"disconnect", "nobody"}, exitcode.Failed, "", "no open session"},
		{[]string{"clear", "--all"}, 2, "", "no session is selected"},
		{[]string{"clear", "", "--nas", "bng", "--all"}, 2, "", "login is empty"},
	} {
		var calls []string
		var out bytes.Buffer
		args := append([]string{"ctl", "edge", "--url", sessionsNode(t, &calls).URL, "--token", "secret"}, c.args...)
		code := run(args, &out, &out)
		if ended := strings.Join(calls[min(1, len(calls)):], ","); code != c.code || ended != c.ended || !strings.Contains(out.String(), c.says) {
			t.Errorf("%q: exit status %d, ended %q: %s", c.args, code, ended, &out)
		}
	}
}

func TestEdgeListsPassTheirFilters(t *testing.T) {
	for command, want := range map[string]string{
		"logins a&b --refused --nas bng":  "/v1/logins?limit=100&login=a%26b&nas=bng&refused=true",
		"sessions --ip ::1 --mac 1-2":     "/v1/sessions?ip=%3A%3A1&limit=100&mac=1-2",
		"uncharged --login ann --limit 5": "/v1/uncharged?limit=5&login=ann",
	} {
		var calls []string
		var out bytes.Buffer
		args := append([]string{"ctl", "edge", "--url", sessionsNode(t, &calls).URL, "--token", "secret"}, strings.Fields(command)...)
		if code := run(args, &out, &out); code != 0 || len(calls) != 1 || calls[0] != want {
			t.Errorf("%s: exit status %d, called %q: %s", command, code, calls, &out)
		}
	}
}
