package branches

import (
	"cmp"
	"strings"

	"golang.org/x/text/language"

	"meridian/internal/takeover/pack"
	"meridian/internal/web/lang"
)

// languageTag reads a code such as ru or ru_RU, or a name that old systems use. It returns "" for anything else.
func languageTag(text string) string {
	names := map[string]string{"english": "en", "russian": "ru", "arabic": "ar", "ukrainian": "uk"}
	tag, err := language.Parse(cmp.Or(names[strings.ToLower(text)], text))
	if err != nil || tag == language.Und {
		return ""
	}
	return cmp.Or(lang.Match(tag.String()), tag.String())
}

// keepLanguage keeps a language that Meridian lacks too, so that it applies once the operator has added it.
func (u *unit) keepLanguage(c *pack.Customer) {
	u.language = languageTag(c.Language)
	switch {
	case c.Language == "":
	case u.language == "":
		u.note(Warning, c.Origin, "a value is left out: language: not a language code", "write a code such as en, ru or ar")
	case !lang.Known(u.language):
		u.note(Warning, c.Origin, "Meridian lacks the customer's language, and uses the default one until it is added",
			"add the language before the wave")
	}
}
