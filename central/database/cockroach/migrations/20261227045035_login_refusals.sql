-- What each line of a region's login log gained on a day. subscription is empty for an unknown login.
CREATE TABLE IF NOT EXISTS login_refusals (
	region TEXT NOT NULL,
	first_at TIMESTAMPTZ NOT NULL,
	node TEXT NOT NULL,
	nas TEXT NOT NULL,
	subscription TEXT NOT NULL,
	reason TEXT NOT NULL,
	day DATE NOT NULL,
	refusals INT8 NOT NULL,
	PRIMARY KEY (region, first_at, node, nas, subscription, reason, day)
)
