package suite_test

import (
	"testing"
	"time"

	"meridian/central/core/access"
	"meridian/central/office/takeover/branches"
	"meridian/central/office/testkit"
	"meridian/internal/takeover/survey"
)

//meridian:deep
func TestBrowserMappingAsksAboutEndsAndKeepsOwnFields(t *testing.T) {
	c := testkit.StartWithFields(t)
	f := newBranch(t, c.Centre, "lake")
	b := c.Browser(access.Admin)
	b.Open(lakePage + "/extract")
	b.Attach("clients.csv", []byte("Login,Password,Name,Balance,Email,Paid until,Code,Cable\nann,secret,Ann Lee,50,NULL,\\N,Swordfish,1 May 2020\n"))
	runStep(b, "Upload the package")
	for label, answer := range map[string]string{"Currency": "EUR", "Time zone": "UTC", "Code": "fields.word", "Cable": "fields.laid"} {
		b.Fill(label, answer)
	}
	b.Click("Save the mapping")
	b.See("This needs your answer.")
	b.Fill("The date in Paid until is", "last_covered_day")
	runStep(b, "Save the mapping")
	var saved survey.TableSurvey
	f.Get(f.path+"/tables", &saved)
	f.Want(`[NULL \N] last_covered_day`, saved.Mapping.Empty, saved.Mapping.Files[0].Columns[5].End)
	f.Post(f.path+"/plans", branches.MapRequest{Plan: list[branches.Plan](f, f.path+"/plans")[0].Key, Offering: "home"}, nil)
	f.run("/checks", "{}")
	f.waiveAll()
	f.run("/waves", everyone)
	f.Want(f.Text(`SELECT id FROM subscriptions WHERE login = 'ann'`),
		f.IDsAt("/v1/subscriptions?fields=word%3Dswordfish%0Alaid%3D2020-05-01"))
}

func TestStatementOfTheLiveBranchHasDiscountsAndTax(t *testing.T) {
	t.Parallel()
	f := newBranch(t, testkit.Start(t).Centre, "net")
	f.upload(spreadsheets(",", "accounts", "id,customer,postpaid,credit_limit\n1,1,yes,50", "plans", "id,price\n1,10",
		"subscriptions", "id,account,plan,login,password\n1,1,1,half,pw"))
	f.Post(f.path+"/plans/grandfather", "{}", nil)
	f.Post("/v1/billing/tax/default", `{"country":"GB","percent":"20","existing":true}`, nil)
	f.Post("/v1/billing/tax/net-prices", body{"offering": list[branches.Plan](f, f.path+"/plans")[0].Offering, "net": true}, nil)
	f.run("/waves", everyone)
	f.respond()
	f.Post("/v1/subscriptions/"+f.Text(`SELECT id FROM subscriptions WHERE login = 'half'`)+"/discounts",
		body{"percent": "50", "until": time.Now().AddDate(0, 6, 0).Format(time.DateOnly), "reason": "loyal"}, nil)
	live := f.run("/statements", "{}").Result.Statements[1].Values
	f.Want("12.00 6.00", live["listed"], live["agreed"])
}
