package churn

import (
	"context"
	"fmt"
	"math"

	"meridian/central/access"
	"meridian/central/api"
	"meridian/central/office/db"
	"meridian/central/office/jobs/long"
	"meridian/central/store"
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
	api.Get(s.API, op("", "get-churn-model", "Get the churn model's quality and risk groups", access.ReportsRead), func(ctx context.Context, _ *api.Call, _ struct{}) (ChurnModel, error) {
		return store.Read(ctx, s.DB, "churn.model", Current)
	})
	api.Post(s.API, op("/runs", "train-churn-model", "Train the model and score the customers now", access.ReportsManage), s.start)
	api.Get(s.API, op("/scores", "list-churn-scores", "List customers, the highest risk first", access.ReportsRead, access.CustomersRead, access.MoneyRead), s.list)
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

func (s *service) list(ctx context.Context, _ *api.Call, in scoreFilter) (api.List[ChurnScore], error) {
	below, id := int64(million+1), ""
	if err := db.ParseCursor(in.After, &below, &id); err != nil {
		return api.List[ChurnScore]{}, err
	}
	scores, err := store.Read(ctx, s.Reports, "churn.scores", func(ctx context.Context, tx store.Tx) ([]ChurnScore, error) {
		return db.Rows[ChurnScore](ctx, tx, "list churn scores", `SELECT s.customer, c.name, s.risk::FLOAT8 AS risk, s.risk_group AS "group", s.reasons::JSONB AS reasons
			FROM churn_scores AS s JOIN customers AS c ON c.id = s.customer
			WHERE s.model = `+currentModel+` AND (s.risk, s.customer) < ($1, $2) AND $3::TEXT IN ('', s.risk_group) AND $4::TEXT IN ('', s.customer)
				AND ($5::TEXT = '' OR EXISTS (SELECT 1 FROM accounts AS a JOIN subscriptions AS l ON l.account = a.id WHERE a.customer = c.id AND l.home = $5::TEXT))
			ORDER BY s.risk DESC, s.customer DESC LIMIT $6`, below, id, in.Group, in.Customer, in.Region, in.Limit+1)
	})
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
