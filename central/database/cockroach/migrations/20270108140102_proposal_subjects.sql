-- What a proposal is about, such as accounts/ID or tickets/ID. requests/HASH is the same for equal requests.
CREATE TABLE IF NOT EXISTS proposal_subjects (
	subject TEXT NOT NULL,
	proposal TEXT NOT NULL,
	PRIMARY KEY (subject, proposal)
)
