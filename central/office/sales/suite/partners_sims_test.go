package suite_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"meridian/central/core/accounts/imports"
	"meridian/central/office/support/partners"
	"meridian/central/office/testkit"
)

const wirelessPlan = `{id: wireless, name: Wireless, currency: EUR, service: internet,
  recurring: [{name: monthly fee, price: 5.00, every: month}], profile: {down: 50Mbit, up: 10Mbit}}`

// startCoreScript runs the manual's script for Open5GS, and returns what reads its calls of open5gs-dbctl.
func startCoreScript(w *testkit.World) (calls func() string) {
	page, err := os.ReadFile("../../../../docs/network/open5gs.md")
	testkit.Must(w.T, err)
	_, script, _ := strings.Cut(string(page), "```python\n")
	script, _, _ = strings.Cut(script, "```")
	dir := w.T.TempDir()
	testkit.Must(w.T, os.Symlink("/bin/echo", filepath.Join(dir, "open5gs-dbctl")))
	out, err := os.Create(filepath.Join(dir, "calls"))
	testkit.Must(w.T, err)
	defer out.Close()
	calls = func() string {
		text, err := os.ReadFile(out.Name())
		testkit.Must(w.T, err)
		return string(text)
	}

	var p partners.PartnerPlatform
	w.Post(platformsRoute, body{"name": "Core", "url": "http://127.0.0.1:1", "paused": true}, &p)
	cmd := exec.CommandContext(w.T.Context(), "python3", "-c", script, "127.0.0.1", "0")
	cmd.Dir, cmd.Stdout = dir, out
	cmd.Env = append(os.Environ(), "SECRET="+p.Secret, "PATH="+dir+":"+os.Getenv("PATH"))
	testkit.Must(w.T, cmd.Start())
	w.T.Cleanup(func() { _ = cmd.Wait() }) // it is killed
	w.Await("the script listens", func() bool { return strings.HasSuffix(calls(), "\n") })
	address := "http://127.0.0.1:" + strings.Fields(calls())[1]
	w.Post(platformsRoute+"/"+p.ID, body{"name": "Core", "url": address, "sims": true}, nil)
	w.Post("/v1/offerings/wireless/packages", body{"platform": p.ID, "packages": []string{"internet"}}, nil)
	return calls
}

func importedSIMsReachTheCore(s tvShop) {
	const first, second = "001010000000001", "001010000000002"
	s.Post("/v1/offerings", wirelessPlan, nil)
	calls := startCoreScript(s.World)
	load := func(login, imsi string) (out imports.Result) {
		s.Post("/v1/imports/subscribers", body{"rows": []imports.Row{{Name: "Sam", Login: login, Password: "secret",
			Offering: "wireless", Region: "north", Balance: "50.00", IMSI: imsi, PaidUntil: "2020-01-31"}}}, &out)
		return out
	}
	row := load("sam", first).Imported[0]
	s.Want("1", load("sam", first).Unchanged)
	s.Contains(fmt.Sprint(load("sam", second), load("tom", first), load("tom", "1010000000003")),
		"has another one", "belongs to another", "leading zeros")
	sam := testkit.Subscriber{Account: row.Account, Subscription: row.Subscription}
	has := func(imsi, status string) {
		s.Await(imsi+" has the status "+status, func() bool {
			parts := strings.Split(calls(), "subscriber_status "+imsi+" ")
			return strings.HasPrefix(parts[len(parts)-1], status)
		})
	}
	payFee(s.World, sam, "wireless", 30)
	has(first, "0")
	s.Contains(calls(), "ambr_speed "+first+" 50000 1 10000 1")
	s.execute(sam, body{"action": "bar"})
	has(first, "1")
	s.execute(sam, body{"action": "unbar"})
	has(first, "0")

	s.Pass(time.Second)
	path := "/v1/subscriptions/" + sam.Subscription + "/identifiers"
	s.Post(path, body{"type": "imsi", "value": second}, nil)
	s.Post(path+"/remove", body{"type": "imsi", "value": first}, nil)
	has(first, "1")
	has(second, "0")
	s.execute(sam, body{"action": "terminate"})
	has(second, "1")
	s.Lacks(fmt.Sprint(s.Texts(`SELECT wanted::TEXT FROM partner_viewers`)), first, second)
}

func aHeldRequestDelaysNoOther(s tvShop) {
	slow, quick := s.watching("slow"), s.watching("quick")
	arrived, release := make(chan struct{}, 100), make(chan struct{})
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		text, _ := io.ReadAll(r.Body)
		if r.Body = io.NopCloser(bytes.NewReader(text)); bytes.Contains(text, []byte(slow.Subscription)) {
			arrived <- struct{}{}
			<-release
		}
		s.tv.ServeHTTP(w, r)
	}))
	s.T.Cleanup(proxy.Close)
	defer close(release)
	s.Post(s.tv.path, body{"name": s.tv.Name, "url": proxy.URL}, nil)
	s.execute(slow, body{"action": "bar"})
	s.Await("the request is held", func() bool { return len(arrived) > 0 })
	s.execute(quick, body{"action": "bar"})
	s.confirms(quick, "false [basic news] 2")
	s.Equal("the held request's error", viewerOf(s.World, slow, s.tv.ID).Error, "")
}

//meridian:deep
func TestPartnersAndAMobileCore(t *testing.T) {
	t.Parallel()
	s := openTVShop(t)
	importedSIMsReachTheCore(s)
	aHeldRequestDelaysNoOther(s)
}
