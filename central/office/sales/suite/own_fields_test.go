package suite_test

import (
	"fmt"
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/testkit"
)

func TestOwnFieldsFromImportToErasure(t *testing.T) {
	t.Parallel()
	w := testkit.StartWithFields(t)
	body := func(path string) string { return w.Do("GET", path, "", nil).Body }
	row := `{"rows":[{"name":"Ann Lee","login":"ann","password":"secret","offering":"metered","region":"north","customer_id":"ann",
		"subscription_id":"line","fields":{"floor":"03","word":"Swordfish","laid":"31.12.2026","door":"K4711Z"}}]}`
	w.Contains(w.Do("POST", "/v1/imports/subscribers/check", "", strings.Replace(row, "03", "top", 1)).Body,
		"fields.floor", "not a number")
	w.Post("/v1/imports/subscribers", row, nil)
	w.Post("/v1/customers", `{"id":"twin","kind":"individual","name":"Ann Lee","fields":{"floor":"4","word":"Tuna"}}`, nil)
	w.Refused(400, "POST", "/v1/customers/change", `{"customer":"twin","fields":{"laid":"2026-01-01"}}`)
	w.Refused(400, "GET", "/v1/customers?fields=flor%3D3", nil)
	w.Refused(400, "POST", "/v1/own-fields", `{"key":"word","name":"Code word","of":"customer","kind":"text"}`)

	for _, query := range []string{"fields=floor%3D3.0", "fields=word%3Dswordfish%0Alaid%3D2026-12-31", "q=swordfish",
		"q=k4711z"} {
		w.Equal(query, w.IDsAt("/v1/customers?"+query), "ann")
	}
	w.Want("line |", w.IDsAt("/v1/subscriptions?fields=floor%3D3"), "|"+w.IDsAt("/v1/subscriptions?fields=floor%3D4"))
	w.Post("/v1/roles", `{"name":"reader","permissions":["customers:read"]}`, nil)
	w.User("reader", "reader").Refused(403, "GET", "/v1/customers?fields=word%3Dtuna", nil)
	w.Contains(body("/v1/customers/ann"), `"floor":"3"`, `"laid":"2026-12-31"`, `"word":"•••"`, `"door":"•••"`)
	w.Contains(body("/v1/customers/ann/personal")+body("/v1/subscriptions/line/personal"), "Swordfish", "K4711Z")
	w.Contains(body("/v1/customers/ann/export"), "Swordfish", "K4711Z")
	stored := w.Texts(`SELECT word FROM customer_terms UNION ALL SELECT plain FROM service_fields`)
	w.Lacks(strings.ToLower(fmt.Sprint(stored, body("/v1/audit?limit=100"))), "swordfish", "k4711z", "tuna")

	const merge = `{"into":"twin","reason":"one person"}`
	w.Refused(409, "POST", "/v1/customers/ann/merge", merge)
	w.Post("/v1/customers/change", `{"customer":"twin","fields":{"word":""}}`, nil)
	w.Post("/v1/customers/ann/merge", merge, nil)
	w.Want("twin", w.IDsAt("/v1/customers?fields=floor%3D4%0Aword%3Dswordfish%0Adoor%3Dk4711z"))

	w.Exec(`UPDATE subscriptions SET terminated = TRUE, closed_at = 1 WHERE id = 'line'`)
	w.Post("/v1/customers/twin/erase", "{}", nil)
	w.Lacks(body("/v1/customers/twin")+body("/v1/subscriptions/line/personal"), "floor", "word", "laid", "door")
	w.Want("0", w.Number(`SELECT count(*) FROM customer_terms WHERE substr(word, 1, 1) IN ('%', '&')`))
}

//meridian:deep
func TestBrowserOwnFields(t *testing.T) {
	t.Parallel()
	w := testkit.StartWithFields(t)
	ann := w.Subscriber("Ann Lee", "ann", "north", "10")
	w.Subscriber("Bob Ray", "bob", "north", "10")
	b := w.Browser(access.Admin)
	b.Open("/console/own-fields")
	b.Click("Add a field")
	for label, value := range map[string]string{"Field name": "Building", "Key": "building",
		"Kind": "Choice from a list", "Choices": "House\n=Flat"} {
		b.Fill(label, value)
	}
	b.Click("Save")
	b.Check("own-fields")
	b.Open("/console/customers/" + ann.Customer + "/edit")
	b.Fill("Building", "=Flat")
	b.Fill("Code word", "Swordfish")
	b.Click("Save")
	b.See("=Flat")
	b.NotSee("Swordfish")
	b.Click("ann")
	b.Fill("Laid on", "2020-05-01")
	b.Click("Save")
	b.See("1 May 2020")
	b.Check("own-values")
	b.Open("/console/customers?fields.building=%3DFlat")
	b.See("Ann Lee")
	b.NotSee("Bob Ray")
	b.Check("own-filter")
	w.Contains(b.Download("CSV"), "Building", "'=Flat", "•••")
}
