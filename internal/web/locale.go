package web

import (
	"context"
	"embed"
	"slices"
	"sync"
	"time"
)

//go:embed locales
var locales embed.FS

var kitCatalog = sync.OnceValue(func() *Catalog { return MustCatalog(locales) })

// Language is a language of the pages, with its name in that language.
type Language struct{ Code, Name string }

// Languages lists the languages, English first.
func Languages() []Language {
	return []Language{{"en", "English"}, {"ru", "Русский"}, {"ar", "العربية"}}
}

// IsLanguage reports whether code is one of Languages.
func IsLanguage(code string) bool {
	return slices.ContainsFunc(Languages(), func(l Language) bool { return l.Code == code })
}

// Locale says how texts and values are shown to one reader.
type Locale struct {
	Language string         // "en" if empty
	Zone     *time.Location // UTC if nil
	Now      time.Time      // the reference of Ago
	Catalogs []*Catalog     // searched in order, before the kit's own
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
func (l Locale) RTL() bool { return l.Language == "ar" }

func (l Locale) direction() string {
	if l.RTL() {
		return "rtl"
	}
	return "ltr"
}

func (l Locale) languageName() string {
	for _, known := range Languages() {
		if known.Code == l.Language {
			return known.Name
		}
	}
	return l.Language
}

func (l Locale) lookup(text string) message {
	if l.Language == "en" {
		return nil
	}
	for _, c := range l.Catalogs {
		if m, ok := c.messages[l.Language][text]; ok {
			return m
		}
	}
	return kitCatalog().messages[l.Language][text]
}
