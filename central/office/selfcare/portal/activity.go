package portal

import (
	"context"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
)

// activityDays is how many days of a customer's activity a new sign-in keeps.
const activityDays = 800

// Day is a customer's use of self-care on one day. Agents' views and live refreshes do not count.
type Day struct {
	Day     string `doc:"The date in UTC." json:"day"`
	SignIns int64  `json:"sign_ins"`
	Visits  int64  `doc:"Minutes with a request." json:"visits"`
	Changes int64  `json:"changes"`
}

func (p *Portal) today() time.Time { return p.env.Now().UTC().Truncate(24 * time.Hour) }

// count adds to today's activity.
func (p *Portal) count(ctx context.Context, tx store.Tx, customer string, d Day) error {
	_, err := db.Exec(ctx, tx, "count activity", `INSERT INTO portal_activity AS a (customer, day, sign_ins, visits, changes) VALUES ($1, $2, $3, $4, $5)
		ON CONFLICT (customer, day) DO UPDATE SET sign_ins = a.sign_ins + excluded.sign_ins,
		visits = a.visits + excluded.visits, changes = a.changes + excluded.changes`,
		customer, p.today(), d.SignIns, d.Visits, d.Changes)
	if err == nil && d.SignIns > 0 {
		_, err = db.Exec(ctx, tx, "delete old activity", `DELETE FROM portal_activity WHERE customer = $1 AND day < $2`,
			customer, p.today().AddDate(0, 0, -activityDays))
	}
	return err
}

func latestActivity(ctx context.Context, tx store.Tx, customer string, days int) ([]Day, error) {
	rows, err := db.Rows[Day](ctx, tx, "read activity", `SELECT a.day::TEXT AS day, sign_ins, visits, changes FROM portal_activity AS a
		WHERE customer = $1 ORDER BY a.day DESC LIMIT $2`, customer, days)
	return append([]Day{}, rows...), err
}

func exportActivity(ctx context.Context, tx store.Tx, customer string) (any, error) {
	return latestActivity(ctx, tx, customer, 2*activityDays)
}

// revoke removes every means by which somebody acts as the customer.
func revoke(ctx context.Context, tx store.Tx, customer string) error {
	for _, table := range []string{"portal_sessions", "portal_passwords", "portal_codes", "portal_devices"} {
		if _, err := db.Exec(ctx, tx, "clear "+table, `DELETE FROM `+table+` WHERE customer = $1`, customer); err != nil {
			return err
		}
	}
	return nil
}

func erase(ctx context.Context, tx store.Tx, customer string) error {
	for _, table := range []string{"portal_activity", "portal_waits"} {
		if _, err := db.Exec(ctx, tx, "erase "+table, `DELETE FROM `+table+` WHERE customer = $1`, customer); err != nil {
			return err
		}
	}
	return revoke(ctx, tx, customer)
}

// merge adds up two customers' activity, and ends the duplicate's sessions. Its password serves if the other has none.
func merge(ctx context.Context, tx store.Tx, from, to string) error {
	for _, sql := range []string{
		`INSERT INTO portal_passwords (customer, hash) SELECT $2::TEXT, hash FROM portal_passwords WHERE customer = $1 ON CONFLICT (customer) DO NOTHING`,
		`INSERT INTO portal_activity AS a (customer, day, sign_ins, visits, changes)
			SELECT $2::TEXT, day, sign_ins, visits, changes FROM portal_activity WHERE customer = $1
			ON CONFLICT (customer, day) DO UPDATE SET sign_ins = a.sign_ins + excluded.sign_ins,
			visits = a.visits + excluded.visits, changes = a.changes + excluded.changes`,
	} {
		if _, err := db.Exec(ctx, tx, "merge self-care", sql, from, to); err != nil {
			return err
		}
	}
	return erase(ctx, tx, from)
}
