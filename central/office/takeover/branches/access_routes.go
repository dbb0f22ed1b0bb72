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
	keys := db.Column(out.Items, func(d Difference) string { return d.Key })
	waivers, err := readWaivers(ctx, c.tx, in.Branch, differenceList, keys)
	for i := range out.Items {
		out.Items[i].Waiver = waivers[out.Items[i].Key]
	}
	return out, err
}
