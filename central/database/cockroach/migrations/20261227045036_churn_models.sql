-- Each training of the churn model. report is NULL until all its scores are written. invented marks demo data.
CREATE TABLE IF NOT EXISTS churn_models (
	number INT8 PRIMARY KEY,
	invented BOOL NOT NULL,
	report JSONB
)
