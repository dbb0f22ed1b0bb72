-- The branches for other features, each with the time of its oldest imported payment or charge.
CREATE OR REPLACE VIEW branch_list AS
SELECT b.id AS branch, b.name, b.region, (SELECT min(h.at) FROM branch_history AS h WHERE h.branch = b.id) AS history_from FROM branches AS b
