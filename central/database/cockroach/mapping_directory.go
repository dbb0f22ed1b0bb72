package cockroach

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
)

// Directory returns the list of subscriptions within a transaction.
func (db *DB) Directory(t store.Tx) accounts.Directory { return accountStore{db.in(t)} }

// AuditTail returns the reader of the audit log's newest lines within a transaction.
func (db *DB) AuditTail(t store.Tx) access.AuditTail { return accessStore{db.in(t)} }

// AnyCase returns a regular expression that finds text in any letter case. ILIKE would fold only ASCII
// letters in a database with the C locale.
func AnyCase(text string) string {
	var b strings.Builder
	for _, r := range text {
		if unicode.SimpleFold(r) == r {
			b.WriteString(regexp.QuoteMeta(string(r)))
			continue
		}
		b.WriteString("(?:" + string(r))
		for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
			b.WriteString("|" + string(other))
		}
		b.WriteString(")")
	}
	return b.String()
}

func (t accountStore) ListSubscriptions(ctx context.Context, f accounts.SubscriptionFilter, page accounts.Page) ([]accounts.Subscription, error) {
	where, args := equalities(page, [][2]string{{"login", f.Login}, {"offering", f.Offering}})
	return rows(ctx, t.tx, "list of subscriptions", scanSubscription,
		`SELECT `+subscriptionColumns+` FROM subscriptions WHERE login > $1`+where+` ORDER BY login LIMIT $2`, args...)
}

// equalities builds a condition for each (column, value) whose value is not empty, and the arguments
// of a statement in which $1 and $2 are the page's. Leaving unused filters out of the text lets a
// cached plan use the index of the one that is given.
func equalities(page accounts.Page, filters [][2]string) (where string, args []any) {
	args = []any{page.After, page.Limit}
	var b strings.Builder
	for _, f := range filters {
		if f[1] != "" {
			args = append(args, f[1])
			fmt.Fprintf(&b, " AND %s = $%d", f[0], len(args))
		}
	}
	return b.String(), args
}

func (t accessStore) NewestAudit(ctx context.Context, limit int) ([]access.Audit, error) {
	return rows(ctx, t.tx, "newest lines of the audit log", scanAudit,
		`SELECT id, at_us, operator, origin, action, object, before, after FROM audit_log ORDER BY at_us DESC, id DESC LIMIT $1`, limit)
}
