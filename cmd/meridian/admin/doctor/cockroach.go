package doctor

import (
	"regexp"
	"slices"
	"strconv"
)

// These statements follow CockroachDB's documentation, and have not been run on it.
const (
	readLicence  = `SHOW CLUSTER SETTING enterprise.license`
	readReplicas = `SELECT coalesce(min(array_length(replicas, 1)), 0)::TEXT FROM [SHOW RANGES FROM CURRENT_CATALOG]`
)

var cockroachSeries = regexp.MustCompile(`\bv\d+\.\d+`)

func examineCockroach(version string, ask func(sql string) (string, error)) []Finding {
	series := cockroachSeries.FindString(version)
	licence := func(key string) Finding { // the key itself is never printed
		found := "A key is set. Its type and its end are not checked."
		if key == "" {
			found = "No key is set."
		}
		return check("licence", key != "", Problem, found,
			"Set enterprise.license. From its eighth day, a cluster without a key allows only five open transactions.")
	}
	replication := func(fewest string) Finding {
		n, _ := strconv.Atoi(fewest) // anything else counts as none
		return check("replication", n >= 3, Problem, "The fewest replicas of a range: "+fewest,
			"Run at least three nodes, and keep num_replicas at 3 or more. Otherwise one failure can lose payments.")
	}
	read := func(name, sql string, judge func(string) Finding) Finding {
		got, err := ask(sql)
		if err != nil {
			return check(name, false, Advice, "It cannot be read: "+err.Error(), "Repeat this command as an admin of the cluster.")
		}
		return judge(got)
	}
	return []Finding{
		check("version", slices.Contains([]string{"v25.4", "v26.2"}, series), Advice, "CockroachDB "+series,
			"Use v25.4 or v26.2, for which Meridian's SQL is written."),
		read("licence", readLicence, licence),
		read("replication", readReplicas, replication),
	}
}
