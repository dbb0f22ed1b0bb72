package web

import (
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"meridian/internal/web/lang"
)

const glossaryPage = "docs/reference/glossary.md"

// ownWording lists the texts that need not follow the glossary, by their context.
var ownWording = map[string][]string{
	"invoiceforms":    {"Bank account"}, // Invoices print the form that banks use.
	"selfcare/wallet": {"Dispute"},      // It is a button, so a verb.
	"": {
		"Chart of accounts", "Correspondent account",
		// A fiscal receipt has its legal name in Russian.
		"For a shop with fiscal receipts. This rate is for top-ups; an invoice has its own.", "Send no receipts",
		"VAT of receipts", "this gateway sends no fiscal receipts", "the receipt needs the customer's e-mail address",
	},
}

// TestGlossary holds every translation of the tree to the glossary's table.
func TestGlossary(t *testing.T) {
	for _, problem := range checkGlossary(t, os.DirFS("../.."), lang.Of("ru").Catalog(), lang.Of("ar").Catalog()) {
		t.Error(problem)
	}
}

func TestGlossaryCheckFindsMistakes(t *testing.T) {
	file := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text)} }
	got := checkGlossary(t, fstest.MapFS{
		glossaryPage: file(`| English | Russian | Arabic | not |
| --- | --- | --- | --- |
| account | лицевой счёт | الحساب | счёт |
| alarm | авария | الإنذار | |
| invoice | счёт | الفاتورة | |
| outage | авария | الانقطاع | عطل |
`),
	}, catalogOf(t, "ru", "Account", "Счёт", "Invoice", "Счёт", "{n} accounts", "{n} счетов",
		"Close the account", "Закрыть лицевой счёт", "Invoice the account", "Выставить счёт"),
		catalogOf(t, "ar", "Account", "حساب", "End the outage", "إنهاء العطل", "No outage", "لا انقطاع"))
	want := []string{
		`builtin/ar.po: "End the outage" is "إنهاء العطل": for "outage" write "الانقطاع", not "عطل"`,
		`builtin/ru.po: "Account" is "Счёт": write "лицевой счёт", or give the English text another name`,
		`builtin/ru.po: "{n} accounts" is "{n} счетов": for "account" write "лицевой счёт", not "счёт"`,
		glossaryPage + `: "alarm" and "outage" are both "авария": choose another word for one`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// term is a row of the glossary's table.
type term struct {
	names   []string          // in English
	pattern *regexp.Regexp    // finds a name or its plural
	right   map[string]string // by language
	wrong   []string          // beginnings of words, in both languages
}

func readGlossary(t *testing.T, tree fs.FS) []term {
	page, err := fs.ReadFile(tree, glossaryPage)
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(page), "| English | Russian | Arabic | not |\n| --- | --- | --- | --- |\n")
	list := func(cell string) []string { return strings.Split(strings.TrimSpace(cell), ", ") }
	var terms []term
	for line := range strings.Lines(table) {
		cells := strings.Split(line, "|")
		if len(cells) == 1 {
			break
		}
		if len(cells) != 6 {
			t.Fatalf("%s: the row %q needs four cells", glossaryPage, line)
		}
		names := list(cells[1])
		terms = append(terms, term{
			names:   names,
			pattern: regexp.MustCompile(`(?i)\b(` + strings.Join(names, "|") + `)s?\b`),
			right:   map[string]string{"ru": strings.TrimSpace(cells[2]), "ar": strings.TrimSpace(cells[3])},
			wrong:   slices.DeleteFunc(list(cells[4]), func(word string) bool { return word == "" }),
		})
	}
	if len(terms) == 0 {
		t.Fatalf("%s has no table with the columns English, Russian, Arabic and not", glossaryPage)
	}
	return terms
}

func checkGlossary(t *testing.T, tree fs.FS, catalogs ...*lang.File) []string {
	terms := readGlossary(t, tree)
	var problems []string
	for i, a := range terms {
		for _, b := range terms[i+1:] {
			for lang, word := range a.right {
				if folded(word) == folded(b.right[lang]) {
					problems = append(problems, fmt.Sprintf("%s: %q and %q are both %q: choose another word for one",
						glossaryPage, a.names[0], b.names[0], word))
				}
			}
		}
	}
	for _, f := range catalogs {
		for _, e := range f.Entries {
			if e.OffPage() || slices.Contains(ownWording[e.Context], e.Text()) {
				continue
			}
			for _, translated := range e.Forms {
				if remedy := misworded(terms, f.Language, e.Text(), translated); remedy != "" {
					problems = append(problems,
						fmt.Sprintf("builtin/%s.po: %q is %q: %s", f.Language, e.Text(), translated, remedy))
				}
			}
		}
	}
	slices.Sort(problems)
	return problems
}

// misworded returns what to write if the translation departs from the glossary, or else "".
func misworded(terms []term, lang, text, translated string) string {
	words, english := folded(translated), placeholder.ReplaceAllString(text, "")
	for _, a := range terms {
		if slices.ContainsFunc(a.names, func(name string) bool { return strings.EqualFold(name, text) }) && words != folded(a.right[lang]) {
			return fmt.Sprintf("write %q, or give the English text another name", a.right[lang])
		}
	}
	for _, a := range terms {
		for _, wrong := range a.wrong {
			if !hasWord(words, folded(wrong)) || !a.pattern.MatchString(english) || hasWord(words, a.stem(lang)) {
				continue
			}
			// The word may stand for another term of the text, or be part of a longer term.
			if !slices.ContainsFunc(terms, func(b term) bool {
				right := folded(b.right[lang])
				longer := strings.Contains(right, " ") && hasWord(words, b.stem(lang))
				return b.names[0] != a.names[0] && hasWord(right, folded(wrong)) && (longer || b.pattern.MatchString(english))
			}) {
				return fmt.Sprintf("for %q write %q, not %q", a.names[0], a.right[lang], wrong)
			}
		}
	}
	return ""
}

// stem returns the first word of the term's translation without the letters that its other forms change.
func (a term) stem(lang string) string {
	first, _, _ := strings.Cut(folded(a.right[lang]), " ")
	return strings.TrimRight(first, "аеиойыьяة")
}

var (
	arabicVowels  = regexp.MustCompile(`[\x{064B}-\x{0652}]`)
	arabicArticle = regexp.MustCompile(`(^| )(?:[وفبك]?ال|و?لل)`)
	separators    = regexp.MustCompile(`[^\pL]+`)
)

// folded returns the words of text in lower case, without Arabic vowel signs and articles, and with е for ё.
func folded(text string) string {
	text = arabicVowels.ReplaceAllString(strings.ReplaceAll(strings.ToLower(text), "ё", "е"), "")
	return strings.TrimSpace(arabicArticle.ReplaceAllString(separators.ReplaceAllString(text, " "), "$1"))
}

func hasWord(words, beginning string) bool { return strings.Contains(" "+words, " "+beginning) }
