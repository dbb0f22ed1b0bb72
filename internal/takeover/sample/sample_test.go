//meridian:norace

package sample_test

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"meridian/internal/takeover/check"
	"meridian/internal/takeover/pack"
	"meridian/internal/takeover/sample"
)

func checked(t *testing.T, o sample.Options) ([]sample.Defect, []check.Finding) {
	t.Helper()
	var out bytes.Buffer
	defects, err := sample.Write(&out, "package", o)
	if err != nil {
		t.Fatal(err)
	}
	p, err := pack.Read(bytes.NewReader(out.Bytes()), int64(out.Len()))
	if err != nil {
		t.Fatal(err)
	}
	report, err := check.Run(t.Context(), p)
	if err != nil {
		t.Fatal(err)
	}
	return defects, report.Findings
}

func TestFindingsAreThePlantedDefectsOnAnyDate(t *testing.T) {
	for _, at := range []string{"2026-12-31 22:59:59", "2026-12-31 23:00:00", "2027-02-28 23:00:00", "2027-03-28 01:30:00", "2028-02-14 12:00:00"} {
		for _, months := range []int{1, 2, 12} {
			o := sample.Options{Subscribers: 60, Months: months, Zone: "Europe/Berlin", Seed: uint64(months)}
			o.At, _ = time.Parse(time.DateTime, at)
			defects, findings := checked(t, o)
			if len(defects) != len(check.Rules())-5 || len(findings) != len(defects) {
				t.Fatalf("%s, %d months: planted %v, found %+v", at, months, defects, findings)
			}
			for _, d := range defects {
				if !slices.ContainsFunc(findings, func(f check.Finding) bool {
					return f.Rule == d.Rule && f.Amount > 0 && len(f.Rows) > 0 && (d.Account == "" || slices.Contains(f.Accounts, d.Account))
				}) {
					t.Errorf("%s, %d months: %v was not found", at, months, d)
				}
			}
			o.Clean = true
			if defects, findings := checked(t, o); len(defects)+len(findings) > 0 {
				t.Errorf("%s, %d months: a clean branch has %v and %+v", at, months, defects, findings)
			}
		}
	}
}

func TestKeysOutliveAnExtract(t *testing.T) {
	_, early := checked(t, sample.Options{Subscribers: 30, At: time.Date(2027, 5, 2, 0, 0, 0, 0, time.UTC)})
	_, late := checked(t, sample.Options{Subscribers: 40, At: time.Date(2027, 5, 30, 0, 0, 0, 0, time.UTC)})
	if !slices.EqualFunc(early, late, func(a, b check.Finding) bool { return a.Key == b.Key }) {
		t.Errorf("first %+v, then %+v", early, late)
	}
}

func TestBadOptionsAreRefused(t *testing.T) {
	for want, o := range map[string]sample.Options{
		"subscribers": {Subscribers: 29}, "months": {Subscribers: 30, Months: 13}, "zone": {Zone: "Atlantis"}, "currency": {Subscribers: 30, Currency: "euro"},
	} {
		if _, err := sample.Write(io.Discard, "package", o); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
