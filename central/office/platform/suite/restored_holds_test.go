package suite_test

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/hold"
	"meridian/central/office/platform/restored"
	"meridian/central/office/testkit"
	"meridian/replication/link"
)

func TestARestoreIsNoticedHeldAndReleased(t *testing.T) {
	t.Parallel()
	const page, release = "/console/recovery", restored.HoldsPath + "/release"
	c := testkit.Start(t, func(cfg *central.Config) { cfg.Analytics.ExportDir = t.TempDir() })
	admin, finance := c.User("boss", access.Admin), c.User("farid", access.Finance)
	alarm := c.Env.Alarms()[slices.IndexFunc(c.Env.Alarms(), func(w feature.Watch) bool { return w.Name == "held_after_restore" })]
	noticed := func(times int64) {
		t.Helper()
		c.Await("the restore is in the audit log", func() bool {
			return c.Number(`SELECT count(*) FROM audit_log WHERE action = 'restore noticed'`) == times
		})
	}
	hello := func() { // a region has acknowledgements for entries that this database lacks
		t.Helper()
		_, _, err := c.Env.Core.Recovery.Hello(t.Context(), "north",
			link.Hello{Region: "north", Node: "n1", Epoch: 1, Term: 1, LastSeq: 9, AckedSeq: 9, HeadHash: make([]byte, 32)})
		testkit.Must(t, err)
	}
	c.Want("-1 <nil>", c.Waiting("cards"), alarm.Find(t.Context()))
	c.Contains(c.Page(admin, page).Text(), "Nothing is on hold")
	for _, name := range hold.Names() {
		for _, k := range c.Env.Holds.Of(name) {
			for _, job := range k.Jobs {
				c.Equal("the held job "+job+" exists", slices.Contains(c.Env.Jobs.Kinds(), job), true)
			}
		}
	}

	c.Exec(`INSERT INTO invitations (hash, region, replaces, invited_by, expires_at, used_by) VALUES ('a', 'north', '', 'boss', $1, '')`,
		time.Now().Add(time.Hour))
	hello()
	c.Equal("held at once", alarm.Find(t.Context()) != nil, true)
	noticed(1)
	c.Want("0", c.Number(`SELECT count(*) FROM invitations`))
	c.Await("staff wait, because this centre has no erasure file", func() bool { return c.Waiting("staff") == 2 })
	c.Release("staff", false)
	c.Contains(c.Page(finance, page).Text(), "On hold after a restore", "Debt collection", "The centre lost 9 entries")
	finance.Refused(http.StatusForbidden, http.MethodPost, release, restored.HoldRelease{Kind: "payouts"})
	c.Refused(http.StatusBadRequest, http.MethodPost, release, restored.HoldRelease{Kind: "payouts", Discard: new(true)})
	c.Refused(http.StatusBadRequest, http.MethodPost, release, restored.HoldRelease{Kind: "all"})
	for _, name := range hold.Names() {
		if name == hold.Staff { // released above
			continue
		}
		form := page + "/release/" + string(name)
		c.Equal(form, c.Page(admin, form).Status, http.StatusOK)
		c.Equal(form, c.SubmitPage(admin, form).Status, http.StatusSeeOther)
	}
	c.Refused(http.StatusConflict, http.MethodPost, release, restored.HoldRelease{Kind: "payouts"})
	hello()
	c.Want("<nil>", alarm.Find(t.Context()))
	c.Lacks(c.Page(admin, page).Text(), "On hold")

	// The database is loaded from a dump, whose state names another copy, and nobody records that.
	c.Server.Close()
	c.Centre = testkit.Serve(t, c.Config)
	c.Want("-1", c.Waiting("payouts"))
	c.Exec(`UPDATE restore_holds SET state = replace(state, '"copy":"', '"copy":"1')`)
	c.Want("0", c.Waiting("payouts"))
	noticed(2)
}

//meridian:deep
//meridian:norace
func TestDeepRecoveryPageInABrowser(t *testing.T) {
	c := testkit.Start(t)
	restoreWithoutAPayment(c)
	b := c.Browser(access.Admin)
	b.Open("/console/recovery/release/nothing")
	b.See("Not found", "Request ID")
	b.Check("error")
	b.Open("/console/recovery")
	b.See("Missing from the books", "97.00")
	b.Check("recovery")
	b.Click("Lost payment or credit")
	b.See("Anna")
	b.Open("/console/recovery/release/vouchers")
	b.Check("recovery-vouchers")
	b.Open("/console/recovery/release/messages")
	b.Click("Release")
	b.See("The hold was released.")
	c.Want("-1", c.Waiting("messages"))
}
