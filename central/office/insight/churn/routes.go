package churn

import (
	"context"
	"fmt"
	"math"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs/long"
	"meridian/central/office/kit/readtx"
)

const route = "/v1/churn"

// ChurnRun asks for a training.
type ChurnRun struct {
	Invented *bool `doc:"Labels this and later models as trained on invented data, or ends that." json:"invented_data,omitempty"`
}

type scoreFilter struct {
	api.Page
	Group    string `enum:"high,medium,low" json:"-" query:"group"`
	Region   string `json:"-" query:"region"`
	Customer string `json:"-" query:"customer"`
}

func (s *service) routes() {
	op := func(path, id, summary string, needs ...access.Permission) api.Op {
		return api.Op{Path: route + path, ID: id, Summary: summary, Tag: "Churn risk", Permission: needs[0], And: needs[1:], Scope: api.National}
	}
	readtx.Get(s.Env, op("", "get-churn-model", "Get the churn model's quality and risk groups", access.ReportsRead),
		readtx.Plain(Current))
	api.Post(s.API, op("/runs", "train-churn-model", "Train the model and score the customers now", access.ReportsManage), s.start)
	readtx.Report(s.Env, op("/scores", "list-churn-scores", "List customers, the highest risk first",
		access.ReportsRead, access.CustomersRead, access.MoneyRead),
		listScores)
}

// Current describes the model in use.
func Current(ctx context.Context, tx store.Tx) (ChurnModel, error) {
	m := ChurnModel{State: Untrained, Problem: "The model has not been trained yet. It is trained every week."}
	rows, err := db.Rows[struct {
		Report   ChurnModel
		Invented bool
	}](ctx, tx, "read the churn model", `SELECT report, invented FROM churn_models WHERE number = `+currentModel)
	if err != nil {
		return m, err
	}
	if len(rows) > 0 {
		m = rows[0].Report
		m.Invented = m.Invented || rows[0].Invented
	}
	job, err := long.Pending(ctx, tx, trainJob)
	m.Running = job != ""
	return m, err
}

func (s *service) start(ctx context.Context, tx store.Tx, _ *api.Call, in ChurnRun) (long.StartedJob, error) {
	if in.Invented != nil { // the job's model inherits the label from this row
		if _, err := newModel(ctx, tx, in.Invented); err != nil {
			return long.StartedJob{}, err
		}
	}
	return long.Start(ctx, tx, s.Jobs, trainJob)
}

func listScores(ctx context.Context, tx store.Tx, _ *api.Call, in scoreFilter) (api.List[ChurnScore], error) {
	where := db.Where{Args: []any{in.Limit + 1}}
	where.Filter(`s.risk_group = ?`, in.Group)
	where.Filter(`s.customer = ?`, in.Customer)
	where.Filter(`EXISTS (SELECT 1 FROM published.accounts AS a JOIN published.subscriptions AS l ON l.account = a.id
		WHERE a.customer = c.id AND l.home = ?)`, in.Region)
	if err := where.After(in.After, `(s.risk, s.customer) < (?, ?)`, new(int64), new(string)); err != nil {
		return api.List[ChurnScore]{}, err
	}
	scores, err := db.Rows[ChurnScore](ctx, tx, "list churn scores", `SELECT s.customer, c.name, s.risk::FLOAT8 AS risk,
			s.risk_group AS "group", s.reasons::JSONB AS reasons FROM churn_scores AS s JOIN published.customers AS c ON c.id = s.customer
		WHERE s.model = `+currentModel+` AND `+where.SQL()+` ORDER BY s.risk DESC, s.customer DESC LIMIT $1`, where.Args...)
	for i := range scores {
		scores[i].Risk /= million
		for j, r := range scores[i].Reasons {
			scores[i].Reasons[j].Text = fmt.Sprintf("%s: %d (typically %d)", r.title(), r.Value, r.Typical)
		}
	}
	return api.ListOf(scores, in.Limit, func(x ChurnScore) string { return db.Cursor(int64(math.Round(x.Risk*million)), x.Customer) }), err
}

func (r ChurnReason) title() string {
	for _, in := range inputs() {
		if in.name == r.Input {
			return in.title
		}
	}
	return r.Input
}

// AtHighRisk returns those of the customers whom the newest model puts into the group High, and whether there are scores.
func AtHighRisk(ctx context.Context, tx store.Tx, ids []string) (found []string, scored bool, err error) {
	const newest = ` FROM churn_scores WHERE model = (SELECT max(number) FROM churn_models WHERE report IS NOT NULL)`
	if scored, err = db.Value[bool](ctx, tx, "find a score", `SELECT EXISTS (SELECT 1`+newest+`)`); scored {
		found, err = db.Values[string](ctx, tx, "find customers at risk",
			`SELECT customer`+newest+` AND customer = ANY($1::TEXT[]) AND risk_group = $2`, ids, High)
	}
	return found, scored, err
}
