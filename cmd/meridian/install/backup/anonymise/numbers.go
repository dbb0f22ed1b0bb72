package anonymise

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

const (
	// A called number keeps its first digits, which decide the price, and gets others for its last.
	keptDigits     = 4
	replacedDigits = 6
	// shortCode is the length up to which a number is that of a service, and stays.
	shortCode = 6
)

// numbers invents called numbers. One number always gets the same replacement. The key is never stored.
type numbers struct{ key string }

func newNumbers() numbers { return numbers{rand.Text()} }

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

// replace takes a phone number or a SIP address. Other texts, such as the name of an access point, stay.
func (n numbers) replace(called string) string {
	user, host, isAddress := strings.Cut(called, "@")
	mac := hmac.New(sha256.New, []byte(n.key))
	mac.Write([]byte(user))
	random := mac.Sum(nil)
	var digits []int
	for i := range len(user) {
		if isDigit(user[i]) {
			digits = append(digits, i)
		}
	}
	out := []byte(user)
	switch {
	case len(digits) > shortCode:
		for k, i := range digits[max(keptDigits, len(digits)-replacedDigits):] {
			out[i] = '0' + random[k]%10
		}
	case isAddress && strings.Trim(strings.TrimPrefix(user, "sip:"), "0123456789*#") != "":
		out = fmt.Appendf(nil, "user-%x", random[:4])
	}
	if isAddress {
		return string(out) + "@" + host
	}
	return string(out)
}

// sessions replaces the numbers in the sessions of some subscriptions.
func (n numbers) sessions(ctx context.Context, tx store.Tx, after string) (string, error) {
	type call struct{ Subscription, Called string }
	calls, err := db.Rows[call](ctx, tx, "list called numbers", `SELECT DISTINCT subscription, called_station AS called
		FROM network_sessions WHERE called_station <> '' AND subscription IN (
			SELECT DISTINCT subscription FROM network_sessions WHERE subscription > $1 AND called_station <> ''
			ORDER BY subscription LIMIT 10) ORDER BY subscription`, after)
	if len(calls) == 0 {
		return after, err
	}
	_, err = db.Exec(ctx, tx, "replace called numbers", `UPDATE network_sessions AS s SET called_station = d.invented
		FROM unnest($1::TEXT[], $2::TEXT[], $3::TEXT[]) AS d (subscription, called, invented)
		WHERE s.subscription = d.subscription AND s.called_station = d.called AND d.called <> d.invented`,
		db.Column(calls, func(c call) string { return c.Subscription }),
		db.Column(calls, func(c call) string { return c.Called }),
		db.Column(calls, func(c call) string { return n.replace(c.Called) }))
	return calls[len(calls)-1].Subscription, err
}
