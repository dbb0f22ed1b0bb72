package branches

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/invariant"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/acquisition"
)

func conflict(message, remedy string) error {
	return fault.New(fault.Conflict, "", "", message, remedy)
}

func missingBranch(id string) error {
	return fault.Missing("id", id, "the branch", "find its id in the list of branches")
}

func jsonText(v any) string {
	text, err := json.Marshal(v)
	invariant.Check(err == nil, "a value of a migration cannot be encoded: %v", err)
	return string(text)
}

// branch reads a branch with its newest package and its runs.
func (s *service) branch(ctx context.Context, tx store.Tx, id string) (Branch, error) {
	row, err := db.Row[struct {
		Branch
		Stored, LastUpload string
	}](ctx, tx, "read a branch", `SELECT id, name, region, settings AS stored, revision, created_at,
		coalesce((SELECT state FROM branch_packages WHERE branch = $1 ORDER BY number DESC LIMIT 1), '') AS last_upload
		FROM branches WHERE id = $1`, id)
	if errors.Is(err, store.ErrNotFound) {
		err = missingBranch(id)
	}
	if err != nil {
		return Branch{}, err
	}
	b := row.Branch
	b.Unmapped = row.LastUpload == unmapped
	if err := json.Unmarshal([]byte(row.Stored), &b.Settings); err != nil {
		return b, err
	}
	newest, err := db.Rows[Package](ctx, tx, "read the newest package", `SELECT `+packageColumns+` FROM branch_packages
		WHERE branch = $1 AND extracted_at IS NOT NULL ORDER BY number DESC LIMIT 1`, id)
	if err != nil {
		return b, err
	}
	if len(newest) > 0 {
		b.Package = &newest[0]
	}
	if b.all, err = s.readRuns(ctx, tx, &b); err != nil {
		return b, err
	}
	b.Runs, b.Waves = []Run{}, []Run{}
	for _, kind := range []string{KindMap, KindCheck, KindDryRun, KindParallel, acquisition.Kind} {
		if r := b.latest(kind); r != nil {
			b.Runs = append(b.Runs, *r)
		}
	}
	for _, r := range b.all {
		if r.Kind == KindRollBack && r.State != Done {
			b.Runs = append(b.Runs, r)
		}
		if r.Kind == KindWave {
			if b.Waves = append(b.Waves, r); r.State != RolledBack {
				b.Moved += r.Result.loaded()
			}
		}
	}
	return b, nil
}

// latest returns the newest run of a kind, or nil.
func (b *Branch) latest(kind string) *Run {
	for i := range slices.Backward(b.all) {
		if b.all[i].Kind == kind {
			return &b.all[i]
		}
	}
	return nil
}

// current returns the finished map or check of the newest package.
func (b *Branch) current(kind string) (*Run, error) {
	r := b.latest(kind)
	if r == nil || r.State != Done || r.Stale {
		return nil, conflict("the newest package has no finished "+kind, "run the "+kind+" first")
	}
	return r, nil
}

// idle refuses a change while a step runs.
func (b *Branch) idle() error {
	for i := range b.all {
		if b.all[i].State == Running {
			return conflict("a "+b.all[i].Kind+" of this branch is running", "wait until it has finished")
		}
	}
	return nil
}

func (s *service) get(_ context.Context, c *call, _ Ref) (Branch, error) { return c.branch, nil }

type listRequest struct{ api.Page }

func (s *service) list(ctx context.Context, tx store.Tx, c *api.Call, in listRequest) (out api.List[Branch], _ error) {
	all, err := db.Rows[Branch](ctx, tx, "list branches", `SELECT id, region FROM branches WHERE id > $1 ORDER BY id`, in.After)
	out = api.ListOf(slices.DeleteFunc(all, func(b Branch) bool { return !c.User.InRegion(b.Region) }), in.Limit, func(b Branch) string { return b.ID })
	for i := 0; err == nil && i < len(out.Items); i++ {
		out.Items[i], err = s.branch(ctx, tx, out.Items[i].ID)
	}
	return out, err
}

type branchName struct {
	ID     string `json:"id"`
	Name   string `json:"name"`
	Region string `json:"region"`
}

func listNames(ctx context.Context, tx store.Tx, c *api.Call, _ struct{}) (api.List[branchName], error) {
	all, err := db.Rows[branchName](ctx, tx, "list the branches' names",
		`SELECT id, name, region FROM branches WHERE id > '' ORDER BY id`)
	all = slices.DeleteFunc(all, func(b branchName) bool { return !c.User.InRegion(b.Region) })
	return api.List[branchName]{Items: append([]branchName{}, all...)}, err
}

func (v Settings) check() error {
	var c fault.Collector
	for _, f := range [][2]string{{"max_unexplained_accounts_percent", v.MaxUnexplainedAccounts}, {"max_unexplained_money_percent", v.MaxUnexplainedMoney}} {
		percent, err := money.Parse(f[1])
		c.Need(err == nil && percent >= 0 && percent <= 100*money.Micro, f[0], f[1], "not a percentage", "write a number from 0 to 100, such as 0.5")
	}
	return c.Err()
}

func (s *service) create(ctx context.Context, tx store.Tx, c *api.Call, in NewBranch) (Branch, error) {
	if in.Settings == nil {
		in.Settings = &Settings{RollBackHours: 72, MaxUnexplainedAccounts: "1", MaxUnexplainedMoney: "0.5"}
	}
	if in.Name = strings.TrimSpace(in.Name); in.Name == "" {
		return Branch{}, fault.Bad("name", "", "this field is required", "fill it in")
	}
	_, err := s.Core.Registry.GetTx(ctx, tx, "region", in.Region)
	if err = errors.Join(err, in.Settings.check()); err != nil {
		return Branch{}, err
	}
	c.Object = "branch/" + in.ID
	_, err = db.Exec(ctx, tx, "add a branch", `INSERT INTO branches (id, name, region, settings, revision, created_at) VALUES ($1, $2, $3, $4, 0, $5)`,
		in.ID, in.Name, in.Region, jsonText(in.Settings), s.Now())
	if errors.Is(err, store.ErrExists) {
		err = fault.New(fault.Exists, "id", in.ID, "the branch already exists", "choose another id")
	}
	if err != nil {
		return Branch{}, err
	}
	if err := refuseRemains(ctx, tx, in.ID); err != nil {
		return Branch{}, err
	}
	return s.branch(ctx, tx, in.ID)
}

func (s *service) setSettings(ctx context.Context, c *call, in SettingsRequest) (Branch, error) {
	if err := in.check(); err != nil {
		return Branch{}, err
	}
	c.Before, c.After = c.branch.Settings, in.Settings
	if _, err := db.Exec(ctx, c.tx, "save a branch's settings", `UPDATE branches SET settings = $2 WHERE id = $1`,
		in.Branch, jsonText(in.Settings)); err != nil {
		return Branch{}, err
	}
	return s.branch(ctx, c.tx, in.Branch)
}

// decision is what a person has said about a plan, a duplicate or a finding. Its kind is the name of that list.
type decision struct {
	Key, Value, DecidedBy string
	DecidedAt             time.Time
}

func readDecisions(ctx context.Context, tx store.Tx, branch, kind string) (map[string]decision, error) {
	rows, err := db.Rows[decision](ctx, tx, "read decisions", `SELECT key, value, decided_by, decided_at FROM branch_decisions
		WHERE branch = $1 AND kind = $2 AND value <> ''`, branch, kind)
	out := make(map[string]decision, len(rows))
	for _, d := range rows {
		out[d.Key] = d
	}
	return out, err
}

// decide stores one decision about lines of the current map or check. An empty value withdraws it.
func (s *service) decide(ctx context.Context, c *call, step, list, field string, keys []string, value string) (Decided, error) {
	if err := c.branch.idle(); err != nil {
		return Decided{}, err
	}
	run, err := c.branch.current(step)
	if err != nil {
		return Decided{}, err
	}
	keys = slices.Compact(slices.Sorted(slices.Values(keys)))
	known, err := db.Values[string](ctx, c.tx, "find lines", `SELECT key FROM branch_lines WHERE run = $1 AND key = ANY($2::TEXT[])`, run.list(list), keys)
	if err != nil {
		return Decided{}, err
	}
	for _, key := range keys {
		if !slices.Contains(known, key) {
			return Decided{}, fault.Bad(field, key, "the key is not among the branch's "+list, "take it from the list of "+list)
		}
	}
	c.After = map[string]any{list: keys, "decision": value}
	err = s.remember(ctx, c, list, value, keys...)
	if err == nil && step == KindMap {
		_, err = db.Exec(ctx, c.tx, "count a change of the mapping", `UPDATE branches SET revision = revision + 1 WHERE id = $1`, c.branch.ID)
	}
	return Decided{Count: len(keys)}, err
}

// remember stores a value under keys of a kind.
func (s *service) remember(ctx context.Context, c *call, kind, value string, keys ...string) error {
	_, err := db.Exec(ctx, c.tx, "save decisions",
		`INSERT INTO branch_decisions (branch, kind, key, value, decided_by, decided_at)
		SELECT $1::TEXT, $2::TEXT, key, $4::TEXT, $5::TEXT, $6::TIMESTAMPTZ FROM unnest($3::TEXT[]) AS t (key)
		ON CONFLICT (branch, kind, key) DO UPDATE SET value = excluded.value, decided_by = excluded.decided_by, decided_at = excluded.decided_at`,
		c.branch.ID, kind, keys, value, c.User.Login, s.Now())
	return err
}
