-- Each customer's risk group by the latest finished model.
CREATE OR REPLACE VIEW published.churn_risks AS
SELECT customer, risk_group FROM churn_scores
WHERE model = (SELECT max(number) FROM churn_models WHERE report IS NOT NULL)
