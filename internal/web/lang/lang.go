// Package lang has the list of languages and their catalogs, which are gettext PO files. See docs/admin/languages.md.
//
// The English text is the key of a translation. An entry with a context (msgctxt) overrides the general one for a
// feature. Contexts with a colon, such as "message: greeting", hold texts that no page shows.
//
// Like the time zone data, the languages belong to the process: a server calls Install once, before it starts.
package lang

import (
	"cmp"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"unicode"

	"golang.org/x/text/language"
	"golang.org/x/text/language/display"

	"meridian/internal/pure/invariant"
	"meridian/internal/web/lang/builtin"
)

// English is the language of the source code, and the fallback for a missing text.
const English = "en"

// Language is a language with its translations.
type Language struct {
	Code   string // ISO 639, such as zh; for a further script of a language, such as zh-Hant
	Name   string // in the language itself
	Script string // ISO 15924, such as Latn

	tag     string       // of an added language: its ISO 639 code and its script, which Of takes as well as Code
	builtIn func() *File // returns nil if there is none
	loaded  *File        // the operator's, which takes precedence; may be nil
}

// BuiltIn lists the languages that also have the texts outside the catalogs, such as explanations of charges.
func BuiltIn() []string { return []string{English, "ru", "ar"} }

var (
	standard = sync.OnceValue(func() (all []Language) {
		for _, code := range BuiltIn() {
			all = append(all, describe(code))
		}
		shipped, _ := fs.Glob(builtin.Files, "*.po") // the pattern is well formed
		for _, name := range shipped {
			if code := strings.TrimSuffix(name, ".po"); !slices.Contains(BuiltIn(), code) {
				all = append(all, describe(code))
			}
		}
		return all
	})
	installed atomic.Pointer[[]Language]
)

func describe(code string) Language {
	tag := language.Make(code)
	script, _ := tag.Script()
	name := []rune(cmp.Or(display.Self.Name(tag), code))
	if code == "sr-Latn" { // the library takes it for Serbo-Croatian
		name = []rune("srpski")
	}
	name[0] = unicode.ToTitle(name[0])
	read := sync.OnceValue(func() *File {
		data, err := builtin.Files.ReadFile(code + ".po")
		if err != nil {
			return nil
		}
		f, err := Parse(data)
		invariant.Check(err == nil, "%s.po: %v", code, err)
		return f
	})
	return Language{Code: code, Name: string(name), Script: script.String(), builtIn: read}
}

// Install adds the files' languages and wording to the built-in ones. It replaces the files of an earlier call.
//
// A language's first file gets the plain code, whatever its script, because stored choices and templates have that code.
// Each further file keeps its script in the code.
func Install(files ...*File) {
	all := slices.Clone(standard())
	for _, f := range files {
		at := slices.IndexFunc(all, func(l Language) bool { return l.Code == f.Language })
		if at >= 0 && all[at].loaded == nil {
			all[at].loaded = f
			continue
		}
		l := describe(f.Language + "-" + f.script)
		l.tag, l.loaded = l.Code, f
		if at < 0 {
			l.Code = f.Language
		} else if l.Name == all[at].Name {
			l.Name += " (" + l.Script + ")"
		}
		all = append(all, l)
	}
	installed.Store(&all)
}

// All lists the languages, English first. The caller must not change the list.
func All() []Language {
	if all := installed.Load(); all != nil {
		return *all
	}
	return standard()
}

// Codes lists the codes of All.
func Codes() (codes []string) {
	for _, l := range All() {
		codes = append(codes, l.Code)
	}
	return codes
}

// Of returns the language with a code, or else English.
func Of(code string) *Language {
	all := All()
	at := slices.IndexFunc(all, func(l Language) bool { return l.is(code) })
	return &all[max(at, 0)]
}

func (l *Language) is(code string) bool { return code != "" && (code == l.Code || code == l.tag) }

// Known reports whether code is one of Codes, or an added language's code with its script.
func Known(code string) bool { return Of(code).is(code) }

// Match returns the one of Codes that suits a language tag such as pt-BR or zh-TW, or "".
func Match(tag string) string {
	base, _, qualified := strings.Cut(tag, "-")
	if !Known(base) {
		return ""
	}
	if qualified {
		if scripted := base + "-" + scriptOf(tag); Known(scripted) {
			return Of(scripted).Code
		}
	}
	return base
}

// Remedy is the remedy of an error about an unknown language.
func Remedy() string {
	codes := Codes()
	last := len(codes) - 1
	return "use " + strings.Join(codes[:last], ", ") + " or " + codes[last]
}

// BuiltInOrEnglish returns English in place of a language that the operator added, for texts that are not in the catalog.
func BuiltInOrEnglish(code string) string {
	if Known(code) && !slices.Contains(BuiltIn(), code) {
		return English
	}
	return code
}

// RTL reports whether the language is written from right to left.
func (l *Language) RTL() bool {
	return slices.Contains([]string{"Arab", "Hebr", "Syrc", "Thaa", "Nkoo", "Adlm"}, l.Script)
}

// Catalog returns the built-in translations, or nil. The caller must not change them.
func (l *Language) Catalog() *File { return l.builtIn() }

// Find returns the translation of a text, or "". For a text with plural forms, give the English plural and the count.
func (l *Language) Find(context, text string, count int64) string {
	if own := l.loaded.find(context, text, count); own != "" {
		return own
	}
	return l.builtIn().find(context, text, count)
}

// Text returns the translation of a text without plural forms, or else the English wording.
func (l *Language) Text(context, text string) string {
	return cmp.Or(l.Find(context, text, 0), Of(English).Find(context, text, 0), text)
}
