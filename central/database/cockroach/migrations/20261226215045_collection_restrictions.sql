-- What collections have done to a service and not yet undone. account is the one that pays, and pause the id of the suspension.
CREATE TABLE IF NOT EXISTS collection_restrictions (
	account TEXT NOT NULL,
	subscription TEXT NOT NULL,
	speed_kbps INT8 NOT NULL,
	pause TEXT NOT NULL,
	terminating BOOL NOT NULL,
	PRIMARY KEY (account, subscription)
)
