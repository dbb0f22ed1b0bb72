package branches

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/regions"
	"meridian/central/database/db"
	"meridian/central/office/takeover/branches/internal/parity"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/setting/realm"
	"meridian/internal/takeover/shadow"
)

// Answers that the old server was seen to give are kept beside the package, sealed, and are deleted with it. Each login
// has its newest acceptance and its newest refusal from each source, at each NAS and by each method.
const (
	shadowEvery = 10 * time.Minute
	// shadowCursors is the kind of the rows of branch_decisions that say how far each node's answers are collected.
	shadowCursors = "shadow"
	// maxShadowPages bounds one collection. The next goes on from there.
	maxShadowPages = 500
	// maxStoredAnswers stops guessed names from filling the table: beyond it, shadow mode keeps only acceptances.
	maxStoredAnswers = 2_000_000
)

func answersName(branch string) string { return branch + "/answers" }

func (s *service) storeAnswers(ctx context.Context, tx store.Tx, branch string, answers []parity.Old) (err error) {
	newest := map[string]parity.Old{}
	for _, a := range answers {
		if key := digest(branch, a.Source+a.NAS+a.Method, a.Login, a.Accepted); a.At >= newest[key].At {
			newest[key] = a
		}
	}
	keys := slices.Sorted(maps.Keys(newest))
	sealed := make([][]byte, len(keys))
	for i, key := range keys {
		if sealed[i], err = s.DataKey.Seal(sealPurpose, answersName(branch), []byte(jsonText(newest[key]))); err != nil {
			return err
		}
	}
	_, err = db.Exec(ctx, tx, "store old answers", `INSERT INTO branch_answers (branch, stored_at, key, source, seen, sealed)
		SELECT $1::TEXT, $2::TIMESTAMPTZ, key, source, seen, sealed
		FROM unnest($3::TEXT[], $4::TEXT[], $5::INT8[], $6::BYTEA[]) AS t (key, source, seen, sealed)
		ON CONFLICT (branch, key) DO UPDATE SET stored_at = excluded.stored_at, seen = excluded.seen, sealed = excluded.sealed
		WHERE excluded.seen >= branch_answers.seen`, branch, s.Now(), keys, db.Column(keys, func(k string) string { return newest[k].Source }),
		db.Column(keys, func(k string) int64 { return newest[k].At }), sealed)
	return err
}

func (s *service) addAnswers(ctx context.Context, c *call, in AnswersRequest) (Decided, error) {
	if p := c.branch.Package; p == nil || p.State != Ready {
		return Decided{}, conflict("the branch has no package", "upload one first")
	}
	for i, a := range in.Answers {
		if a.At.Unix() <= 0 || a.At.After(s.Now().Add(time.Hour)) {
			return Decided{}, fault.Bad(fmt.Sprintf("answers[%d].at", i), a.At.Format(time.RFC3339),
				"the time is missing or in the future", "check the time zone of the log")
		}
	}
	c.After = map[string]any{"source": in.Source, "answers": len(in.Answers)}
	return Decided{Count: len(in.Answers)}, s.storeAnswers(ctx, c.tx, in.Branch, db.Column(in.Answers, func(a Answer) parity.Old {
		return parity.Old{Source: in.Source, Login: a.Login, At: a.At.Unix(), Accepted: a.Answer == parity.Accept,
			DownKbps: a.DownKbps, UpKbps: a.UpKbps, Address: a.Address, MAC: loginrule.ParseMAC(a.MAC),
			Whole: a.Reply != nil, Reply: *cmp.Or(a.Reply, new(""))}
	}))
}

// eachAnswer calls fn for the branch's stored answers.
func (w *worker) eachAnswer(ctx context.Context, fn func(parity.Old) error) error {
	type row struct {
		Key    string
		Sealed []byte
	}
	for after := ""; ; {
		rows, err := store.Read(ctx, w.DB, "branches.answers", func(ctx context.Context, tx store.Tx) ([]row, error) {
			return db.Rows[row](ctx, tx, "read old answers", `SELECT key, sealed FROM branch_answers
				WHERE branch = $1 AND key > $2 ORDER BY key LIMIT $3`, w.branch.ID, after, batchRows)
		})
		if err != nil {
			return err
		}
		for _, r := range rows {
			var a parity.Old
			text, err := w.DataKey.Open(sealPurpose, answersName(w.branch.ID), r.Sealed)
			if err == nil {
				err = json.Unmarshal(text, &a)
			}
			if err == nil {
				err = fn(a)
			}
			if after = r.Key; err != nil {
				return err
			}
		}
		if len(rows) < batchRows {
			return nil
		}
	}
}

// purgeAnswers deletes some answers that no run would count, and reports whether there may be more.
func purgeAnswers(ctx context.Context, tx store.Tx, b *Branch) (more bool, _ error) {
	if b.Package == nil {
		return false, nil
	}
	n, err := db.Exec(ctx, tx, "delete old answers", `DELETE FROM branch_answers WHERE branch = $1 AND key IN (
		SELECT key FROM branch_answers WHERE branch = $1 AND (seen < $2 OR $3::BOOL) LIMIT $4)`,
		b.ID, b.Package.ExtractedAt.Add(-parity.MaxAge).Unix(), b.Package.State == Deleted, batchRows)
	return n == batchRows, err
}

// proxies reports whether a region has a proxy route.
func proxies(ctx context.Context, tx store.Tx, region string) (bool, error) {
	return db.Value[bool](ctx, tx, "find a proxy route", `SELECT EXISTS (SELECT 1 FROM region_settings
		WHERE region = $1 AND kind = $2 AND value <> '')`, region, string(realm.KindRoute))
}

// committer runs a transaction of a job.
type committer func(context.Context, func(context.Context, store.Tx) error) error

// collectAll fetches the proxied logins for each branch that has a package.
func (s *service) collectAll(ctx context.Context) error {
	all, err := store.Read(ctx, s.DB, "branches.shadow", func(ctx context.Context, tx store.Tx) ([]Branch, error) {
		return db.Rows[Branch](ctx, tx, "list branches with a package", `SELECT id, region FROM branches AS b WHERE id > ''
			AND EXISTS (SELECT 1 FROM branch_packages WHERE branch = b.id AND state = 'ready')`)
	})
	for i := 0; i < len(all) && err == nil; i++ {
		_, err = s.collect(ctx, &all[i], func(ctx context.Context, fn func(context.Context, store.Tx) error) error {
			return s.DB.Do(ctx, "branches.collect", fn)
		})
	}
	return err
}

// collect stores the answers that the branch's region has proxied since the last time. complete is false if the region
// or one of its nodes did not give them.
func (s *service) collect(ctx context.Context, b *Branch, commit committer) (complete bool, err error) {
	var on bool
	var stored int64
	cursor := shadow.Cursor{}
	err = commit(ctx, func(ctx context.Context, tx store.Tx) (err error) {
		if on, err = proxies(ctx, tx, b.Region); err != nil || !on {
			return err
		}
		known, err := readDecisions(ctx, tx, b.ID, shadowCursors)
		if err != nil {
			return err
		}
		for node, d := range known {
			cursor[node], _ = strconv.ParseInt(d.Value, 10, 64) // saveCursor wrote it
		}
		stored, err = db.Value[int64](ctx, tx, "count old answers", `SELECT count(*) FROM branch_answers WHERE branch = $1`, b.ID)
		return err
	})
	if err != nil || !on {
		return true, err
	}
	for range maxShadowPages {
		var page shadow.Page
		body, err := s.Core.Regions.Ask(ctx, b.Region, shadow.Query, jsonText(cursor))
		if err != nil && !errors.Is(err, regions.ErrNoAnswer) {
			return false, err
		}
		if json.Unmarshal(body, &page) != nil {
			return false, nil //nolint:nilerr // the region is offline
		}
		var answers []parity.Old
		for _, a := range page.Answers {
			if cursor[a.Node] = a.At; a.Accepted || stored < maxStoredAnswers {
				answers = append(answers, parity.Old{Source: parity.Shadow, Login: a.Login, At: a.At / int64(time.Second), Accepted: a.Accepted,
					DownKbps: a.DownKbps, UpKbps: a.UpKbps, Address: a.Address, MAC: loginrule.ParseMAC(a.Station),
					InRealm: a.InRealm,
					NAS:     a.NAS, Route: a.Route, Method: a.Method, Reply: a.Reply, Whole: a.NAS != "", NotPPP: a.NotPPP})
			}
		}
		if len(page.Answers) > 0 {
			err = commit(ctx, func(ctx context.Context, tx store.Tx) error {
				if err := s.storeAnswers(ctx, tx, b.ID, answers); err != nil {
					return err
				}
				return s.saveCursor(ctx, tx, b.ID, cursor)
			})
		}
		if err != nil || !page.More {
			return len(page.MissingNodes) == 0, err
		}
	}
	return false, nil
}

func (s *service) saveCursor(ctx context.Context, tx store.Tx, branch string, cursor shadow.Cursor) error {
	nodes := slices.Sorted(maps.Keys(cursor))
	_, err := db.Exec(ctx, tx, "save the cursors of shadow mode", `INSERT INTO branch_decisions (branch, kind, key, value, decided_by, decided_at)
		SELECT $1::TEXT, $2::TEXT, key, value, '', $5::TIMESTAMPTZ FROM unnest($3::TEXT[], $4::TEXT[]) AS t (key, value)
		ON CONFLICT (branch, kind, key) DO UPDATE SET value = excluded.value, decided_at = excluded.decided_at`,
		branch, shadowCursors, nodes, db.Column(nodes, func(node string) string { return strconv.FormatInt(cursor[node], 10) }), s.Now())
	return err
}
