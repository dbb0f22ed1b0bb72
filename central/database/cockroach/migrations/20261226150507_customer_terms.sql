-- The search index: pairs of name words, keyed hashes of personal data, and tags.
CREATE TABLE IF NOT EXISTS customer_terms (
	word TEXT NOT NULL,
	other TEXT NOT NULL,
	customer TEXT NOT NULL,
	PRIMARY KEY (word, other, customer)
)
