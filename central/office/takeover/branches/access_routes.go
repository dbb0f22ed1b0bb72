package branches

import (
	"context"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/database/db"
	"meridian/central/office/takeover/branches/internal/parity"
)

func (s *service) getAccess(ctx context.Context, c *call, in Ref) (out Access, err error) {
	run, since := c.branch.latest(KindDryRun), s.Now()
	if run != nil && run.FinishedAt != nil {
		out.Compared, out.Uncompared, since = run.Result.Counts[comparedCount], run.Result.Counts[uncomparedCount], *run.FinishedAt
	}
	groups, err := db.Rows[Cause](ctx, c.tx, "group access differences", `SELECT l.topic AS cause, count(*) AS logins,
			count(*) FILTER (WHERE l.class = $4 AND d.key IS NULL) AS unexplained
		FROM branch_lines AS l LEFT JOIN branch_decisions AS d ON d.branch = $2 AND d.kind = $3 AND d.key = l.key AND d.value <> ''
		WHERE l.run = $1 GROUP BY l.topic`, run.list(differenceList), in.Branch, differenceList, unexplained)
	if err != nil {
		return out, err
	}
	out.Causes, out.Answers = []Cause{}, map[string]int64{}
	for _, cause := range parity.Causes() {
		if i := slices.IndexFunc(groups, func(g Cause) bool { return g.Cause == cause.Name }); i >= 0 {
			g := groups[i]
			g.Title, g.Fix, g.Expected = cause.Title, cause.Fix, cause.Expected
			out.Causes, out.Unexplained = append(out.Causes, g), out.Unexplained+g.Unexplained
		}
	}
	sources, err := db.Rows[struct {
		Source        string
		Stored, Fresh int64
	}](ctx, c.tx, "count old answers by source", `SELECT source, count(*) AS stored, count(*) FILTER (WHERE stored_at > $2) AS fresh
		FROM branch_answers WHERE branch = $1 GROUP BY source`, in.Branch, since)
	if err != nil {
		return out, err
	}
	for _, row := range sources {
		out.Answers[row.Source], out.NewAnswers = row.Stored, out.NewAnswers+row.Fresh
	}
	out.Shadow, err = proxies(ctx, c.tx, c.branch.Region)
	return out, err
}

type differencesRequest struct {
	Ref
	api.Page
	Cause string `doc:"Such as unpaid or speed." json:"-" query:"cause"`
}

func (s *service) listDifferences(ctx context.Context, c *call, in differencesRequest) (out api.List[Difference], err error) {
	if in.Cause != "" && parity.CauseOf(in.Cause).Name == "" {
		return out, fault.Bad("cause", in.Cause, "this cause is not known",
			"use one of "+strings.Join(db.Column(parity.Causes(), func(c parity.Cause) string { return c.Name }), ", "))
	}
	if out, err = readLines[Difference](ctx, s, c.tx, c.branch.latest(KindDryRun).list(differenceList), "", in.Cause, in.Page); err != nil {
		return out, err
	}
	waivers, err := db.Rows[decision](ctx, c.tx, "read waivers", `SELECT key, value, decided_by, decided_at FROM branch_decisions
		WHERE branch = $1 AND kind = $2 AND key = ANY($3::TEXT[]) AND value <> ''`, in.Branch, differenceList,
		db.Column(out.Items, func(d Difference) string { return d.Key }))
	for i := range out.Items {
		if k := slices.IndexFunc(waivers, func(w decision) bool { return w.Key == out.Items[i].Key }); k >= 0 {
			out.Items[i].Waiver = &Waiver{Reason: waivers[k].Value, By: waivers[k].DecidedBy, At: waivers[k].DecidedAt.UTC()}
		}
	}
	return out, err
}

// waiveAny waives findings, or access differences. A cause stands for the differences that the dry run lists under it,
// so its waiver does not cover logins that differ later.
func (s *service) waiveAny(ctx context.Context, c *call, in WaiveRequest) (out Decided, err error) {
	isAccess := func(key string) bool { return strings.HasPrefix(key, differenceKey) || parity.CauseOf(key).Name != "" }
	if !slices.ContainsFunc(in.Keys, isAccess) {
		return s.waive(ctx, c, in)
	}
	reason := strings.TrimSpace(in.Reason)
	if in.Withdraw {
		reason = ""
	} else if reason == "" {
		return out, fault.Bad("reason", "", "a waiver needs a reason", "say why the difference is accepted")
	}
	if err := c.branch.idle(); err != nil {
		return out, err
	}
	run, err := c.branch.current(KindDryRun)
	if err != nil {
		return out, err
	}
	known, err := db.Values[string](ctx, c.tx, "find differences", `SELECT topic FROM branch_lines WHERE run = $1 AND topic = ANY($2::TEXT[])
		UNION SELECT key FROM branch_lines WHERE run = $1 AND key = ANY($2::TEXT[])`, run.list(differenceList), in.Keys)
	if err != nil {
		return out, err
	}
	for _, key := range in.Keys {
		if !slices.Contains(known, key) {
			return out, fault.Bad("keys", key, "the dry run has no access difference with this key or cause",
				"take it from the list of differences, and waive findings separately")
		}
	}
	c.After = map[string]any{differenceList: in.Keys, "decision": reason}
	n, err := db.Exec(ctx, c.tx, "waive differences", `INSERT INTO branch_decisions (branch, kind, key, value, decided_by, decided_at)
		SELECT DISTINCT $3::TEXT, $4::TEXT, key, $5::TEXT, $6::TEXT, $7::TIMESTAMPTZ FROM branch_lines
		WHERE run = $1 AND (topic = ANY($2::TEXT[]) OR key = ANY($2::TEXT[]))
		ON CONFLICT (branch, kind, key) DO UPDATE SET value = excluded.value, decided_by = excluded.decided_by, decided_at = excluded.decided_at`,
		run.list(differenceList), in.Keys, in.Branch, differenceList, reason, c.User.Login, s.Now())
	return Decided{Count: int(n)}, err
}
