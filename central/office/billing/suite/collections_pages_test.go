package suite_test

import (
	"net/http"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/testkit"
)

//meridian:deep
func TestCollectionsPages(t *testing.T) {
	t.Parallel()
	f := startCollections(t, "2027-03-01")
	s := f.Subscriber("<script>x", "anna", "north", "")
	v := f.bill(s.Account, s.Subscription, "200.00")
	f.setDay("2027-03-02")
	user := f.User("ada", access.Admin)
	see := func(p testkit.Page, texts ...string) {
		t.Helper()
		for _, want := range texts {
			if !strings.Contains(p.Text(), want) || strings.Contains(p.Body, "<script>x") {
				t.Errorf("status %d, want %q in: %s", p.Status, want, p.Text())
			}
		}
	}
	submit := func(path string, fields ...string) {
		t.Helper()
		if p := f.SubmitPage(user, path, fields...); p.Status != http.StatusSeeOther {
			t.Fatalf("%s: status %d: %s", path, p.Status, p.Text())
		}
	}
	const section, policy = "/console/collections/", "/console/collections/policy?class=standard"
	see(f.Page(user, section+"debtors"), "No policy is on", "<script>x", "200.00")
	see(f.Page(user, section+"dry-run?class=standard"), "Reminder", v.Number)
	see(f.Page(user, policy), "Step 8")
	see(f.SubmitPage(user, policy, "steps[2].days", "1", "steps[2].action", "slow_down"), "The speed is out of range")
	see(f.SubmitPage(user, policy, "steps[0].days", "soon", "steps[0].action", "remind"), "Enter a whole number")
	submit(policy, "active", "true", "agency", "Acme", "steps[0].days", "3", "steps[0].action", "agency", "steps[1].days", "9",
		"steps[2].days", "1", "steps[2].action", "late_fee", "steps[2].percent", "2,5", "steps[5].days", "1",
		"steps[5].action", "slow_down", "steps[5].speed_kbps", "512")
	see(f.Page(user, section+"policies"), "Day 1: Late fee", "2.5%", "Day 3: Hand-over")
	see(f.SubmitPage(user, section+"calendar", "holidays", "someday"), "not a date")
	submit(section+"calendar", "weekend", "friday", "holidays", "03-08\n2027-05-01", "from_hour", "9", "until_hour", "18")
	see(f.Page(user, section+"calendar"), "03-08", "2027-05-01")
	see(f.Page(user, section+"run"), "every hour")
	submit(section + "run")
	f.run("2027-03-02")
	see(f.Page(user, section+"debtors?stage=slow_down"), "205.00", "Hand-over to an agency")
	f.run("2027-03-04")
	see(f.Page(user, section+"handovers"), "Acme", v.Number)
	if file := f.Page(user, section+"handovers/file?state=unpaid"); !strings.Contains(file.Body, "200.00,200.00,5.00,EUR,"+v.Number) {
		t.Errorf("the agency's file: %s", file.Body)
	}

	customer := "/console/customers/" + s.Customer
	see(f.Page(user, customer+"/collections"), "Restricted services", "512", "Steps taken", v.Number)
	see(f.Page(user, customer+"/dispute?invoice="+v.ID), v.Number)
	see(f.SubmitPage(user, customer+"/dispute?invoice="+v.ID, "amount", "201", "reason", "No picture"), "at most 200.00")
	submit(customer+"/dispute?invoice="+v.ID, "amount", "50", "reason", "No picture")
	f.want(s.Account, "155.00 agency anna")
	submit(customer+"/collection-hold", "reason", "<script>x", "until", "2027-04-01")
	see(f.Page(user, customer+"/collections"), "Held by staff", "No picture", "The whole account")
	for _, h := range f.account(s.Account).Holds {
		submit(customer + "/release-hold?hold=" + h.ID)
	}
	f.run("2027-03-04")
	f.want(s.Account, "205.00 agency anna")

	other := f.Subscriber("Boris", "boris", "south", "")
	if p := f.Page(user, customer+"/collections?account="+other.Account); p.Status != http.StatusNotFound {
		t.Errorf("another customer's account: status %d", p.Status)
	}
	if p := f.Page(f.User("sam", access.Finance, "south"), section+"debtors"); p.Status != http.StatusOK || strings.Contains(p.Text(), "205.00") {
		t.Errorf("another region's user: status %d: %s", p.Status, p.Text())
	}
}
