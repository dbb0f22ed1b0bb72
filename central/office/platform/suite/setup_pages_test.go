package suite_test

import (
	"bytes"
	"encoding/json"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/core/access"
	"meridian/central/core/catalog"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/testkit"
	examples "meridian/deploy/catalog"
)

const installationRoute = "/v1/installation/settings"

func TestSettingUpAnInstallation(t *testing.T) {
	t.Parallel()
	w := testkit.Start(t, func(cfg *central.Config) {
		cfg.Catalog.LeadTime, cfg.Installation.Currency, cfg.Installation.Zone = catalog.DefaultLeadTime, "EUR", "Asia/Dubai"
	})
	admin := w.User("founder", access.Admin)
	checklistFollowsTheData(w, admin)
	importIsCheckedFirst(w, admin)
	examplesFitTheInstallation(w)
	settingsApplyWithoutRestart(w, admin)

	// A server of this version starts on a database that has subscribers, and whose configuration sets both values.
	w.Exec(`DELETE FROM installation_settings WHERE name = 'checklist'`)
	cfg := w.Config
	cfg.Outside.PublicURL, cfg.Catalog.LeadTime = "https://fixed.example.com", time.Hour
	other := testkit.Serve(t, cfg)
	w.Lacks(other.Page(admin, "/console/").Text(), "A router")
	w.Equal("the public address", other.Env.PublicURL("/x"), "https://fixed.example.com/x")
	w.Equal("the lead time", other.Env.Core.Catalog.LeadTime(), time.Hour)
	for page, body := range map[string]string{"public-url": `{"public_url":""}`, "lead-time": `{"lead_time_hours":100}`} {
		w.Contains(other.Page(admin, "/console/"+page).Text(), "cannot be changed here")
		other.Refused(http.StatusConflict, http.MethodPost, installationRoute, body)
	}

	w.Contains(w.Page(admin, "/console/backups").Text(), "Meridian does not back up this database.")
	w.Refused(http.StatusConflict, http.MethodPost, "/v1/backups", "{}")
}

func checklistFollowsTheData(w *testkit.World, admin testkit.User) {
	home := func() string { return w.Page(admin, "/console/").Text() }
	w.Contains(home(), "Company and tax To do", "A plan Done", "A router To do", "Customers To do")
	w.Lacks(w.Page(w.User("teller", access.Cashier), "/console/").Text(), "A router")
	w.Lacks(w.Page(w.User("local", access.Admin, "north"), "/console/").Text(), "A router")

	refused := w.SubmitPage(admin, "/console/billing/tax/default", "_key", "a", "name", "Harbour Net", "country", "AE", "percent", "500")
	w.Contains(refused.Body, `value="Harbour Net"`, "Not a valid tax rate")
	w.Contains(home(), "Company and tax To do")
	w.SubmitPage(admin, "/console/billing/tax/default", "_key", "b", "name", "Harbour Net", "country", "AE", "percent", "5")
	w.SubmitPage(admin, "/console/regions/north/add-nas", "_key", "c", "id", "bng", "address", "192.0.2.1", "vendor", "cisco", "coa", ":1700")
	w.Contains(home(), "Company and tax Done Harbour Net", "A router Waiting", "Region north is not connected",
		"client SERVER-ADDRESS server-key SHARED-SECRET port 1700")

	w.SubmitPage(admin, "/console/setup?hide=1")
	w.Lacks(home(), "A router")
	w.Contains(w.Page(admin, "/console/setup").Text(), "A router Waiting", "Show on the home page")
	w.SubmitPage(admin, "/console/setup")
	w.Contains(home(), "A router")
	w.Equal("a step on another site", w.Page(admin, "/console/setup/step?name=plan&page=//example.com").Header.Get("Location"), "/console/")
}

func uploadSubscribers(w *testkit.World, user testkit.User, region, content string) testkit.Page {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	testkit.Must(w.T, form.WriteField("region", region))
	file, err := form.CreateFormFile("file", "old.csv")
	testkit.Must(w.T, err)
	_, err = file.Write([]byte(content))
	testkit.Must(w.T, err)
	testkit.Must(w.T, form.Close())
	r, got := httptest.NewRequestWithContext(w.T.Context(), http.MethodPost, "/console/import", &body), httptest.NewRecorder()
	r.Header.Set("Content-Type", form.FormDataContentType())
	w.Env.Console.As(user.Principal).ServeHTTP(got, r)
	return testkit.Page{Status: got.Code, Body: got.Body.String()}
}

func importIsCheckedFirst(w *testkit.World, admin testkit.User) {
	const header = "name,login,password,offering,balance\n"
	const file = header + "Ann,ann,her-password,home,12.50\nBob,bob,pw,<b>gold,1\nCy,ann,pw,home,1\n"
	for content, want := range map[string]string{
		header: "no rows below its header", "name,login\nAnn,ann\n": "password", "PK\x03\x04 no workbook": "Correct the marked fields",
		header + strings.Repeat("x", 2_000_000): "The file is larger than",
	} {
		got := uploadSubscribers(w, admin, "north", content)
		w.Equal("the status", got.Status, http.StatusUnprocessableEntity)
		w.Contains(got.Text(), want)
		w.Lacks(got.Text(), "Something went wrong")
	}
	w.Contains(uploadSubscribers(w, admin, "", file).Text(), "Choose a region")
	w.Contains(uploadSubscribers(w, admin, "north", w.Page(admin, "/console/import?sample=1").Body).Text(), "Can be imported 1", "Refused 0")

	checked := uploadSubscribers(w, admin, "north", file)
	w.Contains(checked.Text(), "Can be imported 1", "Refused 2", "12.50 EUR", "is already on line 2", "<b>gold")
	w.Lacks(checked.Body, "her-password", "<b>gold")
	w.Equal("subscriptions after the check", w.Number(`SELECT count(*) FROM subscriptions`), int64(0))

	sealed := regexp.MustCompile(`name="sealed" value="([^"]+)"`).FindStringSubmatch(checked.Body)[1]
	confirm := []string{"_key", "import", "_step", "confirm", "region", "north", "sealed", sealed}
	w.Equal("another user's status", w.SubmitPage(w.User("clerk", access.Writer), "/console/import", confirm...).Status, http.StatusUnprocessableEntity)
	for range 2 {
		w.Equal("the status", w.SubmitPage(admin, "/console/import", confirm...).Status, http.StatusSeeOther)
	}
	w.Equal("subscriptions", w.Number(`SELECT count(*) FROM subscriptions`), int64(1))
	w.Contains(w.Page(admin, "/console/").Text(), "Customers Done", "The first invoice To do", "Take payment")
}

func TestImportPageOffersEncodingsAndKeepsTheFile(t *testing.T) {
	t.Parallel()
	w := testkit.StartWithFields(t)
	admin := w.User("boss", access.Admin)
	hidden := func(page testkit.Page, name string) string {
		return regexp.MustCompile(`name="` + name + `" value="([^"]+)"`).FindStringSubmatch(page.Body)[1]
	}
	asked := uploadSubscribers(w, admin, "north", "name,login,password,offering,balance\nJan Dvo\xf8\xe1k,jan,his-password,metered,0\n")
	w.Contains(asked.Text(), "the file is not utf-8 text", "Dvořák windows-1250", "Dvoøák windows-1252", "old.csv")
	w.Lacks(asked.Body, "his-password")

	checked := w.SubmitPage(admin, "/console/import", "region", "north", "_file", hidden(asked, "_file"), "encoding", "windows-1250")
	w.Contains(checked.Text(), "Can be imported 1")
	w.SubmitPage(admin, "/console/import", "_key", "import", "_step", "confirm", "region", "north",
		"sealed", hidden(checked, "sealed"), "encoding", hidden(checked, "encoding"))
	w.Contains(w.Page(admin, "/console/customers").Text(), "Jan Dvořák")
}

func TestImportPageReadsOwnFieldsLikeOtherColumns(t *testing.T) {
	t.Parallel()
	w := testkit.StartWithFields(t)
	admin := w.User("boss", access.Admin)
	checked := uploadSubscribers(w, admin, "north", "name;login;password;offering;balance;fields.laid;fields.floor\n"+
		"Ann;ann;secret;metered;0;05/01/2020;1 250\nBob;bob;secret;metered;0;12/31/2020;1.250\n")
	w.Contains(checked.Text(), "Can be imported 1", "Refused 1", "fields.floor")
	sealed := regexp.MustCompile(`name="sealed" value="([^"]+)"`).FindStringSubmatch(checked.Body)[1]
	w.SubmitPage(admin, "/console/import", "_key", "import", "_step", "confirm", "region", "north", "sealed", sealed)
	w.Want(w.Text(`SELECT id FROM subscriptions WHERE login = 'ann'`),
		w.IDsAt("/v1/subscriptions?fields=laid%3D2020-05-01%0Afloor%3D1250"))

	w.Post("/v1/roles", `{"name":"loader","permissions":["customers:import"]}`, nil)
	w.User("loader", "loader").Get("/v1/own-fields", nil) // the command line reads the kinds from there
}

func examplesFitTheInstallation(w *testkit.World) {
	for _, e := range examples.Examples() {
		var content offerings.Content
		var checked offerings.Checked
		w.Get("/v1/catalog/template?example="+e.Name, &content)
		w.Post("/v1/catalog/check", content, &checked)
		if len(checked.Errors) > 0 || checked.Urgent {
			w.T.Errorf("%s cannot be published as it is: %+v", e.Name, checked)
		}
		w.Contains(checked.YAML, "currency: EUR", "zone: Asia/Dubai")
	}
	w.Refused(http.StatusNotFound, http.MethodGet, "/v1/catalog/template?example=gold", nil)
}

func settingsApplyWithoutRestart(w *testkit.World, admin testkit.User) {
	for _, bad := range []string{
		"my.example.com", "http://my.example.com", "https://my.example.com/pay", "https://a@my.example.com",
		"https://my.example.com?",
	} {
		w.Equal(bad, w.SubmitPage(admin, "/console/public-url", "public_url", bad).Status, http.StatusUnprocessableEntity)
	}
	w.SubmitPage(admin, "/console/public-url", "public_url", "https://my.example.com/")
	w.Equal("self-care's address", w.Env.PortalURL("/my/"), "https://my.example.com/my/")

	for _, bad := range []string{"", "soon", "-1", "2161"} {
		w.Equal(bad, w.SubmitPage(admin, "/console/lead-time", "lead_time_hours", bad).Status, http.StatusUnprocessableEntity)
	}
	w.SubmitPage(admin, "/console/lead-time", "lead_time_hours", "96")
	var shorter struct{ Proposal struct{ ID string } }
	got := admin.Do(http.MethodPost, installationRoute, "", `{"lead_time_hours":1}`)
	w.Equal("a shorter lead time", got.Status, http.StatusAccepted)
	w.Equal("the lead time", w.Env.Core.Catalog.LeadTime(), 96*time.Hour)
	testkit.Must(w.T, json.Unmarshal([]byte(got.Body), &shorter))
	w.Post("/v1/proposals/decide", map[string]string{"id": shorter.Proposal.ID, "outcome": "approved"}, nil)
	w.Equal("the approved lead time", w.Env.Core.Catalog.LeadTime(), time.Hour)
}
