//meridian:norace

package normal

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestWords(t *testing.T) {
	for name, want := range map[string]string{
		"  Anna-Maria O’Brien ": "anna maria obrien", "JOSÉ Weiß Łukasz İpek": "jose weiss lukasz ipek", "Ёлкин ФЁДОР": "елкин федор",
		"إِبْرَاهِيم مصطفى": "ابراهيم مصطفي", "فاطمـــة الزهراء": "فاطمه زهرا", "عبدالرحمن": "عبد رحمن", "عبد الرحمن": "عبد رحمن",
		"Shop ١٢۳": "shop 123", "ﻣﺤﻤﺪ": "محمد", "<>%_'": "",
	} {
		if got := strings.Join(Words(name), " "); got != want {
			t.Errorf("%q gives %q, want %q", name, got, want)
		}
	}
}

func TestSamePhone(t *testing.T) {
	for _, c := range []struct {
		stored, typed string
		same          bool
	}{
		{"+79161234567", "8 (916) 123-45-67", true}, {"89161234567", "+7 916 1234567", true}, {"+447700900123", "011 44 7700 900123", true},
		{"07700900123", "+44 (0)7700 900123", true}, {"+375291234567", "8 029 123 45 67", true}, {"+966501234567", "٠٥٠١٢٣٤٥٦٧", true},
		{"+79161234567", "4567", true}, {"+79161234567", "567", false}, {"+79161234567", "+7 926 123 45 67", false}, {"+79161234567", "+1 916 123 4567", false},
	} {
		if digits, ok := Digits(c.typed); !ok || SamePhone(c.stored, digits) != c.same {
			t.Errorf("%+v", c)
		}
	}
}

func TestCheckDigitCatchesEveryWrongDigit(t *testing.T) {
	if got := WithCheckDigit(7992739871); got != 79927398713 { // the usual example of the Luhn algorithm
		t.Fatal(got)
	}
	right := strconv.FormatInt(WithCheckDigit(10234), 10)
	for i := range right {
		for d := '0'; d <= '9'; d++ {
			typed := right[:i] + string(d) + right[i+1:]
			if _, ok := AccountNumber(typed); ok != (typed == right) {
				t.Errorf("%s is accepted: %v", typed, ok)
			}
		}
	}
}

func FuzzNames(f *testing.F) {
	for _, seed := range []string{"Anna Anna Lee", "Ёлкин Фёдор", "عبدالله الحسن", "ǅ ﬁ ㍿ 𝟘", "\xff\x00"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, name string) {
		words := Words(name)
		for _, word := range words {
			// The index relies on words sorting after a space and after the marks of other terms.
			if word == "" || !utf8.ValidString(word) || strings.ContainsFunc(word, func(r rune) bool { return r < '0' || r == utf8.MaxRune }) {
				t.Fatalf("%q has the word %q", name, word)
			}
		}
		reversed := slices.Clone(words)
		slices.Reverse(reversed)
		if len(words) > MaxWords || Matches(words, reversed) != (len(words) > 0) {
			t.Fatalf("%q is not found by its own words", name)
		}
		if first := LongestFirst(words); len(first) > 1 && !slices.Contains(Pairs(words), [2]string{first[0], first[1]}) {
			t.Fatalf("%q lacks a pair", name)
		}
	})
}

func FuzzContacts(f *testing.F) {
	for _, seed := range []string{"+44 (0)7700 900123", "٠٥٠١٢٣٤٥٦٧", "Ann@example.com", `"a b"@c.d`, "102343", "0"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if phone, ok := Phone(text); ok {
			digits, _ := Digits(text)
			if again, _ := Phone(phone); again != phone || !SamePhone(phone, digits) || strings.Contains(MaskPhone(phone), digits) {
				t.Fatalf("%q gives the phone number %q", text, phone)
			}
		}
		if email, ok := Email(text); ok {
			if again, _ := Email(email); again != email || strings.ContainsAny(email, "\r\n<> ") || !utf8.ValidString(MaskEmail(email)) {
				t.Fatalf("%q gives the address %q", text, email)
			}
		}
		if n, ok := AccountNumber(text); ok && WithCheckDigit(n/10) != n {
			t.Fatalf("%q gives the account number %d", text, n)
		}
		if code := Code(text); !utf8.ValidString(code) || strings.Contains(code, " ") {
			t.Fatalf("%q gives the code %q", text, code)
		}
	})
}
