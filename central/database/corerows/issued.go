package corerows

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// ActedOn returns the ids of the objects of a kind, such as customer, on which the audit log has an action by a user
// since some time. The action is a pattern for LIKE.
func ActedOn(ctx context.Context, tx store.Tx, login, action, kind string, since time.Time) ([]string, error) {
	return db.Values[string](ctx, tx, "find a user's actions", `SELECT DISTINCT substr(object, length($4::TEXT) + 1)
		FROM audit_log WHERE operator = $1 AND at_us >= $2 AND action LIKE $3 AND object LIKE $4::TEXT || '%'`,
		login, since.UnixMicro(), action, kind+"/")
}

// TokenIssuer returns the login of whoever last replaced the API token of the user with an id, or "".
func TokenIssuer(ctx context.Context, tx store.Tx, user string) (string, error) {
	return db.Value[string](ctx, tx, "find who issued a token", `SELECT coalesce((SELECT operator FROM audit_log
		WHERE object_start = $1 AND action LIKE 'POST /v1/users/%/token' ORDER BY at_us DESC LIMIT 1), '')`,
		"operator/"+user)
}
