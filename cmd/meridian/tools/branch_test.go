package tools

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"meridian/cmd/meridian/cli/exitcode"
	"meridian/internal/testkit/loopback"
)

func TestBranchOfflineCommands(t *testing.T) {
	dir := t.TempDir()
	const extract = "extract --name North --currency eur --zone UTC --out DIR/north.zip --system "
	const lake = "extract --name Lake --currency PLN --zone Europe/Warsaw --as-of 2026-09-17T00:00:00+02:00 --out DIR/lake.zip " +
		"--queries ../../../deploy/branch/normalised.sql --from "
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"sample --subscribers 30 --out DIR/dirty.zip --json", exitcode.Done, `"rule": "foreign-bank-account"`},
		{"sample --subscribers 30 --out DIR/dirty.zip", exitcode.Usage, "exists"},
		{"sample --subscribers 5 --out DIR/small.zip", exitcode.Usage, "--subscribers is 5"},
		{"check DIR/dirty.zip --json --xlsx DIR/findings.xlsx", exitcode.Failed, `"amount": "250.00"`},
		{"sample --system mikrotik --subscribers 5 --clean --out DIR/ppp.rsc", exitcode.Done, "0 planted"},
		{"check DIR/ppp.rsc", exitcode.Usage, "not a complete ZIP"},
		{extract + "abills --from DIR/ppp.rsc", exitcode.Usage, "--key-file"},
		{extract + "utm5 --from mysql://reader@" + loopback.Free(t) + "/utm", exitcode.Unreachable, "cannot open the source"},
		{extract + "mikrotik --from DIR/ppp.rsc", exitcode.Failed, "pass --encoding"},
		{extract + "mikrotik --from DIR/ppp.rsc --encoding windows-1251", exitcode.Done, "subscriptions.csv  5"},
		{"check DIR/north.zip", exitcode.Done, "not checked: the source keeps no money"},
		{"check DIR/north.zip --json", exitcode.Done, `"findings": []`},
		{"queries", exitcode.Done, "-- table: subscriptions"},
		{lake + "DIR/none", exitcode.Usage, "neither a database URL nor a folder"},
		{lake + "DIR --system utm5", exitcode.Usage, "keep one"},
		{lake + "../../../internal/takeover/extract/testdata/normalised", exitcode.Done, "subscriptions.csv  161"},
		{"check DIR/lake.zip", exitcode.Done, `Login "sobczak148" pays 0.00`},
	} {
		var out bytes.Buffer
		if code := run(strings.Fields("branch "+strings.ReplaceAll(c.args, "DIR", dir)), &out, &out); code != c.code ||
			!strings.Contains(out.String(), c.want) {
			t.Errorf("%s: status %d, want %d and %q in:\n%s", c.args, code, c.code, c.want, &out)
		}
	}
	if files, _ := os.ReadDir(dir); len(files) != 5 {
		t.Errorf("the commands left %v", files)
	}
}
