package branches

import (
	"context"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/takeover/branches/internal/parity"
)

// readWaivers returns the waivers of some lines of a list, by key.
func readWaivers(ctx context.Context, tx store.Tx, branch, list string, keys []string) (map[string]*Waiver, error) {
	rows, err := db.Rows[decision](ctx, tx, "read waivers", `SELECT key, value, decided_by, decided_at FROM branch_decisions
		WHERE branch = $1 AND kind = $2 AND key = ANY($3::TEXT[]) AND value <> ''`, branch, list, keys)
	waivers := make(map[string]*Waiver, len(rows))
	for _, d := range rows {
		waivers[d.Key] = &Waiver{Reason: d.Value, By: d.DecidedBy, At: d.DecidedAt.UTC()}
	}
	return waivers, err
}

// waiveAny waives findings, access differences, or the differences of a parallel run.
func (s *service) waiveAny(ctx context.Context, c *call, in WaiveRequest) (Decided, error) {
	isAccess := func(key string) bool { return strings.HasPrefix(key, differenceKey) || parity.CauseOf(key).Name != "" }
	switch {
	case slices.ContainsFunc(in.Keys, isAccess):
		out, _, err := s.waiveLines(ctx, c, KindDryRun, differenceList, in)
		return out, err
	case slices.ContainsFunc(in.Keys, isReplayKey):
		return s.acceptReplayed(ctx, c, in)
	}
	return s.waive(ctx, c, in)
}

// waiveLines waives differences that a step's latest run lists. A cause stands for those that it lists under that cause,
// so its waiver does not cover what differs later.
func (s *service) waiveLines(
	ctx context.Context, c *call, step, list string, in WaiveRequest,
) (out Decided, _ *Run, _ error) {
	reason := strings.TrimSpace(in.Reason)
	if in.Withdraw {
		reason = ""
	} else if reason == "" {
		return out, nil, fault.Bad("reason", "", "a waiver needs a reason", "say why the difference is accepted")
	}
	if err := c.branch.idle(); err != nil {
		return out, nil, err
	}
	run, err := c.branch.current(step)
	if err != nil {
		return out, nil, err
	}
	known, err := db.Values[string](ctx, c.tx, "find differences", `SELECT topic FROM branch_lines WHERE run = $1 AND topic = ANY($2::TEXT[])
		UNION SELECT key FROM branch_lines WHERE run = $1 AND key = ANY($2::TEXT[])`, run.list(list), in.Keys)
	if err != nil {
		return out, nil, err
	}
	for _, key := range in.Keys {
		if key == "" || !slices.Contains(known, key) {
			return out, nil, fault.Bad("keys", key, "the run has no difference with this key or cause",
				"take it from the list of differences, and waive those of each step separately")
		}
	}
	c.After = map[string]any{list: in.Keys, "decision": reason}
	n, err := db.Exec(ctx, c.tx, "waive differences", `INSERT INTO branch_decisions (branch, kind, key, value, decided_by, decided_at)
		SELECT DISTINCT $3::TEXT, $4::TEXT, key, $5::TEXT, $6::TEXT, $7::TIMESTAMPTZ FROM branch_lines
		WHERE run = $1 AND (topic = ANY($2::TEXT[]) OR key = ANY($2::TEXT[]))
		ON CONFLICT (branch, kind, key) DO UPDATE SET value = excluded.value, decided_by = excluded.decided_by, decided_at = excluded.decided_at`,
		run.list(list), in.Keys, in.Branch, list, reason, c.User.Login, s.Now())
	return Decided{Count: int(n)}, run, err
}
