package web

import (
	"context"
	"time"

	"meridian/internal/web/lang"
)

// Context names a feature in the catalogs of package lang, which may word a text differently for it.
type Context string

// Language is a language of the pages.
type Language = lang.Language

// Languages lists the languages, English first.
func Languages() []Language { return lang.All() }

// IsLanguage reports whether code is one of Languages.
func IsLanguage(code string) bool { return lang.Known(code) }

// Locale says how texts and values are shown to one reader.
type Locale struct {
	Language string         // "en" if empty
	Zone     *time.Location // UTC if nil
	Now      time.Time      // the reference of Ago
	Context  Context
}

type localeKey struct{}

// WithLocale returns a context in which T and the formats follow l.
func WithLocale(ctx context.Context, l Locale) context.Context {
	return context.WithValue(ctx, localeKey{}, l)
}

// LocaleOf returns the context's locale, with defaults filled in.
func LocaleOf(ctx context.Context) Locale {
	l, _ := ctx.Value(localeKey{}).(Locale)
	if l.Language == "" {
		l.Language = "en"
	}
	if l.Zone == nil {
		l.Zone = time.UTC
	}
	if l.Now.IsZero() {
		l.Now = businessNow(ctx)
	}
	return l
}

// RTL reports whether the language is written from right to left.
func (l Locale) RTL() bool { return lang.Of(l.Language).RTL() }

func (l Locale) direction() string {
	if l.RTL() {
		return "rtl"
	}
	return "ltr"
}

func (l Locale) languageName() string { return lang.Of(l.Language).Name }

// lookup returns the translation of a text, or else the operator's English wording, or else "".
func (l Locale) lookup(text string, count int64) string {
	feature := string(l.Context)
	if found := lang.Of(l.Language).Find(feature, text, count); found != "" || l.Language == lang.English {
		return found
	}
	return lang.Of(lang.English).Find(feature, text, count)
}
