package config

import (
	"net"
	"net/url"
	"strings"
	"time"

	"meridian/central"
	"meridian/central/office/kit/feature"
)

// Console is the part of the centre's configuration that concerns staff users' browsers.
type Console struct {
	URL            string        `yaml:"url" doc:"address by which browsers reach the centre, such as https://billing.example.com; empty means the address in each request"`
	SessionIdle    time.Duration `yaml:"session_idle" doc:"a session ends after this long without a request" min:"5m" max:"720h"`
	SessionMax     time.Duration `yaml:"session_max" doc:"a session ends this long after sign-in" min:"5m" max:"720h"`
	RevealsPerHour int64         `yaml:"reveals_per_hour" doc:"most customers whose personal data one user may reveal in an hour" min:"1" max:"1_000_000_000"`
	ExportsPerDay  int64         `yaml:"exports_per_day" doc:"most customers that one user may export in lists in a day" min:"1" max:"1_000_000_000"`
}

// OIDC names the provider for single sign-on.
type OIDC struct {
	Issuer           string `yaml:"issuer" doc:"issuer URL of the provider; empty turns single sign-on off"`
	ClientID         string `yaml:"client_id" doc:"client id that the provider gave Meridian"`
	ClientSecretFile string `yaml:"client_secret_file" doc:"file with the client secret; empty for a public client" is:"secret file"`
	Claim            string `yaml:"claim" doc:"claim of the ID token that names the user: email is matched with users' e-mail addresses, any other claim with logins"`
}

func defaultSecurity() (Console, OIDC) {
	d := feature.Security{}.WithDefaults()
	return Console{SessionIdle: d.SessionIdle, SessionMax: d.SessionMax, RevealsPerHour: d.RevealsPerHour,
		ExportsPerDay: d.ExportsPerDay}, OIDC{Claim: d.OIDC.Claim}
}

func (l *loader) security(s Central) feature.Security {
	c, o := s.Console, s.OIDC
	out := feature.Security{
		ConsoleURL: strings.TrimSuffix(c.URL, "/"), SessionIdle: c.SessionIdle, SessionMax: c.SessionMax,
		RevealsPerHour: c.RevealsPerHour, ExportsPerDay: c.ExportsPerDay,
		OIDC: feature.OIDC{
			Issuer: o.Issuer, ClientID: o.ClientID,
			ClientSecret: read(l, "oidc.client_secret_file", o.ClientSecretFile, secret), Claim: o.Claim,
		},
	}
	if u := safeURL(out.ConsoleURL); c.URL != "" && (u == nil || u.Path != "") {
		l.fault("console.url", "write https:// and a host, without a path, e.g. https://billing.example.com; http:// is for loopback addresses only")
	}
	if o.Issuer != "" && safeURL(o.Issuer) == nil {
		l.fault("oidc.issuer", "write the provider's https:// URL, exactly as its discovery document gives it")
	}
	if (o.Issuer == "") != (o.ClientID == "") {
		l.fault("oidc.client_id", "oidc.issuer is %q and oidc.client_id is %q: set both or neither", o.Issuer, o.ClientID)
	}
	out.TrustedProxies = l.networks("trusted_proxies", s.TrustedProxies)
	return out
}

// safeURL parses a URL that secrets may be sent to. It returns nil for any other.
func safeURL(text string) *url.URL {
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" || u.User != nil || strings.ContainsAny(text, "?#") {
		return nil
	}
	if u.Scheme == "https" || (u.Scheme == "http" && central.Loopback(net.JoinHostPort(u.Hostname(), "0"))) {
		return u
	}
	return nil
}
