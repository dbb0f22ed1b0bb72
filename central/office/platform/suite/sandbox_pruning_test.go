package suite_test

import (
	"testing"
	"time"

	"meridian/central/office/testkit"
)

// A sandbox prunes once for each advance, so that run must take every batch.
func TestASandboxPrunesAllOldMessages(t *testing.T) {
	t.Parallel()
	start := time.Date(2027, time.March, 1, 12, 0, 0, 0, time.UTC)
	w := testkit.Start(t, testkit.SandboxAt(t, start))
	for _, m := range []struct{ age, count int }{{399, 4500}, {390, 1}} {
		w.Exec(`INSERT INTO notifications (key, customer, channel, topic, about, priority, subject, body, unsubscribe,
			invoice, created_at, due_at, expires_at, state)
			SELECT n::TEXT, $3::INT8::TEXT, 'email', '', '', 0, '', '', '', '', $1::TIMESTAMPTZ, $1::TIMESTAMPTZ,
			$1::TIMESTAMPTZ, 'sent' FROM generate_series(1, $2::INT8) AS n`, start.AddDate(0, 0, -m.age), m.count, m.age)
	}
	w.AdvanceUntil("2027-03-04")
	w.Equal("messages", w.Texts(`SELECT customer || ': ' || count(*)::TEXT FROM notifications GROUP BY customer`), "[390: 1]")
}
