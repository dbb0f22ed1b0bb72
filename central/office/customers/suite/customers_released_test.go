package suite_test

import (
	"encoding/json"
	"net/http"
	"testing"

	"meridian/central/office/testkit"
)

// The first release read bodies as encoding/json does: keys in any letter case, and null for an absent field.
func TestRequestsOfTheFirstReleaseStillWork(t *testing.T) {
	c := testkit.Shared(t)
	for _, test := range []struct{ path, body, name, segment string }{
		{"/v1/customers", `{"ID":"c1","Kind":"individual","NAME":"Ann","Segment":""}`, "Ann", ""},
		{"/v1/customers", `{"id":null,"kind":"company","name":"Acme","segment":null}`, "Acme", ""},
		{"/v1/customers?source=crm", `{"id":"","kind":"company","name":"Acme"}`, "Acme", ""},
		{"/v1/customers/change", `{"customer":"c1","name":null,"segment":"gold"}`, "Ann", "gold"},
		{"/v1/customers/change", `{"Customer":"c1","Name":"Anna","Segment":null}`, "Anna", "gold"},
		{"/v1/customers/change", `{"customer":"c1","segment":""}`, "Anna", ""},
	} {
		var out struct{ ID, Kind, Name, Segment string }
		got := c.Do(http.MethodPost, test.path, "", test.body)
		if err := json.Unmarshal([]byte(got.Body), &out); err != nil || got.Status != http.StatusCreated ||
			out.ID == "" || out.Kind == "" || out.Name != test.name || out.Segment != test.segment {
			t.Errorf("%s %s: %v", test.path, test.body, got)
		}
	}
	c.Refused(http.StatusBadRequest, http.MethodPost, "/v1/customers/change", `{"customer":"c1"}`)
	c.Refused(http.StatusNotFound, http.MethodPost, "/v1/customers/change", `{"customer":"nobody","name":"Ann"}`)
}
