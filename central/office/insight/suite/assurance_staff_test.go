package suite_test

import "testing"

func TestAssuranceListsWhoMaySignInToRouters(t *testing.T) {
	t.Parallel()
	w := newAssuranceWorld(t)
	w.line("engineer", "metered")
	w.line("customer", "home")
	w.settle()
	w.Post("/v1/radius/attributes", body{"offering": "metered", "attributes": []string{"Service-Type = Administrative-User"}}, nil)
	w.Post("/v1/radius/attributes", body{"offering": "home", "attributes": []string{"Service-Type = Framed-User"}}, nil)
	var listed []string
	for _, c := range w.run() {
		if c.Rule == "staff-sign-in" {
			listed = append(listed, c.Subject)
		}
	}
	w.Equal("the services listed", listed, []string{"engineer"})
}
