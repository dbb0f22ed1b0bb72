package tariff

import (
	"slices"
	"testing"
)

func TestTranslationsChangeNoHash(t *testing.T) {
	plain := Offering{ID: "home", Name: "Home", Recurring: EachDays(1, 30)}
	o := Offering{ID: "home", Name: "Home", Recurring: EachDays(1, 30), Names: Translations{RU: "Дом"}}
	o.Recurring[0].Names.AR = "two\nlines"
	if o.Hash() != plain.Hash() {
		t.Error("the hash has changed")
	}
	if !slices.ContainsFunc(Faults(o.Validate()), func(f *Fault) bool { return f.Path == "recurring[0].names.ar" }) {
		t.Errorf("a name of two lines gives %v", o.Validate())
	}
	plain.Name = "House"
	if plain.Translate(o.Translations()); plain.Names != (Translations{}) || plain.NamesOf(o.Recurring[0].Name) != o.Recurring[0].Names {
		t.Errorf("another version is translated as %+v", plain)
	}
}
