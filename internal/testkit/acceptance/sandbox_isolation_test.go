package acceptance

import (
	"fmt"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
)

const signingKey = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY="

// outsideWorld listens in place of other systems, and counts what reaches each. It speaks no protocol, because a
// connection or a datagram is already too much for a sandbox.
type outsideWorld struct {
	h       *host
	mu      sync.Mutex
	reached map[string]int
}

// listen serves one system at an address of the host, and returns that address.
func (w *outsideWorld) listen(name, network, address string) string {
	var config net.ListenConfig
	var next func() error
	w.h.inside(func() error {
		if network == "udp" {
			conn, err := config.ListenPacket(w.h.t.Context(), network, address)
			if err == nil {
				w.h.t.Cleanup(func() { _ = conn.Close() })
				next = func() error { _, _, err := conn.ReadFrom(make([]byte, 4096)); return err }
			}
			return err
		}
		listener, err := config.Listen(w.h.t.Context(), network, address)
		if err == nil {
			w.h.t.Cleanup(func() { _ = listener.Close() })
			next = func() error {
				conn, err := listener.Accept()
				if err == nil {
					_ = conn.Close()
				}
				return err
			}
		}
		return err
	})
	go func() {
		for next() == nil {
			w.mu.Lock()
			w.reached[name]++
			w.mu.Unlock()
		}
	}()
	return address
}

func (w *outsideWorld) counts() map[string]int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return maps.Clone(w.reached)
}

// provoke does what makes an installation call each outside system. round keeps its ids apart.
func provoke(h *host, dir, port, radius, round string) {
	api := h.client(dir, port)
	h.accepts("u1", radius+":1812")
	h.run(fmt.Sprintf(`echo 'User-Name=u1, NAS-Port=1, Acct-Session-Id=%s, Acct-Status-Type=Start' |
		radclient -r 10 -t 2 %s:1813 acct my-radius-secret`, round, radius))
	_, _ = h.try(`echo 'User-Name=guest@partner.example, User-Password=x' |
		radclient -r 1 -t 1 ` + radius + `:1812 auth my-radius-secret`) // nobody accepts the guest
	var customer struct{ Subscriptions []struct{ ID string } }
	api.Get("/v1/customers/c1", &customer)
	api.Post("/v1/deposits", `{"account":"a1","amount":"1.00","method":"cash","reference":"`+round+`"}`, nil)
	api.Post("/v1/credit-checks", `{"customer":"c1"}`, nil)
	api.Post("/v1/customers/c1/telegram/link", nil, nil)
	// These fail at a system that speaks no protocol, or that a sandbox has turned off.
	api.Do(http.MethodPost, "/v1/subscriptions/"+customer.Subscriptions[0].ID+"/disconnect", round+"-disconnect", `{}`)
	var link struct{ URL string }
	api.Post("/v1/accounts/a1/payment-links", `{"gateway":"cards","amount":"5.00"}`, &link)
	_, page, _ := strings.Cut(link.URL, "/public/")
	api.Do(http.MethodPost, "/public/"+page, round+"-pay", nil)
	api.Do(http.MethodGet, "/console/sign-in/oidc", "", nil)
}

// TestRestoredSandboxReachesNothing restores a backup whose every outside system is a listening mock, and advances two
// months.
func TestRestoredSandboxReachesNothing(t *testing.T) {
	t.Parallel()
	h := newHost(t)
	w := &outsideWorld{h: h, reached: map[string]int{}}
	tcp := func(name string, port int) string { return w.listen(name, "tcp", fmt.Sprintf("127.0.0.9:%d", port)) }
	h.run("meridian up --dir billing --no-start")
	h.run(`sed -i 's|^private_targets:.*|private_targets: ["127.0.0.0/8"]|; s|^  issuer:.*|  issuer: http://` + tcp("OIDC", 9000) +
		`|; s|^  client_id:.*|  client_id: meridian|; s|^public_url:.*|public_url: http://127.0.0.1:8080|' billing/centre.yaml`)
	up := h.serve("meridian up --dir billing")
	h.env = "export MERIDIAN_DIR=billing"
	h.write("plan.yaml", rehearsalPlan)
	h.run(`meridian ctl catalog publish plan.yaml
		echo my-radius-secret | meridian ctl nas create --id bng --address 127.0.0.1 --vendor generic --coa ` +
		w.listen("NAS", "udp", "127.0.0.1:3799") + `
		echo ` + signingKey + ` | meridian ctl alarms set-receiver --region main --name noc --channel webhook --secret-stdin \
			--webhook-url http://` + tcp("alarm receiver", 9001))
	api := h.client("billing", "8080")
	type object = map[string]any
	channel := func(name string, settings object) {
		settings["enabled"] = true
		api.Post("/v1/notification-channels/"+name, settings, nil)
	}
	channel("email", object{"server": tcp("SMTP", 9002), "security": "none", "from": "billing@example.net"})
	channel("sms", object{"gateway": "smpp", "server": tcp("SMPP", 9003), "username": "isp", "secret": "secret", "from": "ISP"})
	channel("telegram", object{"url": "http://" + tcp("Telegram", 9004), "username": "isp_bot", "secret": "123456:token"})
	api.Post("/v1/webhooks", object{"name": "CRM", "url": "http://" + tcp("webhook", 9005),
		"events": []string{"payment.received", "invoice.issued"}}, nil)
	api.Post("/v1/card-gateways", object{"id": "cards", "kind": "stripe", "api_url": "https://" + tcp("card gateway", 9006),
		"secret_key": "sk_live_key", "webhook_secret": "whsec_key"}, nil)
	api.Post("/v1/mailbox", object{"enabled": true, "address": "help@example.net", "server": tcp("IMAP", 9007),
		"username": "help", "password": "secret"}, nil)
	api.Post("/v1/credit-policy", object{"rules": []object{}, "otherwise": "standard", "secret": signingKey,
		"url": "https://" + tcp("screening partner", 9008)}, nil)
	api.Post("/v1/radius-access/main/proxy-routes", object{"name": "partner", "realms": []string{"partner.example"},
		"servers": []object{{"auth": w.listen("realm server", "udp", "127.0.0.9:1812"), "secret": "secret-of-the-partner"}}}, nil)
	addPostpaid(t, api)
	provoke(h, "billing", "8080", "127.0.0.1", "production")
	eventually(t, patience, func() error {
		reached := w.counts()
		missed := slices.DeleteFunc([]string{"SMTP", "SMPP", "Telegram", "webhook", "IMAP", "screening partner", "NAS", "realm server",
			"alarm receiver", "card gateway", "OIDC"}, func(name string) bool { return reached[name] > 0 })
		if len(missed) > 0 {
			return fmt.Errorf("production has not reached %q, so those mocks prove nothing", missed)
		}
		return nil
	})
	h.run("meridian backup --dir billing --to billing.backup --clear-text")
	up.stop(t, patience)
	w.listen("production's link", "tcp", "127.0.0.1:7000")
	w.listen("production's enrolment", "tcp", "127.0.0.1:7010")
	w.listen("production's API", "tcp", "127.0.0.1:8080")
	w.listen("production's node", "tcp", "127.0.0.1:8090")
	_, database, _ := strings.Cut(readFile(t, h.dir, "billing", "keys", "store.url"), "@")
	database, _, _ = strings.Cut(database, "/")
	w.listen("production's database", "tcp", database)
	before := w.counts()

	if text := h.run(restoreBeside + "rehearsal"); !strings.Contains(text, "--anonymise") {
		t.Errorf("the restore does not offer --anonymise:\n%s", text)
	}
	up = h.serve("meridian up --dir rehearsal")
	h.env = "export MERIDIAN_DIR=rehearsal"
	api = h.client("rehearsal", "8081")
	provoke(h, "rehearsal", "8081", "127.0.0.2", "sandbox")
	h.run("meridian ctl clock advance --by 1month")
	channel("sms", object{"gateway": "http", "url": "http://" + tcp("HTTP SMS", 9009) + "/?to={to}&text={text}",
		"header": "Authorization: Bearer {secret}", "secret": "token", "from": "ISP"})
	h.run("meridian ctl clock advance --by 1month")
	if n := invoiceCount(api); n < 2 {
		t.Errorf("%d invoices after two months, want more than production's one", n)
	}
	for _, kind := range []string{"email", "sms", "webhook", "partner"} {
		var outbox struct{ Items []struct{ Kind string } }
		if api.Get("/v1/sandbox/outbox?kind="+kind, &outbox); len(outbox.Items) == 0 || outbox.Items[0].Kind != kind {
			t.Errorf("the outbox has no %s: %+v", kind, outbox)
		}
	}
	h.run("meridian verify --dir rehearsal")
	up.stop(t, patience)
	if after := w.counts(); !maps.Equal(before, after) {
		t.Errorf("the sandbox reached outside systems:\nbefore %v\nafter  %v", before, after)
	}
}
