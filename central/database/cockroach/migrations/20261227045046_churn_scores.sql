-- A customer's risk of leaving by a model, in parts per million.
CREATE TABLE IF NOT EXISTS churn_scores (
	customer TEXT NOT NULL,
	model INT8 NOT NULL,
	risk INT8 NOT NULL,
	risk_group TEXT NOT NULL,
	reasons TEXT NOT NULL,
	PRIMARY KEY (customer, model)
)
