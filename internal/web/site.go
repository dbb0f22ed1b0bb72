package web

import (
	"bytes"
	"context"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/a-h/templ"
	"golang.org/x/text/language"

	"meridian/internal/format/bounded"
	"meridian/internal/web/lang"
)

//go:embed assets
var assets embed.FS

// assetVersion changes with the assets, so that browsers may cache them for ever.
var assetVersion = sync.OnceValue(func() string {
	sum := sha256.New()
	names, _ := fs.Glob(assets, "assets/*") // the pattern is well formed
	for _, name := range names {
		data, _ := assets.ReadFile(name) // it was just listed
		sum.Write(data)
	}
	return hex.EncodeToString(sum.Sum(nil)[:6])
})

// ContentSecurityPolicy lets a page load only the site's own files.
const ContentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; " +
	"connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

// MaxBody is the largest request that a page accepts, in bytes.
const MaxBody = 4 << 20

// maxBodies is the bytes of the large forms that one site reads at once.
const maxBodies = 8 * MaxBody

const (
	languageCookie = "meridian_language"
	flashCookie    = "meridian_flash"
	maxFlashRunes  = 600 // browsers keep cookies up to 4096 bytes
)

// Site is a set of pages under one path.
type Site struct {
	Base    string           // such as "/console"; the assets are under Base/assets/
	Context Context          // of the pages' translations
	Zone    *time.Location   // UTC if nil
	Now     func() time.Time // if nil, a Sandbox's time or else time.Now
}

// visit is what the components know about the request.
type visit struct {
	base  string
	url   url.URL
	flash flash
}

type flash struct {
	tone Tone
	text string
}

type visitKey struct{}

func visitOf(ctx context.Context) visit {
	v, _ := ctx.Value(visitKey{}).(visit)
	return v
}

// Handler serves the assets and passes other requests to pages, with the reader's Locale in the context.
// It sets the security headers, limits the body, and refuses forms that other sites submit.
// The parameter lang on any address changes the language.
func (s Site) Handler(pages http.Handler) http.Handler {
	protection, bodies := http.NewCrossOriginProtection(), bounded.NewBodies(maxBodies)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", ContentSecurityPolicy)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "same-origin")
		h.Set("Cross-Origin-Opener-Policy", "same-origin")
		h.Set("Cache-Control", "no-store")
		if name, ok := strings.CutPrefix(r.URL.Path, s.Base+"/assets/"); ok {
			serveAsset(w, r, name)
			return
		}
		r = s.prepare(w, r)
		if protection.Check(r) != nil {
			http.Error(w, T(r.Context(), "This form came from another site, so nothing was done."), http.StatusForbidden)
			return
		}
		defer bodies.Limit(w, r, MaxBody)()
		pages.ServeHTTP(w, r)
	})
}

func serveAsset(w http.ResponseWriter, r *http.Request, name string) {
	data, err := assets.ReadFile("assets/" + name)
	if err != nil {
		http.NotFound(w, r)
		return
	}
	if r.URL.Query().Get("v") == assetVersion() || strings.HasPrefix(name, "third_party/") {
		w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
	}
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(data))
}

func assetURL(ctx context.Context, name string) string {
	return visitOf(ctx).base + "/assets/" + name + "?v=" + assetVersion()
}

func (s Site) prepare(w http.ResponseWriter, r *http.Request) *http.Request {
	l := Locale{Language: ChosenLanguage(r), Zone: s.Zone, Context: s.Context, Now: businessNow(r.Context())}
	if s.Now != nil {
		l.Now = s.Now()
	}
	if l.Language == "" {
		l.Language = browserLanguage(r)
	}
	if code := r.URL.Query().Get("lang"); IsLanguage(code) && !Background(r) { // a refresh is no new choice
		SetLanguage(w, r, code)
	}
	v := visit{base: s.Base, url: *r.URL}
	if c, err := r.Cookie(flashCookie); err == nil && !Background(r) {
		tone, encoded, _ := strings.Cut(c.Value, ".")
		if text, err := base64.RawURLEncoding.DecodeString(encoded); err == nil {
			v.flash = flash{Tone(tone), string(text)}
		}
	}
	return r.WithContext(context.WithValue(WithLocale(r.Context(), l), visitKey{}, v))
}

// ChosenLanguage returns the language that the reader picked in this browser, or "".
func ChosenLanguage(r *http.Request) string {
	if code := r.URL.Query().Get("lang"); IsLanguage(code) {
		return code
	}
	if c, err := r.Cookie(languageCookie); err == nil && IsLanguage(c.Value) {
		return c.Value
	}
	return ""
}

// SetLanguage makes the browser remember a language.
func SetLanguage(w http.ResponseWriter, r *http.Request, code string) {
	setCookie(w, r, languageCookie, code, 365*24*3600)
}

func browserLanguage(r *http.Request) string {
	tags, _, _ := language.ParseAcceptLanguage(r.Header.Get("Accept-Language")) // a bad header names no language
	for _, tag := range tags {
		if code := lang.Match(tag.String()); code != "" {
			return code
		}
	}
	return "en"
}

func setCookie(w http.ResponseWriter, r *http.Request, name, value string, seconds int) {
	//nolint:gosec // Secure follows the connection: a local installation serves plain HTTP on loopback.
	http.SetCookie(w, &http.Cookie{Name: name, Value: value, Path: "/", MaxAge: seconds,
		HttpOnly: true, Secure: r.TLS != nil, SameSite: http.SameSiteLaxMode})
}

// Background reports whether the script made the request (live refresh or suggestions), and not the reader.
// Such a request should not keep a session alive.
func Background(r *http.Request) bool { return r.Header.Get("X-Background") != "" }

// Redirect sends the browser to a path on this site. The next page shows message, unless it is empty.
// An address on another site is replaced by the site's home.
func Redirect(w http.ResponseWriter, r *http.Request, path string, tone Tone, message string) {
	if message != "" {
		if runes := []rune(message); len(runes) > maxFlashRunes {
			message = string(runes[:maxFlashRunes]) + "…"
		}
		setCookie(w, r, flashCookie, string(tone)+"."+base64.RawURLEncoding.EncodeToString([]byte(message)), 60)
	}
	if !IsLocal(path) {
		path = visitOf(r.Context()).base + "/"
	}
	http.Redirect(w, r, path, http.StatusSeeOther) //nolint:gosec // checked by IsLocal
}

// IsLocal reports whether a browser takes path for an absolute path on the same site.
func IsLocal(path string) bool {
	_, err := url.Parse(path) // refuses tabs and line breaks, which browsers skip
	return err == nil && strings.HasPrefix(path, "/") && !strings.HasPrefix(path, "//") && !strings.Contains(path, `\`)
}

// Render writes a page. If rendering fails, nothing is written.
func Render(w http.ResponseWriter, r *http.Request, status int, page templ.Component) error {
	var body bytes.Buffer
	if err := page.Render(r.Context(), &body); err != nil {
		return fmt.Errorf("rendering %s: %w", r.URL.Path, err)
	}
	if visitOf(r.Context()).flash.text != "" {
		setCookie(w, r, flashCookie, "", -1)
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = w.Write(body.Bytes()) // the reader has gone
	return nil
}

// Here returns the current page's address with parameters changed. They come as name, value, name, value;
// an empty value removes the parameter.
func Here(ctx context.Context, pairs ...string) string {
	u := visitOf(ctx).url
	query := u.Query()
	query.Del("lang")
	return withQuery(u.EscapedPath(), query, pairs)
}

// URL returns path with the parameters that are not empty. They come as name, value, name, value.
func URL(path string, pairs ...string) string { return withQuery(path, url.Values{}, pairs) }

func withQuery(path string, query url.Values, pairs []string) string {
	for i := 0; i+1 < len(pairs); i += 2 {
		if query.Del(pairs[i]); pairs[i+1] != "" {
			query.Set(pairs[i], pairs[i+1])
		}
	}
	if len(query) == 0 {
		return path
	}
	return path + "?" + query.Encode()
}

// Path joins escaped segments to prefix: Path("/console/customers", id, "edit").
func Path(prefix string, segments ...string) string {
	for _, segment := range segments {
		prefix += "/" + url.PathEscape(segment)
	}
	return prefix
}

func queryOf(ctx context.Context) url.Values {
	u := visitOf(ctx).url
	return u.Query()
}
