package normal

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// Address is a postal address, or a part of one, as it is compared.
type Address struct {
	Words   []string // without those such as street and house
	Numbers []string // in their order, without Flat
	Flat    string   // the number after a word such as flat
}

// Limits of the index rows of one address.
const (
	maxStreetWords   = 6
	maxStreetNumbers = 4
	postcodeDigits   = 5 // and more
)

var (
	flatWords   = wordSet(`flat apt apartment unit suite ste room office wohnung whg kv кв квартира оф офис комната комн пом شقة مكتب`)
	streetKinds = wordSet(`street st str strasse road rd avenue ave av lane ln drive dr boulevard blvd square sq place pl court ct
		highway hwy terrace crescent ulitsa ul prospekt pr pereulok per улица ул проспект пр просп пркт переулок пер бульвар бул бр
		площадь пл шоссе ш набережная наб проезд микрорайон мкр мкрн شارع ش طريق حي ميدان`)
	fillers = wordSet(`house building bldg block floor no nr number the of nd th dom d дом д корпус корп к строение стр с этаж эт
		город г поселок пос село деревня область обл район т кт я й го عمارة مبنى بناية منزل رقم دور طابق مدينة`)

	lettersOrDigits = regexp.MustCompile(`[0-9]+|[^0-9]+`)
	germanStreet    = regexp.MustCompile(`^(.{3,}?)(?:strasse|str)$`)
)

func wordSet(text string) map[string]bool {
	set := map[string]bool{}
	for _, word := range allWords(text) {
		set[word] = true
	}
	return set
}

// ReadAddress folds an address like a name, and takes numbers and letters apart.
func ReadAddress(text string) (a Address) {
	var kind string
	flat := false
	for _, word := range allWords(text) {
		for _, part := range lettersOrDigits.FindAllString(word, -1) {
			switch {
			case part[0] <= '9' && flat && a.Flat == "":
				a.Flat = number(part)
			case part[0] <= '9':
				a.Numbers = append(a.Numbers, number(part))
			case flatWords[part]:
				flat = true
				continue
			case fillers[part]:
				continue
			case !streetKinds[part]:
				a.Words = append(a.Words, germanStreet.ReplaceAllString(part, "$1"))
			case len(part) > len(kind):
				kind = part
			}
			flat = false
		}
	}
	if len(a.StreetWords()) == 0 && utf8.RuneCountInString(kind) > 3 { // it is the name, as in Набережная улица
		a.Words = append(a.Words, kind)
	}
	return a
}

func number(digits string) string {
	return strings.TrimLeft(digits[:len(digits)-1], "0") + digits[len(digits)-1:]
}

// StreetWords returns the words by which the address is indexed or looked up.
func (a Address) StreetWords() []string {
	return firstDistinct(a.Words, maxStreetWords, func(word string) bool { return utf8.RuneCountInString(word) > 1 })
}

// StreetNumbers returns the numbers by which the address is indexed or looked up.
func (a Address) StreetNumbers() []string {
	return firstDistinct(a.allNumbers(), maxStreetNumbers, func(n string) bool { return len(n) < postcodeDigits })
}

func (a Address) allNumbers() []string {
	if a.Flat == "" {
		return slices.Clone(a.Numbers)
	}
	return append(slices.Clone(a.Numbers), a.Flat)
}

func firstDistinct(list []string, limit int, wanted func(string) bool) (out []string) {
	for _, text := range list {
		if len(out) < limit && wanted(text) && !slices.Contains(out, text) {
			out = append(out, text)
		}
	}
	return out
}

// Fits reports whether a typed address is a part of a stored one: street is its street, house and flat, and town its
// city and postcode. inOrder is false if the numbers were typed in another order, so that house and flat may be swapped.
func (a Address) Fits(street, town Address) (ok, inOrder bool) {
	if !Matches(slices.Concat(street.Words, town.Words), a.Words) {
		return false, false
	}
	typed, free := a.allNumbers(), street.allNumbers()
	if street.Flat != "" && (a.Flat != "" || len(typed) == 1) { // a number that stands alone is the house's
		if a.Flat != "" && a.Flat != street.Flat {
			return false, false
		}
		typed, free = a.Numbers, slices.Clone(street.Numbers)
	}
	own, last := len(free), -1
	free, inOrder = append(free, town.allNumbers()...), true
	for _, n := range typed {
		i := slices.Index(free, n)
		if i < 0 {
			return false, false
		}
		if free[i] = ""; i < own {
			inOrder, last = inOrder && i > last, i
		}
	}
	return true, inOrder
}
