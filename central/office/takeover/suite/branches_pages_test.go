package suite_test

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/testkit"
	"meridian/internal/takeover/pack"
	"meridian/internal/takeover/sample"
	"meridian/internal/web/webtest"
)

const lakePage = "/console/branches/lake"

// runStep starts a step, and waits until its result has opened by itself.
func runStep(b *webtest.Browser, button string) {
	b.Click(button)
	b.Wait(`!location.pathname.endsWith("/progress") && document.readyState === "complete"`)
}

func uploadPackage(b *webtest.Browser, data []byte) {
	b.Attach("lake.zip", data)
	runStep(b, "Upload the package")
}

// An admin follows the advice at the top of each page. The crawl of the demo checks most pages with axe.
//
//meridian:deep
func TestBrowserAdviceLeadsThroughAllSteps(t *testing.T) {
	c := testkit.Start(t)
	o := sample.Options{Subscribers: 30, At: time.Now(), NAS: "127.0.0.1"}
	var file bytes.Buffer
	_, err := sample.Write(&file, "package", o)
	testkit.Must(t, err)
	c.Subscriber("Namesake", o.Login(3), "south", "")
	p, err := pack.Read(bytes.NewReader(file.Bytes()), int64(file.Len()))
	testkit.Must(t, err)
	for known := range pack.Rows[pack.Customer](t.Context(), p) {
		if known.ID == "5" {
			c.Post("/v1/customers", map[string]any{"kind": "individual", "name": known.Name, "emails": []string{known.Email}}, nil)
		}
	}
	b := c.Browser(access.Admin)
	b.Open("/console/branches")
	b.Click("Add branch")
	b.Fill("Name", "Lakeside Net")
	b.Fill("Short id", "lake")
	b.Click("Add branch")
	uploadPackage(b, []byte("not a package"))
	b.See("not a complete ZIP file")
	uploadPackage(b, file.Bytes())

	b.See("Choose a new plan for each old one", "With a personal price or speed", "Not mapped")
	b.Click("Choose plan")
	b.Fill("New plan", "home")
	b.Click("Save")
	b.Click("Keep the old prices")
	b.Click("Publish plans")
	b.Click("Go there")
	b.See("E-mail", "Already in Meridian")
	b.Axe()
	b.Click("Same customer")
	b.Click("Logins already taken")
	b.See("u000003.lake", "keeps working")

	runStep(b, "Run the check")
	b.See("Critical findings hold their accounts back", "Payment booked twice", "500.00")
	if !strings.HasPrefix(b.Download("Download as XLSX"), "PK") {
		t.Error("the findings are not a workbook")
	}
	if text := c.Page(c.User("guard", access.Security), lakePage+"/check").
		Text(); !strings.Contains(text, "Payment booked twice") || strings.Contains(text, "Run the check") {
		t.Errorf("the security department sees: %s", text)
	}
	b.Click("Go there")
	waive := func() {
		b.Click("Waive")
		b.Fill("Reason", "Deducted from the purchase price")
		b.Click("Waive")
	}
	waive()
	b.Click("Deducted from the purchase price")
	b.Click("Withdraw the waiver")
	for range 5 {
		waive()
	}

	runStep(b, "Start a dry run")
	b.See("Some bills will differ", "Compare Meridian's charges") // the plan home has another price
	b.Click("New parallel run")
	runStep(b, "Compare charges")
	b.See("No-go", "1 / 30 > 1%", "The new plan has other prices")
	b.Check("branch-parallel")
	b.Click("Settings")
	b.Fill("Accounts with an unexplained difference, at most", "5")
	b.Fill("Unexplained share of the old charges, at most", "10")
	b.Click("Save")
	b.See("No-go") // thresholds do not apply backwards
	b.Open(lakePage + "/new-parallel-run")
	runStep(b, "Compare charges")
	b.See("The branch is ready")

	b.Click("New wave")
	b.Click("Continue")
	b.See("Choose which accounts move")
	b.Tick("pilot", true)
	b.Click("Continue")
	b.See("Accounts to move 3", "Their credit balances", "Their debts")
	b.Axe()
	b.Screenshot("wave-confirmation")
	runStep(b, "Move the accounts")
	b.See("is offline")
	b.Open(lakePage + "/new-wave")
	b.Tick("pilot", true)
	b.Fill("Reason to move without a go from the parallel run, or into an offline region", "It is installed tomorrow")
	b.Click("Continue")
	runStep(b, "Move the accounts")
	b.See("Accounts moved: 3", "Reconciled")
	b.Click("11")
	b.Click("Statement")
	b.Click("Old system")
	b.See("Imported from Lakeside Net", "Contract 500000011", "charges.csv")
	b.Click("Old sessions")
	b.See(o.Login(11), "sessions.csv")

	b.Open(lakePage + "/roll-back")
	b.Click("Roll back this wave")
	b.Fill("Reason", "Wrong speeds")
	runStep(b, "Roll back this wave")
	b.See("Accounts moved: 0", "Book the payments and charges")
	b.Axe()
	if text := b.Download("Download as CSV"); !strings.Contains(text, "amount") {
		t.Errorf("the export is %q", text)
	}
	b.Open(lakePage + "/extract")
	b.Click("Delete packages")
	b.Click("Delete packages")
	b.See("Extract the branch's data")
}
