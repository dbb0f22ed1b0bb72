package invoices

import (
	"context"
	"regexp"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/tariff"
)

// handoverSuffix is what a handover appends to the login of the former holder's service.
var handoverSuffix = regexp.MustCompile(`~[\w-]{6}$`)

// setLogins copies the present logins into the lines, so that a customer can tell equal services apart.
func setLogins(ctx context.Context, tx store.Tx, docs []*Invoice) error {
	var lines []*Line
	for _, v := range docs {
		for i := range v.Lines {
			if v.Lines[i].Subscription != "" {
				lines = append(lines, &v.Lines[i])
			}
		}
	}
	if len(lines) == 0 {
		return nil
	}
	logins, err := printedLogins(ctx, tx, db.Column(lines, func(l *Line) string { return l.Subscription }))
	for _, l := range lines {
		l.Login = logins[l.Subscription]
	}
	return err
}

// printedLogins returns the logins that customers know, by subscription. Those are the logins of network access.
func printedLogins(ctx context.Context, tx store.Tx, subscriptions []string) (map[string]string, error) {
	plans, err := db.Rows[struct {
		IDs, Logins []string
		Plan        struct {
			Service  string   `json:"service"`
			Services []string `json:"services"`
		}
	}](ctx, tx, "read the logins of invoice lines", `SELECT s.ids, s.logins, o.body::JSONB AS plan
		FROM (SELECT offering, array_agg(id ORDER BY id) AS ids, array_agg(login ORDER BY id) AS logins
			FROM published.subscriptions WHERE id = ANY($1::TEXT[]) GROUP BY offering) AS s
		JOIN published.offerings AS o ON o.id = s.offering
			AND o.version = (SELECT max(v.version) FROM published.offerings AS v WHERE v.id = s.offering)`, subscriptions)
	logins := map[string]string{}
	for _, p := range plans {
		offering := tariff.Offering{Service: p.Plan.Service, Services: p.Plan.Services}
		for i, id := range p.IDs {
			replaced := strings.HasSuffix(p.Logins[i], "."+id)               // by an erasure or a roll-back
			generated := p.Logins[i] == id && offering.Service != "internet" // by a takeover
			if offering.Access() && !replaced && !generated {
				logins[id] = handoverSuffix.ReplaceAllString(p.Logins[i], "")
			}
		}
	}
	return logins, err
}

// eraseLogins is the only change that an erasure makes to issued documents. No tax law asks for a login.
func eraseLogins(ctx context.Context, tx store.Tx, customer string) error {
	_, err := db.Exec(ctx, tx, "erase the logins on invoices", `UPDATE invoice_lines AS l SET login = ''
		FROM published.accounts AS a JOIN invoice_shares AS s ON s.account = a.id
		WHERE a.customer = $1 AND l.invoice = s.invoice AND l.account = a.id AND l.login <> ''`, customer)
	return err
}
