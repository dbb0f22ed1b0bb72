// Package restored shows staff what is held and what central/core/regions/recovery found after a restore, lets them release and
// review it, and raises the alarms for both.
package restored

import (
	"cmp"
	"context"
	"errors"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/regions/recovery"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/hold"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/revocation"
	"meridian/central/office/platform/giveaway"
	"meridian/internal/pure/money"
	"meridian/ops/alarm"
)

// RestoreFinding is something that a region holds and the restored centre could not explain.
type RestoreFinding struct {
	Region    string    `doc:"Empty for what a server of the centre has found." json:"region"`
	Kind      string    `doc:"One of restore, failover, excess, chargeback, credit, account, subscription, order, staff, nas, catalog and bucket." json:"kind"`
	Subject   string    `doc:"The id or login that the finding is about." json:"subject"`
	Detail    string    `doc:"What was done, and what is left to do." json:"detail"`
	FoundAt   time.Time `json:"found_at"`
	Missing   string    `doc:"Of an excess: the money that the region held and the restored books lacked." json:"missing,omitempty" needs:"money:read"`
	Remaining string    `doc:"The part of it that no later payment has covered. A new payment covers it too." json:"remaining,omitempty" needs:"money:read"`
	Currency  string    `json:"currency,omitempty" needs:"money:read"`
}

type findingFilter struct {
	api.Page
	Kind string `json:"-" maxLength:"100" query:"kind"`
}

// ReviewRequest is the request to mark findings as reviewed.
type ReviewRequest struct {
	Kind string `doc:"Only findings of this kind." help:"only findings of this {kind}, such as excess, account, order or staff" json:"kind,omitempty" maxLength:"100"`
}

// RestoreReview is the result of marking findings as reviewed.
type RestoreReview struct {
	Reviewed int64 `json:"reviewed"`
	Open     int64 `doc:"Findings that stay open, such as an excess that is not explained yet." json:"open"`
}

// WriteOffRequest is the request to write off an account's excess.
type WriteOffRequest struct {
	Account string `help:"the account's {id}" json:"account" maxLength:"200" minLength:"1"`
	Reason  string `help:"{text} for the account's statement and the audit log" json:"reason" maxLength:"200" minLength:"1"`
}

// RestoreWriteOff is an excess that was booked as a loss.
type RestoreWriteOff struct {
	Account  string `json:"account"`
	Payment  string `doc:"The id under which it appears among the account's payments." json:"payment"`
	Amount   string `json:"amount" needs:"money:read"`
	Currency string `json:"currency" needs:"money:read"`
}

type service struct{ *feature.Env }

// Register adds the routes, the page and the alarms.
func Register(env *feature.Env) {
	s := service{env}
	op := func(path, id, summary string, need access.Permission) api.Op {
		return api.Op{Path: "/v1/recovery/" + path, ID: id, Summary: summary, Tag: "Regions", Permission: need, Scope: api.National}
	}
	readtx.Get(env, op("findings", "list-restore-findings", "List what needs attention after a restore of the centre", access.BooksRead), s.list)
	api.Post(env.API, op("review", "review-restore-findings", "Mark the findings of a restore as reviewed", access.RegionsManage), s.review)
	writeOff := op("write-off", "write-off-restore-excess", "Book an account's unexplained excess as a loss", access.BooksCorrect)
	writeOff.MayWait = true
	api.Post(env.API, writeOff, s.writeOff)
	env.AlarmWhen(alarm.Definition{Name: "centre_restored", Severity: alarm.Critical,
		Means: "The centre's database is older than what a region or a server has seen. Payments and other changes may have to be entered again."},
		feature.Probe{Due: []string{`SELECT 1 FROM restore_findings WHERE NOT reviewed`}}, s.problem)

	readtx.Get(env, op("holds", "list-restore-holds", "List what is on hold after a restore", access.BooksRead), s.listHolds)
	api.Post(env.API, op("holds/release", "release-restore-hold", "Release one kind of what is on hold after a restore", access.RegionsManage), s.release)
	finish := op("finish", "finish-recovery", "Confirm the number series, release all holds and review the findings", access.RegionsManage)
	finish.And = []access.Permission{access.BillingConfigure}
	api.Post(env.API, finish, s.finish)
	env.AlarmWhen(alarm.Definition{Name: "held_after_restore", Severity: alarm.Critical,
		Means: "The centre was restored from a backup. " +
			"Scheduled orders, billing, vouchers, card charges, payouts and messages wait until a person releases them."},
		feature.Probe{State: hold.Mark}, s.holdsProblem)
	env.Holds.Add(hold.Kind{Name: hold.Staff, Waiting: s.waitingStaff,
		Released: func(ctx context.Context, tx store.Tx) error {
			return env.Core.Access.ReleaseUsersTx(revocation.Unrecorded(ctx), tx)
		}})
	s.registerPages()
}

func (s service) problem(ctx context.Context) error {
	found, _ := store.Read(ctx, s.DB, "restored.any", func(ctx context.Context, tx store.Tx) ([]string, error) { // the database has its own alarms
		return db.Values[string](ctx, tx, "an open finding", `SELECT region FROM restore_findings WHERE NOT reviewed LIMIT 1`)
	})
	if len(found) == 0 {
		return nil
	}
	return errors.New(cmp.Or(found[0], "the centre") + " has open findings: see meridian ctl recovery list")
}

type findingRow struct {
	Region, Kind, Subject, Detail, Currency string
	AtUs, Missing, Remaining                int64
}

func (s service) list(ctx context.Context, tx store.Tx, _ *api.Call, in findingFilter) (out api.List[RestoreFinding], err error) {
	var after findingRow
	if err := db.ParseCursor(in.After, &after.Region, &after.Kind, &after.Subject); err != nil {
		return out, err
	}
	var where db.Where
	where.And(`(f.region, f.kind, f.subject) > (?, ?, ?)`, after.Region, after.Kind, after.Subject)
	where.Filter(`f.kind = ?`, in.Kind)
	limit := where.Arg(in.Limit + 1)
	rows, err := db.Rows[findingRow](ctx, tx, "findings", `SELECT f.region, f.kind, f.subject, f.detail,
			coalesce(a.currency, '') AS currency, f.at_us, `+corerows.MissingMoney+` AS missing, `+corerows.RemainingExcess+` AS remaining
		FROM restore_findings AS f LEFT JOIN published.accounts AS a ON f.kind = 'excess' AND a.id = f.subject
		WHERE NOT f.reviewed AND `+where.SQL()+` ORDER BY f.region, f.kind, f.subject LIMIT `+limit, where.Args...)
	found := db.Column(rows, func(r findingRow) RestoreFinding {
		f := RestoreFinding{Region: r.Region, Kind: r.Kind, Subject: r.Subject, Detail: r.Detail, FoundAt: time.UnixMicro(r.AtUs).UTC(), Currency: r.Currency}
		if r.Kind == recovery.KindExcess {
			f.Missing, f.Remaining = money.Amount(r.Missing).String(), money.Amount(r.Remaining).String()
		}
		return f
	})
	return api.ListOf(found, in.Limit, func(f RestoreFinding) string { return db.Cursor(f.Region, f.Kind, f.Subject) }), err
}

// review leaves an unexplained excess open, because it would absorb the account's next payments unnoticed.
func (s service) review(ctx context.Context, tx store.Tx, c *api.Call, in ReviewRequest) (out RestoreReview, err error) {
	c.Object = "recovery/findings"
	out.Reviewed, err = corerows.ReviewFindings(ctx, tx, in.Kind)
	if err != nil {
		return out, err
	}
	out.Open, err = db.Value[int64](ctx, tx, "open findings", `SELECT count(*) FROM restore_findings WHERE NOT reviewed`)
	return out, err
}

func (s service) writeOff(ctx context.Context, tx store.Tx, c *api.Call, in WriteOffRequest) (RestoreWriteOff, error) {
	c.Object = "account/" + in.Account
	p, err := s.Core.Payments.WriteOffExcessTx(ctx, tx, in.Account, in.Reason)
	if err != nil {
		return RestoreWriteOff{}, err
	}
	err = giveaway.Give(ctx, tx, s.Env, giveaway.Gift{Kind: giveaway.WriteOff, Source: p.ID, Account: p.Account,
		Amount: p.Amount, Currency: p.Currency, Reason: in.Reason})
	return RestoreWriteOff{Account: p.Account, Payment: p.ID, Amount: p.Amount.String(), Currency: string(p.Currency)}, err
}
