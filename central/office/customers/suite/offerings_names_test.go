package suite_test

import (
	"strings"
	"testing"

	"meridian/central/core/access"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/testkit"
)

func TestNamesAreTranslatedAtTheCentreOnly(t *testing.T) {
	c := testkit.Shared(t)
	const plan = `{id: night, name: Night, currency: EUR, service: internet, overrun: absorbed, profile: {session_limit: 1, interim: 60s},
		recurring: [{name: line, price: 9.00, every: month}]}`
	translated := strings.NewReplacer("name: Night,",
		"name: Night, names: {ru: Сова, ar: السهران}, valid_from: \"2099-01-01T00:00:00Z\",", "name: line,",
		"name: line, names: {ru: линия},")
	c.Post("/v1/offerings", strings.ReplaceAll(plan, "\t", " "), nil)
	c.Post("/v1/offerings", strings.ReplaceAll(translated.Replace(plan), "\t", " "), nil)
	subscriber(c, "owl", "Olive Lee", "north", nil)
	c.Exec(`UPDATE subscriptions SET offering = 'night' WHERE id = 'owl'`)

	var got offerings.Published
	c.Get("/v1/offerings/night", &got)
	if got.Name != "Night" || !strings.Contains(got.YAML, "ru: Сова") || !strings.Contains(strings.Join(got.Changes, "\n"), "Russian name") {
		t.Errorf("it is read back as %+v", got)
	}
	if tables := traces(c, "السهران"); strings.Contains(strings.Join(tables, " "), "feed") ||
		len(c.Texts(`SELECT id FROM offerings WHERE body LIKE '%Сова%'`)) > 0 {
		t.Errorf("a translation is in %v, or in a version's body", tables)
	}

	// The newest version's translations apply at once, although the first version is still in force.
	agent := c.User("polyglot", access.Admin)
	for language, want := range map[string]string{"en": "Night", "ru": "Сова", "ar": "السهران"} {
		agent.Principal.Language = language
		for _, page := range []string{"/console/customers/owl", "/console/catalog?q=Сова", "/console/subscriptions"} {
			if text := c.Page(agent, page).Text(); !strings.Contains(text, want) || language != "en" && strings.Contains(text, "Night") {
				t.Errorf("%s in %s: %s", page, language, text)
			}
		}
	}
	if text := c.Page(agent, "/console/catalog/drafts/new?from=night").Body; !strings.Contains(text, `value="линия"`) {
		t.Errorf("the form of a new version lacks the translations: %s", text)
	}
}
