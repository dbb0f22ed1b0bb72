package acceptance

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

// submit posts a form of the console from a new browser on the host, and returns the page that it ends on.
func (h *host) submit(address string, form url.Values) string {
	h.t.Helper()
	jar, _ := cookiejar.New(nil)
	dial := func(_ context.Context, network, address string) (conn net.Conn, err error) {
		h.inside(func() error {
			conn, err = net.Dial(network, address)
			return nil
		})
		return conn, err
	}
	client := http.Client{Jar: jar, Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}
	resp, err := client.PostForm(address, form)
	if err != nil {
		h.t.Fatal(err)
	}
	defer resp.Body.Close()
	page, _ := io.ReadAll(resp.Body)
	return string(page)
}

// The first admin gets into the console with what up prints: on a terminal, and from a log.
func TestFirstAdminSignsIn(t *testing.T) {
	t.Parallel()
	const first, second = "the first of two passwords", "the second of two passwords"
	h := newHost(t)
	setPassword := func(link, password string) {
		t.Helper()
		if page := h.submit(link, url.Values{"password": {password}, "repeat": {password}}); !strings.Contains(page, "Sign out") {
			t.Fatalf("%s does not sign in: %s", link, page)
		}
	}
	printed := func(p *process, pattern string) string {
		t.Helper()
		p.prints(t, "Next, follow the checklist", patience)
		found := regexp.MustCompile(pattern).FindString(p.output())
		if found == "" {
			t.Fatalf("up prints no %s:\n%s", pattern, p.output())
		}
		return found
	}
	up := h.serve(`script -qfec 'echo $$ > pid; exec meridian up --dir billing' /dev/null`)
	setPassword(printed(up, `http://\S+set-password\S+`), first)
	h.run("kill $(cat pid)")
	up.wait(t, patience)

	up = h.serve("meridian up --dir billing")
	console := printed(up, `http://\S+/console/`)
	var link struct{ URL string }
	if err := h.decode(printed(up, `meridian ctl operator sign-in-link.*`), &link); err != nil {
		t.Fatal(err)
	}
	setPassword(link.URL, second)
	h.env = "export MERIDIAN_DIR=billing"
	signsIn := func(password string) bool {
		return strings.Contains(h.submit(console+"sign-in", url.Values{"login": {"admin"}, "password": {password}}), "Sign out")
	}
	if signsIn(first) || !signsIn(second) {
		t.Error("the link did not replace the password")
	}
	if h.run("meridian ctl operator reset-sign-in --login admin --remove-password"); signsIn(second) {
		t.Error("the password was not removed")
	}
	if h.run("echo " + first + " | meridian ctl operator set-password --login admin"); !signsIn(first) {
		t.Error("the password was not set")
	}

	var log struct {
		Audit []struct{ After struct{ Reason string } }
	}
	if err := h.decode("meridian ctl audit --action 'sign-in failed' --object user/admin --since 2020-01-01", &log); err != nil ||
		len(log.Audit) != 2 || log.Audit[0].After.Reason != "wrong password" {
		t.Errorf("got %+v, %v", log, err)
	}
	_, secret, _ := strings.Cut(link.URL, "token=")
	if kept := up.output() + h.run("cat billing/logs/*; meridian ctl audit --limit 500"); strings.Contains(kept, secret) ||
		strings.Contains(kept, "of two passwords") {
		t.Error("a log has a link or a password")
	}
}
