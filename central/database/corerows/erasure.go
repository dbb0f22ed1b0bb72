package corerows

import (
	"context"
	"slices"

	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/access/auditchain"
	"meridian/central/database/db"
)

// ErasedLogin and a subscription's id replace its login.
const ErasedLogin = "erased."

// Scrub returns a JSON document without some personal data, or nil if it has none of it.
type Scrub func(document []byte) []byte

// ForgetSubscriptions removes the logins, fixed addresses and birthdays of terminated subscriptions, and scrubs their
// rows in the feeds. The versions stay, because the regions have ended the subscriptions and need no update.
func ForgetSubscriptions(ctx context.Context, tx store.Tx, ids []string, scrub Scrub) error {
	err := exec(ctx, tx, "forget logins", `UPDATE subscriptions SET birthday = '', login = CASE WHEN terminated THEN $2::TEXT || id ELSE login END,
		address = CASE WHEN terminated THEN '' ELSE address END WHERE id = ANY($1::TEXT[])`, ids, ErasedLogin)
	if err != nil {
		return err
	}
	rows, err := db.Rows[FeedRow](ctx, tx, "read subscriptions' feed rows", `SELECT region, kind, entity, version, body FROM (`+allFeedRows+`) AS f
		WHERE region IN (SELECT name FROM regions) AND kind IN ('subscription', 'home')
			AND entity IN (SELECT id FROM subscriptions WHERE id = ANY($1::TEXT[]) AND terminated)`, ids)
	for _, r := range rows {
		if body := scrub(r.Body); body != nil && err == nil {
			err = r.Replace(ctx, tx, r.Entity, body)
		}
	}
	return err
}

const allFeedRows = `SELECT region, kind, entity, version, body, number FROM feed_rows
	UNION ALL SELECT region, kind, entity, version, body, 0::INT8 AS number FROM feed_pending`

// FeedRow is one version of an entity in a region's feed.
type FeedRow struct {
	Region, Kind, Entity string
	Version              int64
	Body                 []byte
	Sent                 bool // to the region; only FeedRowsOf sets it
}

// Replace rewrites a row in place. A region that has read it keeps what it read.
func (r FeedRow) Replace(ctx context.Context, tx store.Tx, entity string, body []byte) error {
	const set = ` SET entity = $5, body = $6 WHERE region = $1 AND kind = $2 AND entity = $3 AND version = $4`
	args := []any{r.Region, r.Kind, r.Entity, r.Version, entity, body}
	if err := exec(ctx, tx, "rewrite a feed row", `UPDATE feed_rows`+set, args...); err != nil {
		return err
	}
	return exec(ctx, tx, "rewrite a pending feed row", `UPDATE feed_pending`+set, args...)
}

// FeedRowsOf lists the versions of an entity in all feeds, by region and version.
func FeedRowsOf(ctx context.Context, tx store.Tx, kind, entity string) ([]FeedRow, error) {
	return db.Rows[FeedRow](ctx, tx, "read an entity's feed rows", `SELECT region, kind, entity, version, body,
			number > 0 AND number <= coalesce((SELECT m.sent FROM feed_marks AS m WHERE m.region = f.region), 0) AS sent
		FROM (`+allFeedRows+`) AS f WHERE region IN (SELECT name FROM regions) AND kind = $1 AND entity = $2 ORDER BY region, version`, kind, entity)
}

// FeedRowsWith lists the rows of a kind that contain a text. It scans them all.
func FeedRowsWith(ctx context.Context, tx store.Tx, kind, text string) ([]FeedRow, error) {
	return db.Rows[FeedRow](ctx, tx, "search the feeds", `SELECT region, kind, entity, version, body FROM (`+allFeedRows+`) AS f
		WHERE region IN (SELECT name FROM regions) AND kind = $1 AND strpos(encode(body, 'escape'), $2) > 0`, kind, text)
}

// RedactAudit scrubs the audit rows of objects. Without the audit key it leaves sealed rows as they are.
func RedactAudit(ctx context.Context, tx store.Tx, key *access.Key, objects []string, scrub Scrub) error {
	rows, err := db.Rows[struct {
		ID, Operator, Origin, Action, Object, Before, After string
		At                                                  int64
	}](ctx, tx, "read audit rows to redact", `SELECT id, at_us AS at, operator, origin, action, object, before, after FROM audit_log
		WHERE object_start = ANY($1::TEXT[]) AND redaction IS NULL AND ($2::BOOL OR chain_seq = 0)`, objects, key != nil)
	if err != nil {
		return err
	}
	for _, r := range rows {
		old := access.Audit{
			ID: r.ID, At: r.At, Operator: r.Operator, From: r.Origin, Action: r.Action, Object: r.Object,
			Before: []byte(r.Before), After: []byte(r.After),
		}
		row, changed := old, false
		for _, document := range []*[]byte{&row.Before, &row.After} {
			if scrubbed := scrub(*document); scrubbed != nil {
				*document, changed = scrubbed, true
			}
		}
		if !changed {
			continue
		}
		var proof []byte
		if key != nil {
			proof = auditchain.Redact(key, old, row)
		}
		if err := exec(ctx, tx, "redact an audit row", `UPDATE audit_log SET before = $2, after = $3, redaction = $4 WHERE id = $1`,
			r.ID, string(row.Before), string(row.After), proof); err != nil {
			return err
		}
	}
	return nil
}

// Response is a response that is stored for an idempotency key.
type Response struct {
	Operator, Key string
	Body          []byte
}

// ScrubbedResponses returns the stored responses that name one of the ids and that scrub changes. It scans them all.
func ScrubbedResponses(ctx context.Context, tx store.Tx, ids []string, scrub Scrub) ([]Response, error) {
	found, err := db.Rows[Response](ctx, tx, "search stored responses", `SELECT operator, key, body FROM idempotency
		WHERE EXISTS (SELECT 1 FROM unnest($1::TEXT[]) AS t (id) WHERE strpos(encode(body, 'escape'), '"' || t.id || '"') > 0)`, ids)
	for i := range found {
		found[i].Body = scrub(found[i].Body)
	}
	return slices.DeleteFunc(found, func(r Response) bool { return r.Body == nil }), err
}
