package console_test

import (
	"strings"
	"testing"
	"time"

	"meridian/central/base/fault"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

func TestTheRemedyForCarriedValueIsTranslated(t *testing.T) {
	t.Parallel()
	locale := web.Locale{Language: "ru", Zone: time.UTC, Context: web.Context("console")}
	r := console.Request{Context: web.WithLocale(t.Context(), locale)}
	text := r.Explain(fault.New(fault.Conflict, "amount", "", "the unused days of this fee already count towards another plan",
		"credit at most 2.40 of line 3, and give any more as goodwill"))
	if !strings.Contains(web.Plain(text), "не более 2.40 по строке 3") {
		t.Errorf("the remedy is not in Russian: %s", text)
	}
}
