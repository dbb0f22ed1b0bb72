package lang

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/leonelquinteros/gotext/plurals"
	"golang.org/x/text/language"
)

// DecimalContext is the context of the text ".", whose translation is the decimal separator.
const DecimalContext = "format: decimal separator"

// Limits of a plural rule.
const (
	maxForms = 6
	maxRule  = 500 // bytes
)

// Entry is a text with its translation.
type Entry struct {
	Context    string
	ID, Plural string   // in English; Plural is empty for a text that has no count
	Forms      []string // the translation, or one for each plural form
	UsedBy     string   // the features that show it, as a hint for translators

	fuzzy bool // a tool guessed the translation
	line  int
}

// Text returns the English text by which the code asks for the entry.
func (e *Entry) Text() string { return cmp.Or(e.Plural, e.ID) }

// OffPage reports whether the entry is a message, a format or a plan's name, and not a text of a page.
func (e *Entry) OffPage() bool { return offPage(e.Context) }

func offPage(context string) bool { return strings.Contains(context, ":") }

type key struct{ context, text string }

// File is the content of a PO file.
type File struct {
	Language    string
	PluralForms string // the header of that name
	Entries     []Entry

	script string // ISO 15924
	forms  int
	rule   plurals.Expression
	index  map[key][]string // of the entries that are translated
}

// find prefers the context's entry to the general one. f may be nil.
func (f *File) find(context, text string, count int64) string {
	if f == nil {
		return ""
	}
	forms := f.index[key{context, text}]
	if forms == nil && !offPage(context) {
		forms = f.index[key{"", text}]
	}
	if len(forms) < 2 {
		return cmp.Or(forms...)
	}
	n := uint64(max(count, -count))
	if n > 1e7 { // rules look only at the last digits of a large number
		n = 1e7 + n%1e7
	}
	form := f.rule.Eval(uint32(n))
	return forms[min(max(form, 0), len(forms)-1)]
}

// Has reports whether the file translates a text in exactly this context.
func (f *File) Has(context, text string) bool { return f.index[key{context, text}] != nil }

var (
	languageHeader = regexp.MustCompile(`(?m)^Language: *([A-Za-z]{2,3})([-_@].*)? *$`)
	pluralHeader   = regexp.MustCompile(`(?m)^Plural-Forms: *(nplurals *= *(\d+) *; *plural *=([^;\n]+);?)`)
	placeholder    = regexp.MustCompile(`\{[^{}\s]+\}`)
)

func (f *File) readHeader(header string) error {
	m := languageHeader.FindStringSubmatch(header)
	if m == nil {
		return errors.New(`the header names no language: add a line such as "Language: fr\n" to the first entry`)
	}
	base, err := language.ParseBase(m[1])
	if err != nil {
		return fmt.Errorf("the header's language %q is unknown: use an ISO 639 code, such as fr", m[1])
	}
	f.Language, f.script = base.String(), scriptOf(base.String()+m[2])
	if m = pluralHeader.FindStringSubmatch(header); m == nil {
		return nil
	}
	f.PluralForms = m[1]
	f.forms, _ = strconv.Atoi(m[2]) // too large a number is refused below
	if f.rule = compileRule(m[3], f.forms); f.rule == nil {
		return errors.New("the header Plural-Forms is not valid: let your translation tool set it for this language")
	}
	return nil
}

// scriptOf returns the script that a tag or a locale names or implies, as zh-Hant, zh_TW and sr_RS@latin do.
func scriptOf(locale string) string {
	locale, modifier, _ := strings.Cut(strings.ToLower(strings.TrimSpace(locale)), "@")
	switch modifier {
	case "latin", "latn":
		return "Latn"
	case "cyrillic", "cyrl":
		return "Cyrl"
	}
	locale, _, _ = strings.Cut(locale, ".") // an encoding
	script, _ := language.Make(locale).Script()
	return script.String()
}

// compileRule returns nil unless the rule chooses one of the forms.
func compileRule(text string, forms int) (rule plurals.Expression) {
	defer func() {
		if recover() != nil { // the library panics on some malformed rules
			rule = nil
		}
	}()
	if forms > maxForms || len(text) > maxRule || zeroDivisor.MatchString(text) {
		return nil
	}
	rule, err := plurals.Compile(strings.TrimSpace(text))
	if err != nil {
		return nil
	}
	for n := range uint32(200) {
		if form := rule.Eval(n); form < 0 || form >= forms {
			return nil
		}
	}
	return rule
}

var zeroDivisor = regexp.MustCompile(`%[ (]*0`)

// add checks an entry and, if it is translated, makes it available.
func (f *File) add(e *Entry) error {
	switch {
	case e.fuzzy || cmp.Or(e.Forms...) == "":
		return nil
	case f.Has(e.Context, e.Text()):
		return errors.New("this text is translated twice: remove one entry")
	case e.Plural != "" && len(e.Forms) != f.forms:
		return fmt.Errorf("the entry has %d plural forms and the header Plural-Forms declares %d: make them agree",
			len(e.Forms), f.forms)
	case e.Context == DecimalContext && e.Forms[0] != "." && e.Forms[0] != ",":
		return errors.New("this is not a decimal separator: write a point or a comma")
	}
	for _, translated := range e.Forms {
		if err := e.checkPlaceholders(translated); err != nil {
			return err
		}
	}
	f.index[key{e.Context, e.Text()}] = e.Forms
	return nil
}

// checkPlaceholders keeps a translation from losing an amount or a date. A plural form may spell out its count, and an
// SMS may be shorter than the English one.
func (e *Entry) checkPlaceholders(translated string) error {
	for _, name := range placeholder.FindAllString(translated, -1) {
		if !strings.Contains(e.Text(), name) && (name != "{n}" || e.Plural == "") {
			return fmt.Errorf("the English text has no placeholder %s: copy its placeholders unchanged", name)
		}
	}
	if translated == "" || strings.HasSuffix(e.Context, " sms") {
		return nil
	}
	for _, name := range placeholder.FindAllString(e.Text(), -1) {
		if !strings.Contains(translated, name) && (name != "{n}" || e.Plural == "") {
			return fmt.Errorf("the translation lacks the placeholder %s: add it", name)
		}
	}
	return nil
}

// Template returns every text of the product without a translation.
func Template() *File {
	out, seen := &File{}, map[key]bool{}
	for _, code := range BuiltIn()[1:] {
		for _, e := range Of(code).Catalog().Entries {
			if k := (key{e.Context, e.Text()}); !seen[k] {
				seen[k], e.Forms = true, nil
				out.Entries = append(out.Entries, e)
			}
		}
	}
	return out
}
