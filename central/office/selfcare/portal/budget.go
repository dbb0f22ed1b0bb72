package portal

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/throttle"
	"meridian/ops/alarm"
)

// DeviceCookie holds the token of a browser in which a customer has signed in.
const DeviceCookie = "meridian_customer_device"

// Limits of known devices.
const (
	deviceLife = 365 * 24 * time.Hour // after the last sign-in
	maxDevices = 20                   // of one customer; a further one replaces the oldest
)

// anonymousCodes is the count of an hour's codes from which anonymous requests get none. The last quarter is kept for
// signed-in customers and known devices.
func (s *Settings) anonymousCodes() int64 { return max(s.CodesPerHour*3/4, 1) }

// budget is one counter with two limits. Two counters would have windows that begin apart, and anonymous requests
// could spend two of theirs within one of the installation's.
func (s *Settings) budget(anonymous bool) throttle.Quota {
	if anonymous {
		return hourly(s.anonymousCodes(), "codes")
	}
	return hourly(s.CodesPerHour, "codes")
}

// checkBudget refuses a code that the installation's budget has no room for, and raises the alarm.
func (p *Portal) checkBudget(ctx context.Context, tx store.Tx, w *wantedCode) error {
	message := tooManyCodes
	if w.anonymous {
		message = onlyKnownDevices
	}
	err := p.guard.Check(ctx, tx, message, w.settings.budget(w.anonymous))
	if fault.Is(err, fault.Throttled) {
		p.overBudget.Add(1)
	}
	return err
}

func (p *Portal) watchBudget() {
	var rise alarm.Rise
	p.env.Alarm(alarm.Definition{Name: "codes_throttled", Severity: alarm.Warning, Hold: 15 * time.Minute,
		Means: "Self-care's hourly budget of one-time codes is running out. Customers on a new device get no sign-in code.",
	}, func(context.Context) error {
		if n := rise.By("refused", p.overBudget.Load()); n > 0 {
			return fmt.Errorf("%d requests for a code were refused: see Self-care in the console", n)
		}
		return nil
	})
}

// rememberDevice returns the token of the device in which a customer has just signed in. It keeps a token that is
// known, so that one browser can serve several customers.
func (p *Portal) rememberDevice(ctx context.Context, tx store.Tx, customer, token string) (string, error) {
	if users, err := p.usersOfDevice(ctx, tx, token); err != nil {
		return "", err
	} else if len(users) == 0 {
		token = rand.Text()
	}
	hash := access.HashToken(token)
	if _, err := db.Exec(ctx, tx, "remember a device", `INSERT INTO portal_devices (token_hash, customer, ends_at) VALUES ($1, $2, $3)
		ON CONFLICT (token_hash, customer) DO UPDATE SET ends_at = excluded.ends_at`, hash[:], customer, p.env.Wall().Add(deviceLife)); err != nil {
		return "", err
	}
	_, err := db.Exec(ctx, tx, "forget old devices", `DELETE FROM portal_devices WHERE customer = $1 AND token_hash IN (
		SELECT token_hash FROM portal_devices WHERE customer = $1 ORDER BY ends_at DESC OFFSET $2)`, customer, maxDevices)
	return token, err
}

func (p *Portal) usersOfDevice(ctx context.Context, tx store.Tx, token string) ([]string, error) {
	if token == "" {
		return nil, nil
	}
	hash := access.HashToken(token)
	return db.Values[string](ctx, tx, "find a device", `SELECT customer FROM portal_devices WHERE token_hash = $1 AND ends_at > $2`, hash[:], p.env.Wall())
}

// knows reports whether a login's customer is signed in, or has signed in on the device before.
func (p *Portal) knows(ctx context.Context, tx store.Tx, v visit, login, device string) (bool, error) {
	users, err := p.usersOfDevice(ctx, tx, device)
	if v.session != nil && !v.viewing() {
		users = append(users, v.session.Customer)
	}
	if err != nil || len(users) == 0 {
		return false, err
	}
	customer, err := p.people.Identify(ctx, tx, login)
	return slices.Contains(users, customer), err
}
