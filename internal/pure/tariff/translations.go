package tariff

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// maxTranslation bounds a translated name, in characters.
const maxTranslation = 200

// Translations are what readers see in place of the name of an offering or of one of its parts. They are no part of
// the offering's JSON, so they change no hash and never reach a region. The centre stores them beside the version.
type Translations struct {
	EN string `json:"en,omitempty"`
	RU string `json:"ru,omitempty"`
	AR string `json:"ar,omitempty"`
}

// In returns the name in a language, or "".
func (t Translations) In(language string) string {
	switch language {
	case "en":
		return t.EN
	case "ru":
		return t.RU
	case "ar":
		return t.AR
	}
	return ""
}

// named is the offering itself, whose list is empty, or one of its parts.
type named struct {
	list  string
	index int
	name  string
	names *Translations
}

// key leaves out the place of a bundle's fee, which a new version may change.
func (n named) key() string { return n.list[strings.LastIndexByte(n.list, '.')+1:] + "/" + n.name }

// named lists all that can be translated: the charges first, and the offering last.
func (o *Offering) named() []named {
	var all []named
	for i := range o.Recurring {
		all = append(all, named{"recurring", i, o.Recurring[i].Name, &o.Recurring[i].Names})
		for k := range o.Recurring[i].Parts {
			p := &o.Recurring[i].Parts[k]
			all = append(all, named{"recurring[" + strconv.Itoa(i) + "].parts", k, p.Name, &p.Names})
		}
	}
	for i := range o.OneTime {
		all = append(all, named{"one_time", i, o.OneTime[i].Name, &o.OneTime[i].Names})
	}
	for i := range o.Usage {
		all = append(all, named{"usage", i, o.Usage[i].Name, &o.Usage[i].Names})
	}
	for i := range o.Allowances {
		all = append(all, named{"allowances", i, o.Allowances[i].Name, &o.Allowances[i].Names})
	}
	for i := range o.Promotions {
		all = append(all, named{"promotions", i, o.Promotions[i].Name, &o.Promotions[i].Names})
	}
	return append(all, named{"", 0, o.Name, &o.Names})
}

// NamesOf returns the translations of the charge, allowance or promotion that has a name. o may be nil.
func (o *Offering) NamesOf(part string) Translations {
	if o == nil {
		return Translations{}
	}
	for _, n := range o.named() {
		if n.list != "" && n.name == part {
			return *n.names
		}
	}
	return Translations{}
}

// Translations returns all of the offering's translations, for Translate. The keys are stored.
func (o *Offering) Translations() map[string]Translations {
	all := map[string]Translations{}
	for _, n := range o.named() {
		if *n.names != (Translations{}) {
			all[n.key()] = *n.names
		}
	}
	return all
}

// Translate takes from the Translations of any version those for the names that this version has.
func (o *Offering) Translate(all map[string]Translations) {
	if len(all) == 0 {
		return
	}
	for _, n := range o.named() {
		if names, ok := all[n.key()]; ok {
			*n.names = names
		}
	}
}

func (o *Offering) translations(c check) {
	for _, n := range o.named() {
		for _, language := range [...]string{"en", "ru", "ar"} {
			text, at := n.names.In(language), c
			if text == "" {
				continue
			}
			if n.list != "" {
				at = c.in(n.list+"[%d]", n.index)
			}
			ok := strings.TrimSpace(text) != "" && utf8.RuneCountInString(text) <= maxTranslation && !strings.ContainsFunc(text, unicode.IsControl)
			at.need(ok, "names."+language, text, "write one line of 1 to 200 characters")
		}
	}
}
