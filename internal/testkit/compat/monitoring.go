package compat

import (
	"path/filepath"
	"regexp"
	"strings"
)

var (
	metricRow = regexp.MustCompile("(?m)^\\| `(meridian_\\w+)` \\| (\\w+) \\|([^|]*)\\|")
	alertRule = regexp.MustCompile(`(?m)^\s*- alert: (\w+)`)
)

// MetricNames describes the metrics in the tables of docs/reference/metrics.md, which other tests keep current.
func MetricNames(page string) Facts {
	facts := Facts{}
	for _, row := range metricRow.FindAllStringSubmatch(page, -1) {
		section := facts.Section(row[1])
		section["type"] = row[2]
		for label := range strings.FieldsSeq(strings.ReplaceAll(row[3], ",", " ")) {
			section["label "+label] = ""
		}
	}
	return facts
}

// AlarmNames describes the alarms by the paths of their runbooks, and the Prometheus alerts in the text of rule files.
// A runbook has its alarm's name, and a test in ops/alerts refuses a runbook that no alarm or alert uses.
func AlarmNames(runbooks []string, rules string) Facts {
	facts := Facts{}
	for _, path := range runbooks {
		facts.Section("alarm")[strings.TrimSuffix(filepath.Base(path), ".md")] = ""
	}
	for _, rule := range alertRule.FindAllStringSubmatch(rules, -1) {
		facts.Section("Prometheus alert")[rule[1]] = ""
	}
	return facts
}

// CompareNames requires every section and member of the release, with the same description.
func CompareNames(release, tree Facts) []Break {
	var found breaks
	for _, section := range sorted(release) {
		if tree[section] == nil {
			found.removed(section)
		} else {
			found.keepsMembers(section, release[section], tree[section])
		}
	}
	return found
}

func (b *breaks) keepsMembers(section string, was, is map[string]string) {
	for _, name := range sorted(was) {
		if description, ok := is[name]; !ok {
			b.removed(section + " " + name)
		} else if description != was[name] {
			b.changed(section+" "+name, was[name], description)
		}
	}
}
