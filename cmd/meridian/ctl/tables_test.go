package ctl

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"meridian/cmd/meridian/cli/exitcode"
)

// cannedAPI responds to each path, with or without its query, with a fixed text.
func cannedAPI(t *testing.T, responses map[string]string) *httptest.Server {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for _, key := range []string{r.URL.RequestURI(), r.URL.Path} {
			if text, ok := responses[key]; ok {
				fmt.Fprint(w, text)
				return
			}
		}
		http.NotFound(w, r)
	}))
	t.Cleanup(server.Close)
	return server
}

func expectCtl(t *testing.T, args string, wantStatus int, want string) {
	t.Helper()
	status, out := runCtl(strings.Fields(args)...)
	if out = strings.Join(strings.Fields(out), " "); status != wantStatus || !strings.Contains(out, want) {
		t.Errorf("ctl %s: status %d, want %d and %q in: %s", args, status, wantStatus, want, out)
	}
}

func TestOrderShowsItsResultToAPerson(t *testing.T) {
	responses := func(result string) string {
		return cannedAPI(t, map[string]string{"/v1/orders": `{"id":"o1","region":"main","status":"open"}`, "/v1/orders/o1": result}).URL
	}
	const order = "order --subscription s --action bar --url "
	refusing := responses(`{"status":"refused","result":"refused: offering x is not in force"}`)
	expectCtl(t, order+refusing+" -o table", exitcode.Failed, "region main refused the order: offering x is not in force")
	expectCtl(t, order+refusing, 0, `"status": "open"`)
	expectCtl(t, order+responses(`{"status":"executed"}`)+" -o table", 0, "has executed the order")
	expectCtl(t, order+responses(`{"status":"open"}`)+" -o table", 0, "meridian ctl order show o1")
}

func TestEdgeCommandsNameAndChooseTheRegion(t *testing.T) {
	node := cannedAPI(t, map[string]string{
		"/status": `{"region":"main"}`, "/v1/logins": `{"logins":[]}`,
		"/v1/subscriptions?login=ann": `{"ID":"s1","Account":"a1"}`,
		"/v1/accounts/a1":             `[{"Bucket":"a1/cash","Unit":"RUB","Available":12500000,"Held":1000000,"Uncut":250000,"Spent":2000000}]`,
	})
	centre := cannedAPI(t, map[string]string{"/v1/regions/south/nodes": `{"items":[]}`})
	dir := t.TempDir()
	saveFile(t, filepath.Join(dir, "client.json"), fmt.Sprintf(`{"url":%q,"edge_url":%q}`, centre.URL, node.URL))
	edge := "edge --dir " + dir
	expectCtl(t, edge+" logins bob -o table", 0, "Only region main was asked")
	expectCtl(t, edge+" logins --region south", exitcode.Unreachable, `no node of region "south" responds`)
	centre.Close()
	expectCtl(t, edge+" status --region main", 0, `"region": "main"`)
	expectCtl(t, edge+" account --login ann -o table", 0, "BALANCE UNIT AVAILABLE RESERVED SPENT CREDIT USED NET money RUB 12.50 1.00 2.25 0.00 13.50")
	expectCtl(t, edge+" account --login ann", 0, `"Uncut": 250000`)
}
