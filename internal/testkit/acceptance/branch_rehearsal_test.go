package acceptance

import (
	"archive/zip"
	"fmt"
	"strings"
	"testing"
	"time"

	"meridian/central/office/takeover/branches"
)

// TestDeepBranchIsRehearsedInASandbox follows docs/admin/migration-rehearsal.md from a backup to the list of outcomes. It then
// merges duplicates at the shell.
func TestDeepBranchIsRehearsedInASandbox(t *testing.T) {
	t.Parallel()
	x := &takeover{host: newHost(t)}
	x.serveNew("--zone UTC")
	x.env = "export MERIDIAN_DIR=billing"
	now := time.Now().UTC()
	in := func(days int) string { return now.AddDate(0, 0, days).Format(time.RFC3339) }
	var file strings.Builder
	archive := zip.NewWriter(&file)
	for name, text := range map[string]string{
		"branch.csv":    "name,currency,time_zone,extracted_at\nLake,EUR,UTC," + in(0),
		"plans.csv":     "id,price\np,20",
		"customers.csv": "id,name,email\nrich,Ann Rich,ann@example.com\nshort,Bo Short,\nlapsed,Cy Lapsed,\nowes,Di Owes,di@example.com\nahead,Ed Ahead,",
		"accounts.csv":  "id,customer,balance\nrich,rich,50\nshort,short,5\nlapsed,lapsed,0\nowes,owes,-30\nahead,ahead,0",
		"subscriptions.csv": fmt.Sprintf(
			"id,account,plan,login,password,paid_until\n1,rich,p,rich,pw,%[1]s\n2,short,p,short,pw,%[1]s\n3,lapsed,p,lapsed,pw,%[2]s\n"+
				"4,owes,p,owes,pw,%[3]s\n5,ahead,p,ahead,pw,%[3]s", in(10), in(-3), in(90)),
	} {
		w, _ := archive.Create(name)
		fmt.Fprintln(w, text)
	}
	archive.Close()
	x.write("lake.zip", file.String())
	x.write("plan.yaml", rehearsalPlan)
	x.run("meridian ctl catalog publish plan.yaml")
	x.client("billing", "8080").Post("/v1/collections/policies", `{"class":"standard","active":true,"steps":[{"days":3,"action":"remind"}]}`, nil)
	for _, step := range []string{"create lake", "upload lake lake.zip", "map lake --plan p=home", "check lake"} {
		x.step(0, step)
	}
	x.step(1, "rehearse lake", "needs a sandbox")

	x.run("meridian backup --dir billing --to billing.backup --clear-text && " + restoreBeside + "rehearsal")
	x.serve("meridian up --dir rehearsal")
	x.step(0, "rehearse lake --dir rehearsal", "Scheduled billing is off", "ctl branch outcomes lake")
	x.step(0, "outcomes lake --dir rehearsal --outcome cut_off", "Bo Short")
	var found struct{ Items []branches.RehearsedAccount }
	x.read("meridian ctl branch outcomes lake --dir rehearsal", &found)
	var got []string
	for _, a := range found.Items {
		line := strings.TrimSpace(fmt.Sprint(a.Source, " ", a.Charged, " ", a.Balance, " ", a.Step, a.Cause))
		if a.CutOffAt != nil {
			line += fmt.Sprint(" on day ", int64(a.CutOffAt.Sub(now).Round(24*time.Hour)/(24*time.Hour)))
		}
		got = append(got, line)
	}
	const want = "rich 20.00 30.00; short 0.00 5.00 unpaid_fee on day 10; lapsed 0.00 0.00 unpaid_fee on day 0; owes 0.00 -30.00 remind; ahead 0.00 0.00"
	if text := strings.Join(got, "; "); text != want {
		t.Errorf("the outcomes are\n%s, want\n%s", text, want)
	}
	x.step(0, "status lake", "0 accounts have moved")

	out := x.run(`for id in one two three; do meridian ctl customer create --id $id --name 'Cy Dale' --street '4 Mill Lane' >/dev/null; done
		meridian ctl customer different one three >/dev/null
		meridian ctl customer merge two --into one -o table >/dev/null 2>&1
		meridian ctl customer duplicates one -o table
		meridian ctl customer merge two --into one --reason 'Confirmed by phone' --yes >/dev/null
		meridian ctl customer show two --json`)
	if strings.Count(out, "name_address") != 1 || !strings.Contains(out, `"merged_into": "one"`) {
		t.Errorf("two should have been listed as the only duplicate of one, and then merged:\n%s", out)
	}
}
