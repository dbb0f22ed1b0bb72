package suite_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"testing"
	"time"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/takeover/branches/nextstep"
	"meridian/central/office/testkit"
	"meridian/internal/testkit/oldisp"
)

const replayedAccounts = 40

// uploadOld uploads a branch with thirteen months of history, which ends on 23 October 2026.
func (f *branch) uploadOld(way oldisp.Way, with oldisp.Extract) {
	first := time.Date(2025, time.September, 1, 0, 0, 0, 0, time.UTC)
	old := oldisp.After(f.id, way, replayedAccounts, 1, first, 365+30+22)
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	for name, rows := range old.Tables(with) {
		table, err := archive.Create(name + ".csv")
		testkit.Must(f.T, err)
		_, err = table.Write([]byte(rows))
		testkit.Must(f.T, err)
	}
	testkit.Must(f.T, archive.Close())
	f.upload(packed.Bytes())
}

func (f *branch) plans() map[string]branches.Plan {
	plans := map[string]branches.Plan{}
	for _, p := range list[branches.Plan](f, f.path+"/plans") {
		plans[p.ID] = p
	}
	return plans
}

func causesOf(r branches.Run) map[string]int64 {
	causes := map[string]int64{}
	for _, c := range r.Result.Replay.Causes {
		causes[c.Cause] = c.Accounts
	}
	return causes
}

var oldWays = map[oldisp.Way]string{
	oldisp.Calendar: "calendar+whole-months",
	oldisp.Daily:    "daily+whole-months",
	oldisp.Debt:     "calendar+debt+whole-months",
}

// The package does not say how its plans are charged.
func TestGrandfatheringTakesTheWayThatThePastShows(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t).Centre
	for way, want := range oldWays {
		f := newBranch(t, c, string(way))
		f.uploadOld(way, oldisp.Extract{History: true, Sessions: true})
		f.Post(f.path+"/plans/grandfather", "{}", nil)
		for id, p := range f.plans() {
			f.Equal(fmt.Sprint(way, ": the way of plan ", id), p.Way, want)
		}
		run := f.run("/parallel-runs", "{}")
		f.Equal(fmt.Sprint(way, ": equal accounts ", causesOf(run)), run.Result.Counts["equal"], int64(replayedAccounts))
		f.Equal(fmt.Sprint(way, ": a go"), run.Result.Passed, true)
		if months := run.Result.Replay.Months; months < 10*replayedAccounts {
			t.Errorf("%s: only %d months were compared", way, months)
		}
	}
}

func TestAWrongWayOfChargingIsNamedAndStopsTheWave(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "wrong")
	f.uploadOld(oldisp.Debt, oldisp.Extract{History: true, Sessions: true})
	home := f.plans()["home"].Key
	take := func(way string) branches.Run {
		f.Post(f.path+"/plans/grandfather", branches.GrandfatherRequest{Plans: []string{home}, Way: way}, nil)
		return f.run("/parallel-runs", "{}")
	}
	f.Post(f.path+"/plans/grandfather", "{}", nil)
	lenient := branches.Settings{RollBackHours: 1, MaxUnexplainedAccounts: "100", MaxUnexplainedMoney: "100"}
	f.Post(f.path+"/settings", lenient, nil)
	run := take("calendar+whole-months")
	ways := run.Result.Replay.Ways
	if len(ways) != 1 || ways[0].Plan != home || ways[0].Way != oldWays[oldisp.Debt] || run.Result.Passed {
		t.Fatalf("the run proposes %+v, and passed is %t", ways, run.Result.Passed)
	}
	f.Contains(f.Refused(http.StatusConflict, "POST", f.path+"/waves", branches.WaveRequest{Count: 1}).Message, "parallel run")
	f.Equal("equal accounts in the proposed way", take(ways[0].Way).Result.Counts["equal"], int64(replayedAccounts))
	unknown := branches.GrandfatherRequest{Plans: []string{home}, Way: "weekly"}
	f.Equal("the field at fault", f.Refused(http.StatusBadRequest, "POST", f.path+"/plans/grandfather", unknown).Field, "way")
}

func TestWaivedDifferencesGiveAGo(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "waived")
	f.uploadOld(oldisp.Debt, oldisp.Extract{History: true, Sessions: true})
	keys := []string{f.plans()["home"].Key}
	f.Post(f.path+"/plans/grandfather", "{}", nil)
	f.Post(f.path+"/plans/grandfather", branches.GrandfatherRequest{Plans: keys, Way: "calendar"}, nil)
	run := f.run("/parallel-runs", "{}")
	waive := func(withdraw bool, keys ...string) branches.Result {
		f.Post(f.path+"/waivers", branches.WaiveRequest{Keys: keys, Reason: "no more debts", Withdraw: withdraw}, nil)
		var judged branches.Run
		f.Get(f.runPath(run), &judged)
		return judged.Result
	}
	first := f.firstOfCause("way")
	f.Equal("days in the example", len(first.Balances), 365)

	one := waive(false, first.Key)
	f.Equal("after one account", []any{one.Counts["accepted"], one.Passed}, []any{int64(1), false})
	all := waive(false, slices.Collect(maps.Keys(causesOf(run)))...)
	f.Equal("after all causes", []any{all.Counts["accepted"], all.Passed}, []any{run.Result.Counts["unexplained"], true})
	f.Equal("the notes of a go", len(all.Notes), 0)
	f.Equal("after one waiver is withdrawn", waive(true, first.Key).Passed, false)
	waive(false, first.Key)
	f.Equal("a later run", f.run("/parallel-runs", "{}").Result.Passed, true)
}

//meridian:deep
func TestBrowserShowsADifferenceAndTakesTheWayThatFits(t *testing.T) {
	t.Parallel()
	w := testkit.Start(t)
	f := newBranch(t, w.Centre, "debts")
	f.uploadOld(oldisp.Debt, oldisp.Extract{History: true, Sessions: true})
	f.Post(f.path+"/plans/grandfather", "{}", nil)
	wrong := branches.GrandfatherRequest{Plans: []string{f.plans()["home"].Key}, Way: "calendar"}
	f.Post(f.path+"/plans/grandfather", wrong, nil)
	f.run("/parallel-runs", "{}")

	const page = "/console/branches/debts/parallel"
	b := w.Browser(access.Admin)
	b.Open(page)
	b.See("No-go", "another way of charging fits some plans better", "also into debt")
	b.Check("replay")
	b.Click("Another way of charging fits")
	b.See("Balance of account debts-")
	b.Check("replay-cause")
	b.Click(f.firstOfCause("way").Source)
	b.See("Charges", "January 2026")
	b.Check("replay-account")
	b.Click("Waive")
	b.Fill("Reason", "The customer has left")
	b.Click("Waive")
	b.See("The decision was saved.")
	runStep(b, "Charge it this way")
	b.See("Go", "Equal 40")
	b.NotSee("No-go", "Charge it this way")
}

func (f *branch) firstOfCause(cause string) branches.AccountLine {
	var branch branches.Branch
	f.Get(f.path, &branch)
	var page api.List[branches.AccountLine]
	f.Get(f.runPath(nextstep.Latest(&branch, branches.KindParallel))+"/accounts?limit=1&cause="+cause, &page)
	return page.Items[0]
}
