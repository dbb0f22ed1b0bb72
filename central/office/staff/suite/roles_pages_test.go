package suite_test

import (
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/testkit"
)

//meridian:deep
//meridian:norace
func TestAdminManagesUsersAndRolesInTheBrowser(t *testing.T) {
	c := testkit.Start(t)
	c.Post("/v1/users", `{"login":"olga","role":"cashier","name":"Ольга Смирнова","email":"olga@example.com","regions":["north"]}`, nil)
	c.Post("/v1/users", `{"login":"omar","role":"noc","name":"عمر الحسن"}`, nil)
	b := c.Browser(access.Admin)

	b.Open("/console/roles")
	b.Check("roles")
	b.Click("Cashier")
	b.Check("role")
	b.Click("Copy")
	b.Check("role-form")
	b.Fill("Role name", "senior-cashier")
	b.Tick("Reverse payments", true)
	b.Fill("Payment limit", "lots")
	b.Click("Save")
	b.See("Not a valid amount")
	b.Fill("Payment limit", "2500")
	b.Click("Save")
	b.See("The role was created.", "Reverse payments", "2,500.00")

	b.Open("/console/users/new")
	b.Check("user-form")
	const name = `<script>alert(1)</script>`
	b.Fill("Login", "olga")
	b.Fill("Name", name)
	b.Tick("senior-cashier", true)
	b.Tick("south", true)
	b.Click("Create the user")
	b.See("The login is taken")
	b.Fill("Login", "a/b?c")
	b.Click("Create the user")
	b.See("The user was created.")

	b.Open("/console/users")
	b.Check("users")
	b.Click(name)
	b.See("senior-cashier", "south")
	b.Check("user")
	b.Click("New API token")
	b.Check("user-token")
	b.Click("New API token")
	b.See("Copy the token now.")
	b.Axe()
	client := testkit.NewClient(t, c.URL, b.Eval(`document.querySelector("pre").textContent.trim()`))
	client.Get("/v1/customers", nil)

	b.Click("Done")
	b.Click("Edit")
	b.Tick("Marketer", true)
	b.Click("Save")
	client.Refused(403, get, "/v1/customers", nil)
	b.Click("Disable")
	b.Click("Disable")
	b.See("The user is disabled.")
	client.Refused(401, get, "/v1/me", nil)
}
