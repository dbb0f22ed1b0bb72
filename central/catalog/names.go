package catalog

import (
	"encoding/json"
	"fmt"

	"meridian/internal/tariff"
)

// EncodeNames returns the text that is stored beside a version for its translations. It is empty without any.
func EncodeNames(o *tariff.Offering) string {
	all := o.Translations()
	if len(all) == 0 {
		return ""
	}
	text, _ := json.Marshal(all) // strings always encode
	return string(text)
}

// Decode reads a stored version, and translates it by results of EncodeNames. Later ones take precedence.
func Decode(body string, names ...string) (o tariff.Offering, err error) {
	if err := json.Unmarshal([]byte(body), &o); err != nil {
		return o, fmt.Errorf("decode a published offering: %w", err)
	}
	for _, text := range names {
		if text == "" {
			continue
		}
		var all map[string]tariff.Translations
		if err := json.Unmarshal([]byte(text), &all); err != nil {
			return o, fmt.Errorf("decode the names of offering %s: %w", o.ID, err)
		}
		o.Translate(all)
	}
	return o, nil
}
