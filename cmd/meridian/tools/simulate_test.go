package tools

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A November as it is exported: two people use 10 and 2 GB at 1.00, in its first and its last hour by UTC, and
// pay 10.00 for the month.
func TestSimulateComparesTheSameTime(t *testing.T) {
	const (
		usage   = "subscription,start,quantity\na,2026-11-01T00:30:00Z,10GB\nb,2026-11-30T23:30:00Z,2GB\n"
		monthly = "price: 10, every: month"
	)
	offering := func(zone, fee, more string) string {
		return "- {id: o, name: O, currency: EUR, service: main, profile: {session_limit: 1, interim: 60s}, overrun: owed, reservation: {quota: 1MB, ttl: 180s}, " +
			"usage: [{name: data, unit: bytes, rates: [{price: 1 per GB}]}], zone: " + zone + ", recurring: [{name: fee, " + fee + "}]" + more + "}\n"
	}
	file := func(name, text string) string {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	for _, c := range []struct{ name, zone, kept, fee, more, want, says string }{
		{"east of Greenwich", "Europe/Berlin", "", "price: 12, every: month", "", "36.00", "the fees of 2026-11,"},
		{"west of it", "America/Lima", "", "price: 12, every: month", "", "36.00", "the fees of 2026-11,"},
		{"30 of 365 days", "UTC", "", "price: 73, every: year", "", "24.00", ""},
		{"in arrears", "UTC", "", "price: 73, every: year, due: arrears", "", "24.00", ""},
		{"four weeks and two days", "UTC", "", "price: 7, every: week", "", "72.00", ""},
		{"a version to come", "UTC", offering("UTC", monthly, ""), "price: 12, every: month", `, valid_from: "2027-02-01T00:00:00Z"`, "36.00", "o: the version from 2027-02-01"},
		{"a promotion to come", "UTC", "", monthly, `, promotions: [{id: p, name: P, kind: discount, percent: 50%, from: "2027-02-01T00:00:00Z"}]`, "16.00", "o: promotion p"},
	} {
		var out bytes.Buffer
		run([]string{"catalog", "simulate", "--fees", "--usage", file("usage.csv", usage), "--against", file("now.yaml", offering(c.zone, monthly, "")),
			"--tariff", file("draft.yaml", c.kept+offering(c.zone, c.fee, c.more))}, &out, &out)
		if got := out.String(); !strings.Contains(got, ": "+c.want+" EUR by the draft, 32.00 before") || !strings.Contains(got, c.says) {
			t.Errorf("%s: want %s and %q in:\n%s", c.name, c.want, c.says, got)
		}
	}
}
