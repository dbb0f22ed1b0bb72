package compat_test

import (
	"strings"
	"testing"

	"meridian/internal/testkit/compat"
)

func TestMetricChanges(t *testing.T) {
	const page = "| `meridian_up` | gauge | | Whether it runs. |\n" +
		"| `meridian_logins` | counter | nas, result | Logins. |\n"
	for _, c := range []change{
		{"removed metric", "meridian_up", "meridian_alive", "meridian_up was removed"},
		{"type", "counter", "gauge", `meridian_logins type changed from "counter" to "gauge"`},
		{"removed label", "nas, ", "", "meridian_logins label nas was removed"},
		{"new metric", "runs. |\n", "runs. |\n| `meridian_new` | gauge | | New. |\n", ""},
		{"help text", "Logins.", "Access-Requests.", ""},
	} {
		c.expect(t, compat.Metrics(), compat.MetricNames(page), compat.MetricNames(c.apply(t, page)))
	}
}

func TestAlarmChanges(t *testing.T) {
	const example = "runbooks/disk_low.md runbooks/no_leader.md;  - alert: NodeDown"
	names := func(text string) compat.Facts {
		runbooks, rules, _ := strings.Cut(text, ";")
		return compat.AlarmNames(strings.Fields(runbooks), rules)
	}
	for _, c := range []change{
		{"renamed alarm", "disk_low", "disk_full", "alarm disk_low was removed"},
		{"renamed alert", "NodeDown", "NodeLost", "Prometheus alert NodeDown was removed"},
		{"new alarm", ";", " runbooks/new.md;", ""},
	} {
		c.expect(t, compat.Alarms(), names(example), names(c.apply(t, example)))
	}
}
