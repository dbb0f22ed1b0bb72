package notify

import (
	"strings"
	"testing"

	"meridian/central/office/kit/events"
	"meridian/internal/pure/tariff"
)

func TestMessagesNameThePlanInTheirLanguage(t *testing.T) {
	f := facts{
		Event: &events.Event{Data: map[string]string{"metric": "remaining", "on": "bundle", "quantity": "5", "unit": "events"}},
		offering: tariff.Offering{Name: "Family", Names: tariff.Translations{RU: "Семейный"},
			Allowances: []tariff.Allowance{{Name: "bundle", Names: tariff.Translations{RU: "пакет"}}}},
	}
	for language, want := range map[string][2]string{"ru": {"Семейный", "пакет"}, "ar": {"Family", "bundle"}} {
		if v := f.values(language); v["plan"] != want[0] || !strings.Contains(v["usage"], want[1]) {
			t.Errorf("%s: the plan is %q, and the usage %q", language, v["plan"], v["usage"])
		}
	}
}
