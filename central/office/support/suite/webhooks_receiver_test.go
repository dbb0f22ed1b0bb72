package suite_test

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/office/support/webhooks"
	"meridian/central/office/testkit"
	"meridian/internal/send/webhook"
)

func allowLoopback(cfg *central.Config) {
	cfg.Outside.PrivateTargets = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
}

type message struct {
	webhooks.Payload
	header http.Header
	body   []byte
}

func (m message) id() string { return m.header.Get("Webhook-Id") }

func (m message) signedWith(text string) bool {
	secret, err := webhook.ParseSecret(text)
	return err == nil && secret.Verify(m.header, m.body, time.Now()) == nil
}

// hang is the status of a receiver that never responds.
const hang = -1

// receiver is a loopback listener, and the endpoint that points to it.
type receiver struct {
	webhooks.WebhookEndpoint
	path   string // of the endpoint in the API
	status atomic.Int64
	mu     sync.Mutex
	got    []message
}

func listen(t *testing.T, c *testkit.Centre, name string, status int64, events ...string) *receiver {
	r := &receiver{}
	r.status.Store(status)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		m, status := message{header: req.Header}, r.status.Load()
		m.body, _ = io.ReadAll(req.Body)
		if json.Unmarshal(m.body, &m.Payload) != nil {
			return // the sender was killed
		}
		r.mu.Lock()
		r.got = append(r.got, m)
		r.mu.Unlock()
		if status == hang {
			<-t.Context().Done()
			return
		}
		if status == http.StatusTooManyRequests {
			w.Header().Set("Retry-After", "7200")
		}
		w.WriteHeader(int(status))
		io.WriteString(w, "<script>reply")
	}))
	t.Cleanup(server.Close)
	c.Post("/v1/webhooks", webhooks.WebhookSettings{Name: name, URL: server.URL + "/hook?key=hidden", Events: events}, &r.WebhookEndpoint)
	r.path = "/v1/webhooks/" + r.ID
	return r
}

func (r *receiver) messages() []message {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.got)
}

func (r *receiver) await(t *testing.T, count int) []message {
	t.Helper()
	testkit.Eventually(t, "webhooks arrive at "+r.Name, func() bool { return len(r.messages()) >= count })
	return r.messages()
}

func deliveries(c *testkit.Centre, r *receiver, query string) []webhooks.WebhookDelivery {
	var list api.List[webhooks.WebhookDelivery]
	c.Get(r.path+"/deliveries?"+query, &list)
	return list.Items
}
