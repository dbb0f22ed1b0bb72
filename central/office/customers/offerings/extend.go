package offerings

import (
	"context"

	"github.com/a-h/templ"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

// PageCard is a part at the end of an offering's page. A feature adds its own with console.Extend, and translates with
// ctx. It returns nil if it has nothing to show.
type PageCard func(ctx context.Context, r *console.Request, offering string) templ.Component

func pageCards(r *console.Request, offering string) templ.Component {
	var out []templ.Component
	for _, e := range console.Extensions[PageCard](r) {
		out = append(out, e.Part(e.Words(r), r, offering))
	}
	return web.Group(out...)
}

// SubscribedAccounts lists the accounts of up to limit subscriptions to an offering that are not terminated. next
// continues the list as after, and is empty at its end.
func SubscribedAccounts(ctx context.Context, tx store.Tx, offering, after string, limit int) (accounts []string, next string, _ error) {
	type row struct{ Home, ID, Account string }
	var last row
	if err := db.ParseCursor(after, &last.Home, &last.ID); err != nil {
		return nil, "", err
	}
	rows, err := db.Rows[row](ctx, tx, "list an offering's subscriptions", `SELECT home, id, account FROM published.subscriptions
		WHERE offering = $1 AND NOT terminated AND (home, id) > ($2, $3) ORDER BY home, id LIMIT $4`, offering, last.Home, last.ID, limit)
	if len(rows) == limit {
		next = db.Cursor(rows[limit-1].Home, rows[limit-1].ID)
	}
	return db.Column(rows, func(r row) string { return r.Account }), next, err
}
