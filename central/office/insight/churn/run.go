package churn

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/jobs/long"
	"meridian/central/office/platform/projection"
)

const (
	trainJob     = "churn.train"
	maxSample    = 50_000 // customers to train on; all are scored
	batchSize    = 500
	million      = 1e6
	currentModel = `(SELECT max(number) FROM churn_models WHERE report IS NOT NULL)`
)

// run writes its scores under a new model number, and publishes them by storing the report. An attempt that dies
// therefore shows nothing, and the next one deletes its scores with the old model's.
func (s *service) run(ctx context.Context, r *jobs.Run) error {
	return long.Do(ctx, r, func(ctx context.Context) error {
		now := s.Now().UTC()
		t, err := s.train(ctx, dayOf(now))
		if err != nil {
			return err
		}
		t.TrainedAt = now
		number, err := store.Run(ctx, s.DB, "churn.begin", func(ctx context.Context, tx store.Tx) (int64, error) { return newModel(ctx, tx, nil) })
		for after, more := "", t.State == Ready; err == nil && more; more = after != "" {
			after, err = s.scoreBatch(ctx, &t, number, after)
		}
		if err != nil {
			return err
		}
		_, err = s.exec(ctx, `UPDATE churn_models SET report = $2 WHERE number = $1`, number, t.ChurnModel)
		for deleted := int64(1); err == nil && deleted > 0; {
			deleted, err = s.exec(ctx, `DELETE FROM churn_scores WHERE (customer, model) IN (SELECT customer, model
				FROM churn_scores WHERE model < $1 LIMIT 5000)`, number)
		}
		return err
	})
}

func (s *service) exec(ctx context.Context, sql string, args ...any) (int64, error) {
	return store.Run(ctx, s.DB, "churn.store", func(ctx context.Context, tx store.Tx) (int64, error) {
		return db.Exec(ctx, tx, "store churn scores", sql, args...)
	})
}

// newModel adds a model without a report. If invented is nil, it is labelled as the one before.
func newModel(ctx context.Context, tx store.Tx, invented *bool) (int64, error) {
	number, err := corerows.NextNumber(ctx, tx, "churn_models")
	if err == nil {
		_, err = db.Exec(ctx, tx, "add a churn model", `INSERT INTO churn_models (number, invented)
			VALUES ($1, coalesce($2::BOOL, (SELECT invented FROM churn_models ORDER BY number DESC LIMIT 1), false))`, number, invented)
	}
	return number, err
}

func (s *service) ids(ctx context.Context, sql string, args ...any) ([]string, error) {
	return store.Read(ctx, s.Reports, "churn.customers", func(ctx context.Context, tx store.Tx) ([]string, error) {
		return db.Values[string](ctx, tx, "list customers", sql, args...)
	})
}

func (s *service) histories(ctx context.Context, customers []string, from day) ([]*history, error) {
	return store.Read(ctx, s.Reports, "churn.history", func(ctx context.Context, tx store.Tx) ([]*history, error) {
		return readHistories(ctx, tx, customers, from)
	})
}

// checkProjections refuses during a rebuild, when every customer would seem idle.
func checkProjections(ctx context.Context, tx store.Tx) error {
	rebuilding, err := projection.Rebuilding(ctx, tx)
	if rebuilding {
		return errors.New("usage data is being rebuilt: retry when that is done")
	}
	return err
}

func (s *service) train(ctx context.Context, today day) (trained, error) {
	customers, err := s.ids(ctx, `SELECT id FROM published.customers ORDER BY md5(id) LIMIT $1`, maxSample)
	if err != nil {
		return trained{}, err
	}
	training, heldOut := newSample(), newSample()
	for batch := range slices.Chunk(customers, batchSize) {
		histories, err := s.histories(ctx, batch, today.plusMonths(-oldestTraining))
		if err != nil {
			return trained{}, err
		}
		for _, h := range histories {
			training.follow(h, today, newestTraining, oldestTraining)
			heldOut.follow(h, today, horizon, oldestHeldOut)
		}
	}
	samples, err := s.ids(ctx, `SELECT p.branch FROM branch_packages AS p
		WHERE p.system = 'sample' AND EXISTS (SELECT 1 FROM branch_accounts AS a WHERE a.branch = p.branch AND NOT a.rolled_back)`)
	if err != nil {
		return trained{}, err
	}
	t, err := fit(ctx, training, heldOut)
	t.Invented = len(samples) > 0
	return t, err
}

// scoreBatch scores the next customers, and returns the last of them or "".
func (s *service) scoreBatch(ctx context.Context, t *trained, number int64, after string) (string, error) {
	customers, err := s.ids(ctx, `SELECT id FROM published.customers WHERE id > $1 ORDER BY id LIMIT $2`, after, batchSize)
	if err != nil || len(customers) == 0 {
		return "", err
	}
	histories, err := s.histories(ctx, customers, dayOf(t.TrainedAt))
	if err != nil {
		return "", err
	}
	scores := t.score(histories, dayOf(t.TrainedAt))
	reasons := make([]string, len(scores))
	for i, score := range scores {
		text, err := json.Marshal(score.Reasons)
		if err != nil {
			return "", err
		}
		reasons[i] = string(text)
	}
	_, err = s.exec(ctx, `INSERT INTO churn_scores (model, customer, risk, risk_group, reasons) SELECT $1::INT8, customer, risk, risk_group, reasons
		FROM unnest($2::TEXT[], $3::INT8[], $4::TEXT[], $5::TEXT[]) AS t (customer, risk, risk_group, reasons)
		ON CONFLICT (customer, model) DO NOTHING`, number,
		db.Column(scores, func(x ChurnScore) string { return x.Customer }), db.Column(scores, func(x ChurnScore) int64 { return int64(x.Risk * million) }),
		db.Column(scores, func(x ChurnScore) string { return x.Group }), reasons)
	return customers[len(customers)-1], err
}
