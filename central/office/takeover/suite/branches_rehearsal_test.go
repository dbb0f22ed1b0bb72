package suite_test

import (
	"net/http"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
	"meridian/internal/takeover/pack"
)

// The centre has no region here, so nothing is charged but late fees. The acceptance test has one.
//
//meridian:deep
func TestRehearsalShowsWhoIsDunned(t *testing.T) {
	t.Parallel()
	now := time.Date(2028, time.March, 6, 10, 0, 0, 0, time.UTC)
	f := newBranch(t, testkit.Start(t, testkit.SandboxAt(t, now)).Centre, "lake")
	f.Contains(f.Refused(http.StatusConflict, "POST", f.path+"/rehearsal", "{}").Message, "no package")
	f.take(now, subscriber("owes", -50*eur), subscriber("paid", 50*eur), []any{
		pack.Invoice{ID: "1", Account: "owes", Number: "OLD-1", Date: now.AddDate(0, 0, -10), Due: now.AddDate(0, 0, 1), Total: 50 * eur, Open: 50 * eur},
		pack.Account{ID: "orphan", Customer: "nobody"}, pack.NAS{Address: "127.0.0.9", Secret: "a-long-enough-secret"}})
	admin, page := f.User("engineer", access.Admin), "/console/branches/lake/rehearsal"
	f.Contains(f.Page(admin, page).Text(), "No collections policy is active", "Move all accounts")
	f.Post("/v1/collections/policies", `{"class":"standard","active":true,"steps":[{"days":3,"action":"remind"},{"days":10,"action":"late_fee","fee":"2.50"},
		{"days":20,"action":"suspend"}]}`, nil)

	f.SubmitPage(admin, page)
	f.Refused(http.StatusConflict, "POST", f.path+"/rehearsal", "{}")
	var r branches.Rehearsal
	ended := func() bool {
		f.Get(f.path+"/rehearsal", &r)
		return r.State == branches.Done || r.State == branches.Failed
	}
	f.Await("the rehearsal", ended)
	f.Want("done 2028-04-07 2 1 1 1 1", r.State, r.To.Format(time.DateOnly), r.Accounts, r.HeldBack, r.Charged, r.Dunned, r.CutOff)
	var found struct{ Items []branches.RehearsedAccount }
	f.Get(f.path+"/rehearsal/accounts?outcome=cut_off", &found)
	a := found.Items[0]
	f.Want("1 owes -50.00 2.50 2028-03-17 -52.50 2028-03-10 2028-03-27 suspend", len(found.Items), a.Source, a.Opening, a.Charged, a.ChargedOn, a.Balance,
		a.DunnedAt.UTC().Format(time.DateOnly), a.CutOffAt.UTC().Format(time.DateOnly), a.Cause)
	f.Contains(f.Page(admin, page+"?outcome=dunned").Text(), "Customer owes", "Suspended for debt", "are left out", "Advance another month")
	f.Contains(f.Page(admin, "/console/branches/lake/wave/1/problems").Text(), "orphan")
	f.Lacks(f.Page(admin, page+"?outcome=untouched").Text(), "Customer owes")
	f.Contains(f.Page(admin, page+"?export=csv").Body, "Customer paid")
	f.Equal("the router has no CoA address", f.query(`SELECT address || '/' || coa FROM nas`), "127.0.0.9/")

	f.SubmitPage(admin, page)
	f.Await("another month", ended)
	f.Want("done 2028-03-06 2028-05-08 1 1", r.State, r.From.Format(time.DateOnly), r.To.Format(time.DateOnly), r.HeldBack, r.CutOff)
}
