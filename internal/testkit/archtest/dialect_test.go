package archtest

import (
	"strings"
	"testing"
)

func TestForeignSQLIsToldFromOurs(t *testing.T) {
	for text, want := range map[string]string{
		"CREATE INDEX IF NOT EXISTS i ON t (a, b) WHERE a IN (1, 2)":                "",
		"CREATE INDEX IF NOT EXISTS i ON t (a, (substring(b, 2, 4)))":               "an index on an expression",
		"CREATE UNIQUE INDEX i ON t (lower(a))":                                     "an index on an expression",
		"ALTER TABLE t ADD COLUMN a TEXT NOT NULL DEFAULT ''":                       "",
		"ALTER TABLE t ADD COLUMN a TEXT REFERENCES u (id)":                         "a new column with a constraint",
		"UPDATE t SET a = $1 WHERE a = $1 - 1":                                      "a placeholder beside a constant",
		"UPDATE t SET a = a + $12 WHERE b = $2":                                     "a placeholder beside a constant",
		"UPDATE t SET a = a + $12::INT8 WHERE b = $2":                               "",
		"SELECT a FROM t WHERE $1 = '' OR a = $1":                                   "a placeholder beside a constant",
		"SELECT a FROM t WHERE $1::TEXT = '' OR a = $1::TEXT":                       "",
		"SELECT a FROM t WHERE $1::TEXT = '' OR a = $1":                             "$1 is cast in one place and not in another",
		"SELECT a FROM t WHERE a = ANY($1)":                                         "an array without its type",
		"SELECT a FROM t WHERE a = ANY($1::TEXT[])":                                 "",
		"SELECT a / 10 FROM t":                                                      "a division",
		"SELECT 'entry/' || a FROM t -- and/or":                                     "",
		"CREATE TABLE t (a INTEGER)":                                                "INT2, INT4 and INT8",
		"SELECT pg_advisory_xact_lock(1) FROM t":                                    "CockroachDB does not have this",
		"WITH a AS (DELETE FROM t WHERE a = 1) INSERT INTO t (a) VALUES (2)":        "table t is written twice",
		"DELETE FROM t WHERE a = 1; INSERT INTO t (a) VALUES (2)":                   "",
		"INSERT INTO t (a) VALUES (1) ON CONFLICT (a) DO UPDATE SET a = excluded.a": "",
		"a change of 1/2": "",
	} {
		got := strings.Join(foreignSQL(text), "\n")
		if !strings.HasPrefix(got, want) || want == "" && got != "" || strings.Contains(got, "\n") {
			t.Errorf("%s\n got %q, want %q", text, got, want)
		}
	}
}

func TestSlowSQLIsToldFromOurs(t *testing.T) {
	const perRow, counted = "a LIMIT in a LATERAL join", "a number from max() + 1"
	for text, want := range map[string]string{
		"SELECT j.a FROM k, LATERAL (SELECT a FROM t WHERE b = wanted ORDER BY a LIMIT $2) AS j":                perRow,
		"SELECT j.a FROM k JOIN LATERAL (\n SELECT a FROM t WHERE b = k.b FETCH FIRST 1 ROW ONLY) AS j ON TRUE": perRow,
		"SELECT (SELECT t.a FROM t WHERE t.b = k.b AND t.c IN (1, 2) LIMIT 1) FROM k":                           perRow,
		"SELECT ARRAY(SELECT a FROM t WHERE b = (SELECT b FROM u WHERE id = k.id) LIMIT 5) FROM k":              perRow,
		"SELECT j.a FROM k, LATERAL (SELECT max(a) FROM (SELECT a FROM t WHERE b = k.b LIMIT 9) AS some) AS j":  perRow,
		"SELECT ARRAY(SELECT s.id FROM subscriptions AS s WHERE s.account = a.id LIMIT 100) FROM a":             perRow,
		"SELECT (SELECT s.home FROM subscriptions AS s WHERE s.account = a.id ORDER BY s.login LIMIT 1) FROM a": "",
		"SELECT j.a FROM k, LATERAL (SELECT a FROM t WHERE b = k.b OFFSET 0) AS j LIMIT 5":                      "",
		"SELECT (SELECT max(a) FROM t WHERE t.b = k.b AND c IN (SELECT u.c FROM u LIMIT 3)) FROM k":             "",
		"DELETE FROM t WHERE id IN (SELECT d.id FROM analytics.t d JOIN u AS l ON l.id = d.id LIMIT $1) -- k.b": "",
		"(SELECT a FROM t WHERE b = $1 AND c = 'k.b' LIMIT 1) UNION ALL (SELECT a FROM t WHERE b = $2 LIMIT 1)": "",
		"SELECT coalesce(max(number), 0) + 1 FROM t":                                                            counted,
		"INSERT INTO t (n) SELECT max(t.n)::INT8+1 FROM t":                                                      counted,
		"SELECT max(number) + 1000 FROM t":                                                                      "",
	} {
		got := strings.Join(slowSQL(text), "\n")
		if !strings.HasPrefix(got, want) || want == "" && got != "" || strings.Contains(got, "\n") {
			t.Errorf("%s\n got %q, want %q", text, got, want)
		}
	}
}

func TestSequentialKeys(t *testing.T) {
	for columns, want := range map[string]bool{
		"at_us, id": true, "created_at DESC": true, "kind, run_at": true, "region, epoch, seq": true, "number": true,
		"account, at_us": false, "state, id, created_at": false, "format": false, "region, kind": false,
	} {
		if got := sequential(columns); got != want {
			t.Errorf("sequential(%q) = %t", columns, got)
		}
	}
}
