package tools

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"meridian/cmd/meridian/cli/exitcode"
)

func TestCatalogFilesAsSpreadsheetsSaveThem(t *testing.T) {
	t.Chdir("testdata/catalog")
	const rate = "rate --tariff voice.yaml --usage calls.csv --table world="
	for _, c := range []struct {
		line string
		code int
		want string
	}{
		{rate + "03-plus-lost.zones.csv", 0, "total anna: 0.06 EUR"},
		{rate + "03-plus-lost.zones.csv", 0, "no prefix starts with + or 0"},
		{"catalog validate voice.yaml --table world=03-plus-lost.zones.csv", 0, "no prefix starts with + or 0"},
		{rate + "04-zone-case.zones.csv", 1, `zones.csv:3:1: zone: "national" differs only in letter case from "National"`},
		{"catalog validate voice.yaml --table world=04-zone-case.zones.csv", 1, "differs only in letter case"},
		{"catalog validate 06-cp1251.sheet.yaml", 1, "recurring[0].name: is not UTF-8"},
	} {
		if code, out := catalogRun(c.line); code != c.code || !strings.Contains(out, c.want) {
			t.Errorf("%s: exit %d, want %d and %q in:\n%s", c.line, code, c.code, c.want, out)
		}
	}
}

func TestALargeCatalogFileIsRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	saveExample(t, "starter", "big.yaml")
	saveExample(t, "starter --usage", "usage.csv")
	if err := os.Truncate("big.yaml", 50<<20); err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]string{
		"catalog validate big.yaml":                 "limit of 8 MiB",
		"rate --tariff big.yaml --usage usage.csv":  "limit of 8 MiB",
		"catalog validate --table w=big.yaml x.yml": "limit of 24 MiB",
	} {
		if code, out := catalogRun(line); code == 0 || !strings.Contains(out, want) {
			t.Errorf("%s: exit %d, want %q in:\n%s", line, code, want, out)
		}
	}
}

// The file is a pipe that stays open, so the command cannot finish by itself.
func TestCatalogCommandsEndOnInterrupt(t *testing.T) {
	for _, line := range []string{"validate PIPE", "diff PIPE PIPE", "simulate --tariff PIPE --usage testdata/catalog/calls.csv"} {
		pipe := filepath.Join(t.TempDir(), "pipe.yaml")
		if err := syscall.Mkfifo(pipe, 0o600); err != nil {
			t.Fatal(err)
		}
		ctx, interrupt := context.WithCancel(t.Context())
		root := newRoot()
		root.SetArgs(strings.Fields("catalog " + strings.ReplaceAll(line, "PIPE", pipe)))
		root.SetOut(io.Discard)
		done := make(chan error, 1)
		go func() { done <- root.ExecuteContext(ctx) }()
		writer, err := os.OpenFile(pipe, os.O_WRONLY, 0) // returns once the command has opened the pipe
		if err != nil {
			t.Fatal(err)
		}
		interrupt()
		if err := <-done; exitcode.Of(err) != exitcode.Failed || err.Error() != "interrupted" {
			t.Errorf("%s: got %v", line, err)
		}
		if err := writer.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestPrefixTablesNameTheirEncoding(t *testing.T) {
	file := filepath.Join(t.TempDir(), "zones.csv")
	if err := os.WriteFile(file, []byte("prefix,zone,note\n+49,national,K\xf6ln\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Chdir("testdata/catalog")
	rate := "rate --tariff voice.yaml --usage calls.csv --table world=" + file
	if code, out := catalogRun(rate); code == 0 || !strings.Contains(out, "--table-encoding") {
		t.Errorf("without a name: exit %d: %s", code, out)
	}
	if code, out := catalogRun(rate + " --table-encoding windows-1252"); code != 0 || !strings.Contains(out, "0.06 EUR") {
		t.Errorf("with a name: exit %d: %s", code, out)
	}
}
