package cockroach

import "time"

// FeedGrew is the probe of feed rows that any server has numbered.
func FeedGrew(every time.Duration) Probe {
	return Probe{Every: every, State: `SELECT sum(last) FROM feed_heads WHERE region > ''`}
}

// FeedWaits is the probe of feed rows without a number.
func FeedWaits(every time.Duration) Probe {
	return Probe{Every: every, Due: []string{`SELECT 1 FROM feed_pending WHERE region > ''`}}
}

// QueriesWait is the probe of queries that a region has not answered.
func QueriesWait() Probe {
	return Probe{Every: WatchTick, Due: []string{`SELECT 1 FROM region_queries WHERE region > '' AND answer IS NULL`}}
}

// AuditGrew is the probe of audit rows that are not sealed, and of links that another server has added.
func AuditGrew() Probe {
	return Probe{Every: WatchTick, Due: []string{`SELECT 1 FROM audit_log WHERE chain_seq = 0`},
		State: `SELECT last_seq::TEXT || encode(mac, 'hex') FROM audit_chain_head WHERE id = 1`}
}

// CheckpointsBehind is the probe of AdvanceCheckpoints. Its query lists the regions.
func CheckpointsBehind() Probe {
	return Probe{Due: []string{`SELECT e.region FROM epochs AS e
		LEFT JOIN checkpoint_cursors AS c ON c.region = e.region AND c.epoch = e.epoch
		WHERE e.region > '' AND e.seq > coalesce(c.seq, 0)`}}
}
