package feature

import (
	"cmp"
	"context"
	"net/netip"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/access"
)

// Security holds the settings of sign-in and throttling. A zero duration or limit means its default.
type Security struct {
	// ConsoleURL is the scheme and host by which browsers reach the centre. It may be empty.
	ConsoleURL string
	// TrustedProxies are the reverse proxies whose X-Forwarded-For header is believed.
	TrustedProxies []netip.Prefix
	// A session ends SessionIdle after its last request, and SessionMax after sign-in.
	SessionIdle, SessionMax time.Duration
	// RevealsPerHour and ExportsPerDay limit the customers that one user may reveal and export.
	RevealsPerHour, ExportsPerDay int64
	OIDC                          OIDC
}

// OIDC names an OpenID Connect provider. An empty Issuer turns single sign-on off.
type OIDC struct {
	Issuer, ClientID, ClientSecret string
	// Claim names the user: "email" is matched with users' e-mail addresses, any other with logins.
	Claim string
}

// WithDefaults fills in the settings that are zero.
func (s Security) WithDefaults() Security {
	s.SessionIdle, s.SessionMax = cmp.Or(s.SessionIdle, time.Hour), cmp.Or(s.SessionMax, 12*time.Hour)
	s.RevealsPerHour, s.ExportsPerDay = cmp.Or(s.RevealsPerHour, 60), cmp.Or(s.ExportsPerDay, 20_000)
	s.OIDC.Claim = cmp.Or(s.OIDC.Claim, "email")
	return s
}

// Disclosure is a way in which customers' data leaves the system.
type Disclosure string

// Disclosures.
const (
	// Reveal shows one customer's masked data, or hands over all of one person's data.
	Reveal Disclosure = "reveal"
	// Export writes a list of customers, or of their accounts or payments, to a file.
	Export Disclosure = "export"
)

// DiscloseFunc counts n customers against a user's limit, before their data is handed over. Above
// the limit it counts nothing and returns a fault.Throttled, which is audited and raises an alarm.
// from is the user's address. tx is the running write transaction, or nil outside one.
type DiscloseFunc func(ctx context.Context, tx store.Tx, user access.Principal, from string, kind Disclosure, n int) error
