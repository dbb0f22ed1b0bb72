package assurance

import (
	"cmp"
	"context"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/internal/pure/money"
)

type caseRef struct {
	ID string `json:"-" path:"id"`
}

type caseFilter struct {
	api.Page
	State    string `doc:"Open, closed, or an outcome." enum:"open,closed,fixed,accepted,false_alarm" json:"-" query:"state"`
	Rule     string `json:"-" query:"rule"`
	Owner    string `json:"-" query:"owner"`
	Region   string `json:"-" query:"region"`
	Customer string `json:"-" query:"customer"`
	Branch   string `doc:"The acquired branch that the customer came from." json:"-" query:"branch"`
}

// CaseAssignment gives a case an owner.
type CaseAssignment struct {
	ID    string `json:"-" path:"id"`
	Owner string `doc:"A staff login, or empty for nobody." help:"the staff {login} (default: nobody)" json:"owner" maxLength:"200"`
}

// CaseOutcome closes a case. It books nothing.
type CaseOutcome struct {
	ID        string `json:"-" path:"id"`
	Outcome   string `enum:"fixed,accepted,false_alarm" help:"the {outcome}: fixed, accepted or false_alarm" json:"outcome"`
	Note      string `doc:"What was found and done. It is kept for ever, so leave personal data out." help:"a {text} on what was found and done" json:"note" maxLength:"2000"`
	Recovered string `doc:"The money that came back, in the case's currency." help:"the {amount} that came back; nothing is booked" json:"recovered,omitempty"`
}

type caseRow struct {
	AssuranceCase
	Evidence     CaseEvidence
	Effect, Back money.Amount
}

const selectCases = `SELECT id, rule, evidence, amount AS effect, currency, opened_at, found, owner, outcome, note,
	recovered AS back, closed_by, closed_at FROM assurance_cases `

func (r caseRow) view() AssuranceCase {
	if r.CaseEvidence, r.Amount = r.Evidence, r.Effect.String(); r.Back != 0 {
		r.Recovered = r.Back.String()
	}
	return r.AssuranceCase
}

func load(ctx context.Context, tx store.Tx, id string) (AssuranceCase, error) {
	rows, err := db.Rows[caseRow](ctx, tx, "read a case", selectCases+`WHERE id = $1`, id)
	if err != nil {
		return AssuranceCase{}, err
	}
	if len(rows) == 0 {
		return AssuranceCase{}, fault.Missing("id", id, "the case", "choose one from the list of cases")
	}
	return rows[0].view(), nil
}

func get(ctx context.Context, tx store.Tx, _ *api.Call, in caseRef) (AssuranceCase, error) {
	return load(ctx, tx, in.ID)
}

func list(ctx context.Context, tx store.Tx, _ *api.Call, in caseFilter) (out api.List[AssuranceCase], _ error) {
	where := db.Where{Args: []any{in.Limit + 1}}
	if err := where.After(in.After, `(abs(amount), id) < (?::INT8, ?::TEXT)`, new(int64), new(string)); err != nil {
		return out, err
	}
	if in.Rule != "" && ruleNamed(in.Rule).find == nil {
		return out, fault.Bad("rule", in.Rule, "there is no such rule", "choose one from the list of rules")
	}
	where.Filter(`?::TEXT IN (outcome, CASE outcome WHEN '' THEN 'open' ELSE 'closed' END)`, in.State)
	where.Filter(`rule = ?`, in.Rule)
	where.Filter(`owner = ?`, in.Owner)
	where.Filter(`evidence ->> 'region' = ?::TEXT`, in.Region)
	where.Filter(`?::TEXT IN (evidence ->> 'customer', evidence ->> 'other_customer')`, in.Customer)
	where.Filter(`EXISTS (SELECT 1 FROM published.accounts AS a JOIN branch_lifetimes AS b ON b.account = a.id
		WHERE a.customer IN (evidence ->> 'customer', evidence ->> 'other_customer') AND b.branch = ?::TEXT)`, in.Branch)
	rows, err := db.Rows[caseRow](ctx, tx, "list cases",
		selectCases+`WHERE `+where.SQL()+` ORDER BY abs(amount) DESC, id DESC LIMIT $1`, where.Args...)
	page := api.ListOf(rows, in.Limit, func(r caseRow) string { return db.Cursor(int64(max(r.Effect, -r.Effect)), r.ID) })
	return api.List[AssuranceCase]{Items: db.Column(page.Items, caseRow.view), Next: page.Next}, err
}

// update changes a case that is open, or else closed. The parameters of set begin with $2.
func update(ctx context.Context, tx store.Tx, call *api.Call, id string, open bool, set string, args ...any) (AssuranceCase, error) {
	c, err := load(ctx, tx, id)
	switch {
	case err != nil:
		return c, err
	case open && c.Outcome != "":
		return c, fault.New(fault.Conflict, "id", id, "the case is closed", "reopen it first")
	case !open && c.Outcome == "":
		return c, fault.New(fault.Conflict, "id", id, "the case is open", "there is no outcome to withdraw")
	}
	call.Object, call.Before = "assurance-case/"+id, c
	if _, err := db.Exec(ctx, tx, "change a case", `UPDATE assurance_cases SET `+set+` WHERE id = $1`, append([]any{id}, args...)...); err != nil {
		return c, err
	}
	return load(ctx, tx, id)
}

func (s *service) assign(ctx context.Context, tx store.Tx, call *api.Call, in CaseAssignment) (AssuranceCase, error) {
	if err := s.checkOwner(ctx, tx, in.Owner); err != nil {
		return AssuranceCase{}, err
	}
	return update(ctx, tx, call, in.ID, true, `owner = $2`, in.Owner)
}

func (s *service) close(ctx context.Context, tx store.Tx, call *api.Call, in CaseOutcome) (AssuranceCase, error) {
	var faults fault.Collector
	note := strings.TrimSpace(strings.ReplaceAll(in.Note, "\x00", ""))
	recovered, err := money.Parse(cmp.Or(in.Recovered, "0"))
	faults.Need(err == nil && recovered >= 0, "recovered", in.Recovered, "this is not an amount", "write it like 12.50")
	faults.Need(recovered <= 0 || in.Outcome != FalseAlarm, "recovered", in.Recovered,
		"a false alarm recovers no money", "leave it empty, or choose another outcome")
	faults.Need(note != "", "note", "", "the note is empty", "say what was found and done")
	if err := faults.Err(); err != nil {
		return AssuranceCase{}, err
	}
	own, err := db.Value[bool](ctx, tx, "find the case's employee", `SELECT EXISTS (SELECT 1 FROM assurance_cases
		WHERE id = $1 AND evidence ->> 'employee' = $2::TEXT)`, in.ID, call.User.Login)
	if own {
		err = fault.New(fault.Conflict, "id", in.ID, "this case is about your own work", "ask a colleague to close it")
	}
	if err != nil {
		return AssuranceCase{}, err
	}
	return update(ctx, tx, call, in.ID, true,
		`outcome = $2, note = $3, recovered = $4, closed_by = $5, closed_at = $6, owner = CASE owner WHEN '' THEN $5 ELSE owner END`,
		in.Outcome, note, int64(recovered), call.User.Login, s.Now())
}

func reopen(ctx context.Context, tx store.Tx, call *api.Call, in caseRef) (AssuranceCase, error) {
	return update(ctx, tx, call, in.ID, false, `outcome = '', recovered = 0, closed_by = '', closed_at = NULL`)
}
