package tickets

import (
	"encoding/json"
	"io/fs"
	"testing"
)

func TestLocalesHasTheReleasedFiles(t *testing.T) {
	for code, want := range map[string]string{"ru": "Обращение закрыто", "ar": "أُغلقت التذكرة"} {
		data, err := fs.ReadFile(Locales(), "locales/"+code+".json")
		if err != nil {
			t.Fatal(err)
		}
		var texts map[string]string
		if err := json.Unmarshal(data, &texts); err != nil {
			t.Fatal(err)
		}
		if got := texts["Ticket closed"]; got != want {
			t.Errorf("%s: got %q, want %q", code, got, want)
		}
		for _, shared := range []string{"Closed", "Standard", "this is not a time zone"} {
			if texts[shared] == "" {
				t.Errorf("%s lacks %q, which other features use too", code, shared)
			}
		}
	}
}
