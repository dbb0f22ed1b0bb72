package acceptance

import (
	"strings"
)

// integrate makes the calls with which the API's page begins.
func integrate(h *host) {
	for _, block := range shellBlocks(h.t, "docs/reference/api.md") {
		h.run(block)
	}
	h.statementIs("nora", "0.00", "25.00")
	(&careDesk{host: h}).login("nora", "nora-password", "Access-Accept")
	h.refuses("meridian ctl api GET v1/customers", "begin it with a slash")
	h.refuses("meridian ctl api DELETE /v1/customers", "use GET or POST")
	h.refuses(`echo '{"colour": 1}' | meridian ctl api POST /v1/customers --data @-`, "colour")
}

// speakFrench checks the language that docs/admin/languages.md adds with a file.
func speakFrench(h *host) {
	var invoices struct{ Items []struct{ ID, Total string } }
	if err := h.decode("meridian ctl invoice list", &invoices); err != nil {
		h.t.Fatal(err)
	}
	var pdf string
	for _, v := range invoices.Items {
		if v.Total == "0.50" {
			pdf = "meridian ctl api GET /v1/invoices/" + v.ID + "/pdf?lang="
		}
	}
	for _, c := range []struct {
		command string
		want    []string
	}{
		{"curl -sL -H 'Accept-Language: fr-FR' 127.0.0.1:8080/console/", []string{"Se connecter", "Français", "Password"}},
		{pdf + "fr | pdftotext - -", []string{"Facture", "0,50"}},
		{"meridian ctl api GET /v1/notification-topics", []string{"Bonjour {name},"}},
		{"meridian ctl api GET /v1/contract-templates/fr", []string{"{customer}"}},
		{`meridian ctl api POST /v1/users/admin --data '{"language": "fr"}'`, []string{`"fr"`}},
	} {
		got := h.run(c.command)
		for _, want := range c.want {
			if !strings.Contains(got, want) {
				h.t.Errorf("%s: no %q in %.2000s", c.command, want, got)
			}
		}
	}
	h.refuses(pdf+"de", "en, ru, ar, fr")
}
