package webhook_test

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"meridian/internal/send/webhook"
)

// The values are the test vector of the Standard Webhooks reference libraries.
func TestReferenceVector(t *testing.T) {
	const text, want = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw", "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="
	secret, err := webhook.ParseSecret(text)
	if err != nil || secret.Text() != text {
		t.Fatalf("the secret reads back as %q: %v", secret.Text(), err)
	}
	m := webhook.Message{ID: "msg_p5jXN8AQM9LWM0D4loKWxJek", At: time.Unix(1614265330, 0), Body: []byte(`{"test": 2432232314}`)}
	if got := secret.Sign(m); got != want {
		t.Errorf("signature %s, want %s", got, want)
	}
	h := http.Header{"Webhook-Id": {m.ID}, "Webhook-Timestamp": {"1614265330"}, "Webhook-Signature": {"v1,other " + want}}
	if err := secret.Verify(h, m.Body, m.At.Add(time.Minute)); err != nil {
		t.Error(err)
	}
	if secret.Verify(h, []byte("{}"), m.At) == nil || secret.Verify(h, m.Body, m.At.Add(time.Hour)) == nil ||
		webhook.NewSecret().Verify(h, m.Body, m.At) == nil {
		t.Error("another body, an old time or another secret was accepted")
	}
	if _, err := webhook.ParseSecret("whsec_"); err == nil {
		t.Error("an empty secret was accepted")
	}
}

// Check and CheckURL are pure functions: this test connects to nothing.
func TestGuardOnAddresses(t *testing.T) {
	guard := webhook.Guard{Allowed: []netip.Prefix{netip.MustParsePrefix("10.7.0.0/16")}}
	for _, text := range strings.Fields(`127.0.0.1 127.9.9.9 0.0.0.0 0.1.2.3 10.0.0.1 172.16.0.1 192.168.1.1 169.254.1.1 100.64.0.1 198.18.0.1
		224.0.0.1 255.255.255.255 :: ::1 ::ffff:127.0.0.1 ::10.0.0.1 fe80::1%eth0 fec0::1 fd00::1 ff02::1 64:ff9b::10.0.0.1 2002:a00:1::1 2001::1`) {
		if err := guard.Check(netip.MustParseAddr(text)); !errors.Is(err, webhook.ErrPrivate) {
			t.Errorf("%s: %v, want a refusal", text, err)
		}
	}
	for _, text := range strings.Fields(`192.0.2.1 203.0.113.9 2001:db8::1 64:ff9b::192.0.2.1 10.7.1.1 ::ffff:10.7.1.1`) {
		if err := guard.Check(netip.MustParseAddr(text)); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
	for text, ok := range map[string]bool{
		"https://crm.example/hook?a=1": true, "http://10.7.0.1:8080/": true, "http://10.8.0.1/": false, "http://[::1]/": false, "http://LOCALHOST./": false,
		"ftp://crm.example/": false, "crm.example": false, "https://user:pw@crm.example/": false, "https://crm.example/" + strings.Repeat("a", 2000): false,
	} {
		if err := guard.CheckURL(text); (err == nil) != ok {
			t.Errorf("%.40s: %v", text, err)
		}
	}
}

func TestClientOnItsOwnListener(t *testing.T) {
	secret := webhook.NewSecret()
	var calls atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		calls.Add(1)
		body, _ := io.ReadAll(r.Body)
		if r.URL.Path == "/moved" {
			http.Redirect(w, r, "/", http.StatusTemporaryRedirect)
		} else if err := secret.Verify(r.Header, body, time.Unix(1800000000, 0)); err != nil {
			http.Error(w, "\x00\xff"+strings.Repeat("no", 1000), http.StatusUnauthorized)
		}
	}))
	defer server.Close()
	m := webhook.Message{ID: "1", At: time.Unix(1800000000, 0), Body: []byte("{}")}

	for _, target := range []string{server.URL, strings.Replace(server.URL, "127.0.0.1", "localhost", 1)} {
		_, err := webhook.Post(t.Context(), webhook.Guard{}.Client(time.Minute), target+"/token", m, secret)
		if !errors.Is(err, webhook.ErrPrivate) || calls.Load() != 0 || strings.Contains(err.Error(), "token") {
			t.Errorf("%s: %v after %d calls, want a refusal without the path", target, err, calls.Load())
		}
	}
	client := webhook.Guard{Allowed: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}}.Client(time.Minute)
	if reply, err := webhook.Post(t.Context(), client, server.URL, m, webhook.NewSecret(), secret); err != nil || reply.Status != 200 {
		t.Errorf("an allowed address: %v, %v", reply, err)
	}
	if reply, err := webhook.Post(t.Context(), client, server.URL+"/moved", m, secret); err == nil || reply.Status != 307 || calls.Load() != 2 {
		t.Errorf("a redirect: %v, %v after %d calls", reply, err, calls.Load())
	}
	if reply, err := webhook.Post(t.Context(), client, server.URL, m, webhook.NewSecret()); err == nil || reply.Body != strings.Repeat("no", 255) {
		t.Errorf("a refusal: %v, %v", reply, err)
	}
}
