package config

import (
	"fmt"
	"strings"
	"testing"
)

func TestPortalSettings(t *testing.T) {
	dir := t.TempDir()
	cfg, _, err := LoadCentral(write(t, dir, "centre.yaml", `portal: {http: "127.0.0.1:8443", url: "https://my.example.com/"}`), nil)
	if cfg.Portal.Listen != "127.0.0.1:8443" || cfg.Portal.URL != "https://my.example.com" || strings.Contains(fmt.Sprint(err), "portal.") {
		t.Errorf("got %+v, %v", cfg.Portal, err)
	}
	for text, key := range map[string]string{
		`portal: {http: "0.0.0.0:8443"}`:             "portal.http",
		`portal: {http: "127.0.0.1:8080"}`:           "portal.http",
		`portal: {http_cert_file: centre.yaml}`:      "portal.http_cert_file",
		`portal: {url: "https://my.example.com/my"}`: "portal.url",
	} {
		if _, _, err := LoadCentral(write(t, dir, "centre.yaml", text), nil); !strings.Contains(fmt.Sprint(err), key) {
			t.Errorf("%s: no fault of %s in %v", text, key, err)
		}
	}
}
