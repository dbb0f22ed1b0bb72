package config

import (
	"fmt"
	"strings"
	"testing"
)

func TestSecuritySettings(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "oidc.secret", "the-client-secret\n")
	load := func(text string) (got, faults string) {
		cfg, _, err := LoadCentral(write(t, dir, "centre.yaml", text), nil)
		return fmt.Sprint(cfg.Security), fmt.Sprint(err)
	}
	got, faults := load(`
console: {url: "https://billing.example.com/", session_idle: 30m}
oidc: {issuer: "https://id.example.com/realms/staff", client_id: meridian, client_secret_file: oidc.secret}
trusted_proxies: [192.0.2.7, "2001:db8::/32"]
`)
	want := "{https://billing.example.com [192.0.2.7/32 2001:db8::/32] 30m0s 12h0m0s 60 20000 " +
		"{https://id.example.com/realms/staff meridian the-client-secret email}}"
	if got != want {
		t.Errorf("got %s", got)
	}
	_, refused := load(`
console: {url: "https://billing.example.com/console"}
oidc: {issuer: "http://id.example.com"}
trusted_proxies: [proxy.example.com]
`)
	for _, key := range []string{"console.url", "oidc.issuer", "oidc.client_id", "trusted_proxies[0]"} {
		if strings.Contains(faults, key) || !strings.Contains(refused, key) {
			t.Errorf("%s:\n%s\n%s", key, faults, refused)
		}
	}
}
