-- Who has added or changed a promotion in a version of an offering, which is valid from since.
CREATE TABLE IF NOT EXISTS promotion_authors (
	offering TEXT NOT NULL,
	promotion TEXT NOT NULL,
	version INT8 NOT NULL,
	since TIMESTAMPTZ NOT NULL,
	author TEXT NOT NULL,
	approver TEXT NOT NULL,
	PRIMARY KEY (offering, promotion, version)
)
