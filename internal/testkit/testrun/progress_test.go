package main

import (
	"bytes"
	"testing"
	"testing/synctest"
	"time"
)

func TestProgressCountsTestsAndNoSubtests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, out := read(t, script)
		out.Reset()
		stop := r.showProgress([]testID{{"m/a", "TestQuick"}, {"m/b", "TestBad"}, {"m/b", "TestBad/good"}, {"m/z", "TestZ"}})
		time.Sleep(progressEvery + time.Second)
		stop()
		if want := "testrun: 2 of 3 tests done after 30s\n"; out.String() != want {
			t.Errorf("got %q, want %q", out, want)
		}
	})
}

func TestPackageThatRunsTwiceIsListedOnce(t *testing.T) {
	lines := map[string]string{"pass": "ok  \tm/a\t2.000s\n", "fail": "FAIL\tm/a\t2.000s\n"}
	for results, want := range map[[2]string]string{
		{"pass", "pass"}: "ok  \tm/a\t4.000s\n",
		{"pass", "fail"}: lines["fail"],
		{"fail", "pass"}: lines["fail"],
	} {
		var out bytes.Buffer
		r := newReport(&out)
		r.expect([][]string{{"-race", "m/a"}, {"m/a"}})
		for _, result := range results {
			r.add(event{Action: "output", Package: "m/a", Output: lines[result]})
			r.add(event{Action: result, Package: "m/a", Elapsed: 2})
		}
		if out.String() != want {
			t.Errorf("%v: got %q, want %q", results, &out, want)
		}
	}
}
