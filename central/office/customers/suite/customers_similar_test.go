package suite_test

import (
	"net/url"
	"strings"
	"testing"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/customers/records"
	"meridian/central/office/testkit"
)

func TestSearchBySimilarNameAndAddress(t *testing.T) {
	t.Parallel()
	c := testkit.Start(t)
	for _, p := range [][5]string{
		{"c1", "Иванов Сергей Петрович", "north", "ул. Ленина, д. 12, кв. 5", "Тверь"},
		{"c2", "Sergei Ivanov", "south", "Ленина 5-12", "Тверь"},
		{"c3", "Yuliya Ivanova", "north", "Flat 2, 14 Mill Lane", "York"},
		{"c4", "Юлия Смирнова", "north", "улица Ленина, дом 5, квартира 7", "Москва"},
		{"c5", "محمد عبدالله الحربي", "south", "شارع الملك فهد ١٢", "الرياض"},
		{"c6", "Muhammad Khan", "north", "", ""},
		{"c7", "Mahmoud Ivanol", "north", "", ""},
	} {
		subscriber(c, p[0], p[1], p[2], nil)
		c.Post("/v1/customers/change", object{"customer": p[0], "addresses": []object{{"street": p[3], "city": p[4]}}}, nil)
	}
	inOrder := map[string]string{
		"Ivanov": "c2 c3 c1 c7", "Иванов": "c1 c2 c3", "sergey ivanov": "c2 c1", "ivanov s": "c2 c1",
		"Ivanov Sergey Petrovich": "c1", "Ivanov Sergey Olegovich": "",
		"Julia": "c3 c4", "Юлия": "c4 c3", "Mohamed": "c5 c6", "محمد": "c5 c6", "Mohammed Abdullah Al-Harbi": "c5", "محمود": "c7 c5",
		"Смирнва": "c4", "Смиррнова": "c4", "Смирнлва юлия": "c4", "Юлия Смринова": "c4", "Смринлва": "",
		"Иванов Сергей Птерович": "c1", "MuhammadKhan": "c6", "Muham mad": "c6",
		"Ленина 5": "c2 c4", "ленина 5 12": "c2 c1", "12 5 ленина": "c1 c2", "кв 7, д 5, ул Ленина": "c4", "Москва Ленина 5": "c4", "Ленина 6": "",
		"mill ln 14": "c3", "14 Mill Lane flat 3": "", "York": "", "الملك فهد 12": "c5",
	}
	for q, want := range inOrder {
		if got := strings.TrimSpace(listed(c.Client, "/v1/customers?limit=2&q="+url.QueryEscape(q))); got != want {
			t.Errorf("%q finds %q, want %q", q, got, want)
		}
	}
	finds(t, c.Client, map[string]string{"улица Ленина": "c1 c2 c4"})
	var page records.Page
	if c.Get("/v1/customers?q=mill+14", &page); page.Items[0].MatchedBy != "address" || strings.Contains(page.Items[0].Addresses[0].Street, "Mill Lane") {
		t.Errorf("an address finds %+v", page.Items)
	}
	finds(t, c.User("north", access.Agent, "north").Client, map[string]string{"Mohamed": "c6", "Ленина 5": "c4"})
	finds(t, c.User("analyst", access.Analyst).Client, map[string]string{"Mohamed": "", "Ленина 5": ""})
	var duplicates api.List[records.Duplicate]
	if c.Get("/v1/customers/c2/duplicates", &duplicates); len(duplicates.Items) > 0 {
		t.Errorf("a similar name or address makes the duplicates %+v", duplicates.Items)
	}

	// The releases kept neither sounds nor addresses.
	const terms = `SELECT word || other || customer FROM customer_terms ORDER BY 1`
	before := strings.Join(c.Texts(terms), " ")
	c.Exec(`DELETE FROM customer_terms WHERE word LIKE '$%' OR word LIKE '#%'`)
	c.Exec(`UPDATE customers SET sounded_name = ''`)
	c.Exec(`UPDATE customer_profiles SET addresses_indexed = false`)
	c.Upgrade("customers.sounds")
	c.Await("the index is complete again", func() bool { return strings.Join(c.Texts(terms), " ") == before })

	c.Post("/v1/customers/change", `{"customer":"c4","name":"Ольга Смирнова","addresses":[{"street":"Мира 1"}]}`, nil)
	finds(t, c.Client, map[string]string{"Julia": "c3", "Olga": "c4", "Ленина 5": "c2", "проспект Мира, 1": "c4"})
}
