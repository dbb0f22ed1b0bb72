package catalog

import (
	"encoding/json"
	"fmt"
	"strings"

	"meridian/internal/pure/tariff"
)

// EncodeNames returns the text that is stored beside a version for its translations and minimum terms. It is empty
// without any.
func EncodeNames(o *tariff.Offering) string {
	all := map[string]any{}
	for key, names := range o.Translations() {
		all[key] = names
	}
	for key, term := range termsOf(o) {
		if term.Months > 0 {
			all[key] = term
		}
	}
	if len(all) == 0 {
		return ""
	}
	text, _ := json.Marshal(all) // strings and numbers always encode
	return string(text)
}

// Decode reads a stored version, and translates it by results of EncodeNames. Later ones take precedence. The first
// is the version's own, and gives its minimum terms.
func Decode(body string, names ...string) (o tariff.Offering, err error) {
	if err := json.Unmarshal([]byte(body), &o); err != nil {
		return o, fmt.Errorf("decode a published offering: %w", err)
	}
	for i, text := range names {
		if text == "" {
			continue
		}
		var all map[string]tariff.Translations
		if err := json.Unmarshal([]byte(text), &all); err != nil {
			return o, fmt.Errorf("decode the names of offering %s: %w", o.ID, err)
		}
		if o.Translate(all); i > 0 || !strings.Contains(text, termKey) {
			continue
		}
		var stored map[string]tariff.Term
		if err := json.Unmarshal([]byte(text), &stored); err != nil {
			return o, fmt.Errorf("decode the minimum terms of offering %s: %w", o.ID, err)
		}
		for key, term := range termsOf(&o) {
			*term = stored[key]
		}
	}
	return o, nil
}

// termKey, with a promotion's id or alone, is the stored key of a term. Earlier releases read it as an unused name.
const termKey = "term/"

func termsOf(o *tariff.Offering) map[string]*tariff.Term {
	all := map[string]*tariff.Term{termKey: &o.Term}
	for i := range o.Promotions {
		all[termKey+o.Promotions[i].ID] = &o.Promotions[i].Term
	}
	return all
}
