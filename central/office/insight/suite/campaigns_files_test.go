package suite_test

import (
	"bytes"
	"cmp"
	"fmt"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strings"
	"testing"

	"meridian/central"
	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/insight/campaigns"
	"meridian/central/office/sales/mass"
	"meridian/central/office/testkit"
	"meridian/internal/send/mail/mailtest"
)

// fileWorld has Anna, with two accounts, and Dora from the branch lake, and Emil from hill, in the south.
// Anna and Emil both had the contract 7. Dora has not agreed to marketing.
type fileWorld struct {
	*campaignWorld
	boss   testkit.User
	people map[string]testkit.Subscriber
}

func TestFilesSelectForMassChangesAndCampaigns(t *testing.T) {
	t.Parallel()
	f := fileWorld{campaignWorld: &campaignWorld{smtp: mailtest.Start(t)}, people: map[string]testkit.Subscriber{}}
	f.World = testkit.Start(t, func(cfg *central.Config) { cfg.Outside.PublicURL = publicURL })
	f.marketer, f.boss = f.User("mia", access.Marketer), f.User("boss", access.Admin)
	f.Exec(`INSERT INTO branches (id, name, region, settings, revision, created_at)
		VALUES ('lake', 'Lake Net', 'north', '{}', 1, $1), ('hill', 'Hill Net', 'south', '{}', 1, $1)`, f.Now())
	for _, x := range []struct{ name, region, branch, contract string }{
		{"anna", "north", "lake", "7"}, {"dora", "north", "lake", "008"}, {"emil", "south", "hill", "7"},
	} {
		s := f.Subscriber(x.name, x.name, x.region, "90")
		f.people[x.name] = s
		f.Post("/v1/customers/change", body{"customer": s.Customer, "emails": []string{x.name + "@example.net"},
			"consents": body{"marketing_email": x.name != "dora"}}, nil)
		f.Exec(`INSERT INTO branch_accounts (account, branch, wave, source_id, source_customer, number, label, opening,
			subscriptions, loaded_at) VALUES ($1, $2, 1, $3, $3, $3, '', 0, '[]', $4)`, s.Account, x.branch, x.contract, f.Now())
	}
	twofold := f.Text(`SELECT number::TEXT FROM accounts WHERE id = $1`, f.people["dora"].Account)
	f.Post("/v1/accounts", body{"id": twofold, "customer": f.people["anna"].Customer}, nil)
	f.Post("/v1/subscriptions", body{"account": twofold, "home": "north", "login": "spare", "password": "secret",
		"offering": "metered"}, nil)
	f.massChanges(twofold)
	f.exportedLists()
	f.campaignFilters()
	f.campaignFromAFile(t)
	f.mergedCustomers()
}

// barred previews a bar. It returns the change's page, and its logins and skipped lines.
func (f fileWorld) barred(user testkit.User, file string) (page, rows string) {
	var m mass.MassChange
	user.Post(mass.Route, body{"action": "bar", "reason": "Test", "file": []byte(file)}, &m)
	f.Await("the preview ends", func() bool {
		user.Get(mass.Route+"/"+m.ID, &m)
		return m.State != mass.Previewing
	})
	var list api.List[mass.MassRow]
	user.Get(mass.Route+"/"+m.ID+"/rows", &list)
	lines := db.Column(list.Items, func(r mass.MassRow) string {
		return cmp.Or(r.Login, fmt.Sprintf("%d %.16s", r.Line, r.Note))
	})
	slices.Sort(lines)
	return "/console/mass-changes/" + m.ID, strings.Join(lines, "; ")
}

// massChanges takes a value that is the number of Dora's account, and the id of Anna's second.
func (f fileWorld) massChanges(twofold string) {
	anna, local := f.people["anna"], f.User("local", access.Agent, "north")
	ofView := fmt.Sprintf("customer,subscription\n%s,%s\n%[1]s,\n", anna.Customer, anna.Subscription)
	for _, c := range [][2]string{
		{ofView, "3 the cell that se; anna"},
		{"customer\n" + anna.Customer + "\n" + f.people["emil"].Customer, "3 it was not found; anna; spare"},
		{"account\n" + anna.Account + "\n" + twofold, "3 it is one accoun; anna"},
		{"account_number\n" + twofold + ".0", "dora"},
		{"account_id\n" + twofold, "spare"},
		{"contract\n7\n008\n8", "2 several accounts; 4 it was not found; dora"},
		{"contract,branch\n7,lake\n7,hill\n008,hill", "3 it was not found; 4 it was not found; anna"},
	} {
		_, rows := f.barred(local, c[0])
		f.Equal(c[0], rows, c[1])
	}
}

func (f fileWorld) exportedLists() {
	for list, want := range map[string]string{
		"customers?export=csv&region=north":      "anna; dora; spare",
		"accounts?export=xlsx&offering=metered":  "spare",
		"subscriptions?export=csv&offering=home": "anna; dora; emil",
		"payments?export=csv&region=north":       "anna; dora",
	} {
		page, rows := f.barred(f.boss, f.Page(f.boss, "/console/"+list).Body)
		f.Equal(list, rows, want)
		f.Contains(f.Page(f.boss, page).Text(), "Selected by column meridian_", "Ignored columns", ", Account, ")
		f.Contains(f.Page(f.boss, page+"?export=csv").Body, ",meridian_customer,meridian_account,meridian_subscription\r\n")
	}
}

// reach returns how many customers match a campaign, and how many have agreed.
func (f fileWorld) reach(campaign string) string {
	var p campaigns.CampaignPreview
	f.marketer.Get("/v1/campaigns/"+path.Base(campaign)+"/preview", &p)
	return fmt.Sprint(p.Matching, p.Recipients)
}

func (f fileWorld) campaignFilters() {
	f.Exec(`UPDATE subscriptions SET barred = true WHERE login = 'dora'`)
	f.Want("2 1", f.reach(f.draft(0, body{"branch": "lake"})))
	f.Want("1 0", f.reach(f.draft(0, body{"state": "barred"})))
	f.Want("1 1", f.reach(f.draft(0, body{"branch": "lake", "state": "active"})))
	f.Contains(f.Page(f.marketer, "/console/campaigns/new").Text(), "Lake Net", "Suspended for debt")
}

// upload submits the form of a new campaign with a file, and leaves the choice at all customers.
func (f fileWorld) upload(subject, file string) *httptest.ResponseRecorder {
	var data bytes.Buffer
	form := multipart.NewWriter(&data)
	fields := map[string]string{"name": "Heavy", "channel": "email", "subject": subject, "text": "Hi", "source": "all"}
	for name, value := range fields {
		testkit.Must(f.T, form.WriteField(name, value))
	}
	part, err := form.CreateFormFile("file", "heavy.csv")
	testkit.Must(f.T, err)
	fmt.Fprint(part, file)
	testkit.Must(f.T, form.Close())
	r, w := httptest.NewRequest(http.MethodPost, "/console/campaigns/new", &data), httptest.NewRecorder()
	r.Header.Set("Content-Type", form.FormDataContentType())
	f.Env.Console.As(f.marketer.Principal).ServeHTTP(w, r)
	return w
}

func (f fileWorld) campaignFromAFile(t *testing.T) {
	const file = "contract,branch,gigabytes\n7,lake,90\n008,,80\n7,,70\n9,,60\n7,lake,50\n"
	submit := func(page, source string) testkit.Page {
		return f.SubmitPage(f.marketer, page, "name", "Heavy", "channel", "email", "subject", "More", "text", "Hi", "source", source)
	}
	f.Contains(f.upload("", file).Body.String(), `value="file" selected`)
	f.Contains(submit("/console/campaigns/new", "file").Text(), "Choose a file.")
	page := f.upload("More", file).Header().Get("Location")
	f.Contains(f.Page(f.marketer, page).Text(), "Matching customers 2 Recipients 1", "Ignored columns gigabytes",
		"Customers in the file 2", "or give the account. Row numbers: 4", "not found in your regions. Row numbers: 5")

	f.Want("2 1", f.reach(submit(page+"/edit", "same").Header.Get("Location")))
	copied := submit("/console/campaigns/new?copy="+path.Base(page), "same").Header.Get("Location")
	f.Want("2 1", f.reach(copied))
	f.Want("3 2", f.reach(submit(copied+"/edit", "all").Header.Get("Location")))

	target := "/v1/campaigns/" + path.Base(page)
	draft := body{"name": "Heavy", "channel": "email", "subject": "More", "text": "Hi"}
	f.marketer.Post(target, draft, nil)
	for file, status := range map[string]int{"": http.StatusBadRequest, "login\nemil": http.StatusForbidden} {
		draft["file"] = []byte(file)
		f.Want("file", f.marketer.Refused(status, http.MethodPost, target, draft).Field)
	}
	ofOldServer := f.Text(`SELECT draft::JSONB -> 'audience' ->> 'segment' FROM campaigns WHERE id = $1`, path.Base(page))
	f.Want("0 0", f.reach(f.draft(0, body{"segment": ofOldServer})))

	f.email("", "")
	f.marketer.Post(target+"/start", body{}, nil)
	f.await(t, target, "done map[sent:1]")
	f.smtp.Wait(t, "anna@example.net", "Unsubscribe")
}

func (f fileWorld) mergedCustomers() {
	f.Post("/v1/customers", body{"id": "twin", "kind": "individual", "name": "dora"}, nil)
	before := f.upload("More", "customer\ntwin").Header().Get("Location")
	f.Post("/v1/customers/twin/merge", body{"into": f.people["dora"].Customer, "reason": "one person"}, nil)
	f.Want("1 0", f.reach(before))
	after := f.upload("More", "customer\ntwin").Header().Get("Location")
	f.Contains(f.Page(f.marketer, after).Text(), "Matching customers 0", "Row numbers: 2")
}
