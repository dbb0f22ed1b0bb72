package assurance

import (
	"context"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs/long"
	"meridian/central/office/kit/readtx"
	"meridian/internal/pure/money"
)

const (
	route      = "/v1/assurance"
	casesRoute = route + "/cases"
)

// AssuranceOverview is the state of every rule.
type AssuranceOverview struct {
	Open    int64           `doc:"Cases without an outcome." json:"open"`
	Running bool            `json:"running"`
	Owners  []string        `doc:"The staff users who can own a case." json:"owners" nullable:"false"`
	Rules   []AssuranceRule `json:"rules"`

	Flows []FlowComparison `doc:"Each flow exporter, as the last run of the rule flow-gap saw it." json:"flows,omitempty"`
}

// AssuranceRule is a rule with its last run and its cases.
type AssuranceRule struct {
	Rule      string      `json:"rule"`
	Title     string      `json:"title"`
	Effect    string      `doc:"What the amounts of its cases mean." json:"effect"`
	Owner     string      `doc:"Of its new cases." json:"owner"`
	Disabled  bool        `json:"disabled"`
	CheckedAt *time.Time  `json:"checked_at,omitempty"`
	Problem   string      `doc:"Why the last run was incomplete." json:"problem,omitempty"`
	Open      int64       `json:"open"`
	Totals    []CaseTotal `json:"totals,omitempty"`
}

// CaseTotal sums a rule's cases in one currency.
type CaseTotal struct {
	Currency  string `json:"currency"`
	Amount    string `doc:"Of the open cases, each without its sign." json:"amount"`
	Recovered string `json:"recovered"`
}

// AssuranceRuleChange changes the fields that it has.
type AssuranceRuleChange struct {
	Rule     string  `json:"-" path:"rule"`
	Owner    *string `doc:"Gets the rule's new cases, and its open ones that nobody has." help:"the staff {login} that gets its cases" json:"owner,omitempty" maxLength:"200"`
	Disabled *bool   `help:"turn it off; --disabled=false turns it on" json:"disabled,omitempty"`
}

func (s *service) routes() {
	op := func(path, id, summary string) api.Op {
		return api.Op{Path: route + path, ID: id, Summary: summary, Tag: "Revenue assurance", Permission: access.AssuranceManage,
			And: []access.Permission{access.MoneyRead}, Scope: api.National}
	}
	api.Get(s.API, op("", "get-assurance", "List the rules with their last run and their open cases"),
		func(ctx context.Context, _ *api.Call, _ struct{}) (AssuranceOverview, error) {
			out, err := store.Read(ctx, s.Reports, "assurance.overview", overview)
			if err == nil {
				out.Owners, err = store.Read(ctx, s.DB, "assurance.owners", s.owners)
			}
			return out, err
		})
	api.Post(s.API, op("/runs", "run-assurance", "Run the rules now"),
		func(ctx context.Context, tx store.Tx, _ *api.Call, _ struct{}) (long.StartedJob, error) {
			return long.Start(ctx, tx, s.Jobs, runJob)
		})
	api.Post(s.API, op("/rules/{rule}", "change-assurance-rule", "Give a rule an owner, or turn it off"), s.changeRule)
	readtx.Report(s.Env, op("/cases", "list-assurance-cases", "List cases, the largest first"), list)
	readtx.Get(s.Env, op("/cases/{id}", "get-assurance-case", "Get a case"), get)
	api.Post(s.API, op("/cases/{id}/assign", "assign-assurance-case", "Give a case an owner"), s.assign)
	api.Post(s.API, op("/cases/{id}/close", "close-assurance-case", "Record a case's outcome"), s.close)
	api.Post(s.API, op("/cases/{id}/reopen", "reopen-assurance-case", "Withdraw a case's outcome"), reopen)
}

func overview(ctx context.Context, tx store.Tx) (out AssuranceOverview, _ error) {
	stored, err := db.Rows[AssuranceRule](ctx, tx, "read the rules", `SELECT rule, owner, disabled, checked_at, problem FROM assurance_rules`)
	if err != nil {
		return out, err
	}
	totals, err := db.Rows[struct {
		Rule, Currency    string
		Open              int64
		Amount, Recovered money.Amount
	}](ctx, tx, "sum the cases", `SELECT rule, currency, count(*) FILTER (WHERE outcome = '') AS open, least(sum(recovered), 9e18)::INT8 AS recovered,
		least(sum(CASE WHEN outcome = '' THEN abs(amount) ELSE 0 END), 9e18)::INT8 AS amount FROM assurance_cases GROUP BY rule, currency ORDER BY currency`)
	if err != nil {
		return out, err
	}
	for _, r := range rules() {
		var state AssuranceRule
		if i := slices.IndexFunc(stored, func(x AssuranceRule) bool { return x.Rule == r.name }); i >= 0 {
			state = stored[i]
		}
		state.Rule, state.Title, state.Effect = r.name, r.title, r.effect
		for _, t := range totals {
			if t.Rule == r.name {
				state.Open, state.Totals = state.Open+t.Open, append(state.Totals, CaseTotal{t.Currency, t.Amount.String(), t.Recovered.String()})
			}
		}
		out.Open, out.Rules = out.Open+state.Open, append(out.Rules, state)
	}
	if out.Flows, err = readComparisons(ctx, tx); err != nil {
		return out, err
	}
	job, err := long.Pending(ctx, tx, runJob)
	out.Running = job != ""
	return out, err
}

func (s *service) owners(ctx context.Context, tx store.Tx) ([]string, error) {
	roles, err := s.Core.Access.RolesTx(ctx, tx)
	if err != nil {
		return nil, err
	}
	roles = slices.DeleteFunc(slices.Clone(roles), func(r access.RoleDefinition) bool { return !slices.Contains(r.Permissions, access.AssuranceManage) })
	return db.Values[string](ctx, tx, "list owners", `SELECT login FROM operators
		WHERE login > '' AND NOT revoked AND regions = '' AND staff_role = ANY($1::TEXT[]) ORDER BY login`, roles.Names())
}

func (s *service) checkOwner(ctx context.Context, tx store.Tx, login string) error {
	owners, err := s.owners(ctx, tx)
	if err == nil && login != "" && !slices.Contains(owners, login) {
		return fault.Bad("owner", login, "this user cannot work on cases", "choose a user who has assurance:manage and no region limit")
	}
	return err
}

func (s *service) changeRule(ctx context.Context, tx store.Tx, call *api.Call, in AssuranceRuleChange) (AssuranceRuleChange, error) {
	if call.Object = "assurance-rule/" + in.Rule; ruleNamed(in.Rule).find == nil {
		return in, fault.Missing("rule", in.Rule, "the rule", "choose one from the list of rules")
	}
	if in.Owner != nil {
		if err := s.checkOwner(ctx, tx, *in.Owner); err != nil {
			return in, err
		}
		if _, err := db.Exec(ctx, tx, "assign a rule's cases", `UPDATE assurance_cases SET owner = $2
			WHERE rule = $1 AND owner = '' AND outcome = ''`, in.Rule, *in.Owner); err != nil {
			return in, err
		}
	}
	return db.Row[AssuranceRuleChange](ctx, tx, "change a rule",
		`INSERT INTO assurance_rules AS r (rule, owner, disabled)
			VALUES ($1, coalesce($2::TEXT, ''), coalesce($3::BOOL, false))
		ON CONFLICT (rule) DO UPDATE SET owner = coalesce($2::TEXT, r.owner), disabled = coalesce($3::BOOL, r.disabled)
		RETURNING owner, disabled`, in.Rule, in.Owner, in.Disabled)
}
