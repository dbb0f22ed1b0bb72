//meridian:norace

package payref

import "testing"

func TestFit(t *testing.T) {
	const name = "Мороз Іван Петрович"
	for text, want := range map[string]int{
		"платник МОРОЗ ІВАН ПЕТРОВИЧ": 6, "Іван Мороз за інтернет": 4, "Мороз І.П. оплата": 4, "І.П. Мороз": 4, "Мороз І.": 3,
		"Мороз П.І.": 0, "Мороз І.О.": 0, "Бойко Іван Петрович": 0, "Мороз": 0, "М.І.П.": 0, "": 0,
	} {
		if got := Fit(text, name); got != want {
			t.Errorf("%q fits with %d, want %d", text, got, want)
		}
	}
}

func FuzzFit(f *testing.F) {
	f.Add("Müller J. und A.B.C. GmbH", "Jörg Müller")
	f.Fuzz(func(t *testing.T, text, name string) {
		if got := Fit(text, name); got != 0 && got < 3 {
			t.Errorf("%q fits %q with %d, which is less than a word and an initial", text, name, got)
		}
	})
}
