package demo

import (
	"bytes"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"meridian/internal/pure/verify"
)

// play prints a stage of ten seconds, with a detail and a live line.
func play(d *demo) {
	d.brief.weights = map[string]float64{stageStart: 10, stageHistory: 30}
	d.brief.begin(stageStart)
	d.brief.done("all is up")
	d.brief.begin(stageHistory)
	d.brief.advance(1.0/3, "2026-05-01")
	d.out.line("acc000001 has 0.000123")
	stop := d.out.watch(func() string { return "live" })
	time.Sleep(10*time.Second + time.Millisecond)
	stop()
	d.brief.done("a year")
}

func TestWhatEachModePrintsInAPipe(t *testing.T) {
	for name, c := range map[string]struct {
		cfg  Config
		want string
	}{
		"the default": {Config{}, "start all is up 0 s history a year 10 s"},
		"--verbose":   {Config{Verbose: true}, "acc000001 has 0.000123"},
		"--once":      {Config{Once: true}, "acc000001 has 0.000123 live live live live live"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var out bytes.Buffer
			c.cfg.Out = &out
			play(newDemo(c.cfg))
			if got := strings.Join(strings.Fields(out.String()), " "); got != c.want || strings.Contains(out.String(), "\r") {
				t.Errorf("%s: %q, want %q", name, &out, c.want)
			}
		})
	}
}

func TestTheBarIsReplacedOnATerminal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		d := newDemo(Config{Out: &out})
		d.out.terminal = true
		play(d)
		const half = "  [###############               ]  50%  history 2026-05-01, 5 s\r"
		if !strings.Contains(out.String(), half) || strings.Count(out.String(), "\n") != 2 || d.out.shown != 0 {
			t.Errorf("%q", &out)
		}
	})
}

// The demo keeps running after a failed check, so the overview must say so at once.
func TestTheOverviewNamesAFailedCheck(t *testing.T) {
	var out bytes.Buffer
	d := newDemo(Config{Out: &out})
	d.report.Verify = []verify.Finding{{ID: "V5", Detail: "entry 7 of north"}}
	d.tellVerdict(d.verdict())
	if want := "Verdict: FAILED. check V5 failed: entry 7 of north\n"; out.String() != want {
		t.Errorf("%q, want %q", &out, want)
	}
}
