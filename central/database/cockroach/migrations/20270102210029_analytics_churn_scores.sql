CREATE OR REPLACE VIEW analytics.churn_scores AS
SELECT customer, (risk::DECIMAL * 0.000001)::DECIMAL(24, 6) AS risk, risk_group
FROM published.churn_risks
