-- One row. A takeover is under way while the centre keeps a branch's package.
CREATE OR REPLACE VIEW published.takeovers AS SELECT EXISTS (SELECT 1 FROM branch_chunks) AS under_way
