CREATE INDEX IF NOT EXISTS churn_scores_risk ON churn_scores (model, risk, customer)
