-- Those of before are in the books only. They are few: an ended epoch's.
INSERT INTO lapses (account, at_us, source, unit, amount)
	SELECT substr(p.account, 19), j.at_us, j.source, p.unit, p.amount
	FROM journals AS j JOIN postings AS p ON p.source = j.source
	WHERE j.source >= 'lapsed/' AND j.source < 'lapsed0' AND p.account LIKE 'liability/prepaid:%'
	ON CONFLICT (account, at_us, source) DO NOTHING
