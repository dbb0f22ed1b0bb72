// Package webtest drives Chromium for the tests of pages.
//
//	b := webtest.New(t, serverURL) // or officetest's Centre.Browser(role)
//	b.Open("/console/tickets")
//	b.Click("New ticket")
//	b.Fill("Subject", "Slow in the evening")
//	b.Click("Save")
//	b.See("The ticket was created.")
//	b.Check("ticket") // axe and screenshots, in English and Arabic
//
// A script error or a violation of the Content-Security-Policy fails the test. Screenshots are written only if the
// environment variable WEBTEST_SCREENSHOTS names a directory.
package webtest

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"
)

//go:embed third_party/axe-core/axe.min.js
var axeSource string

//go:embed page.js
var pageSource string

// patience bounds each step. It is long because tests share their machine.
const patience = 90 * time.Second

// headlessShell is Debian's Chromium without its user interface, which takes half the CPU time. The script of the same
// name in /usr/bin would leave the browser running when it is killed.
const headlessShell = "/usr/lib/chromium/chromium-headless-shell"

// Browser is one Chromium with one tab. Its methods end the test when a step fails.
type Browser struct {
	// Base is the scheme and host to which Open adds a path.
	Base string

	t     testing.TB
	ctx   context.Context
	close func()
}

// New starts Chromium, 1400 pixels wide and in English. The end of the test closes it.
func New(t testing.TB, base string) *Browser {
	t.Helper()
	program, err := exec.LookPath(headlessShell)
	if err != nil {
		program, err = exec.LookPath("chromium")
	}
	if err != nil {
		t.Fatalf("%v: run make setup", err)
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(program), chromedp.DisableGPU,
		chromedp.IgnoreCertErrors, // test servers have their own certificates
		chromedp.Flag("accept-lang", "en"), chromedp.Flag("hide-scrollbars", true), chromedp.Flag("disable-component-update", true),
		chromedp.Flag("no-proxy-server", true), chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.*, EXCLUDE localhost"))
	options = append(options, fewProcesses()...)
	// No script runs long enough to repay an optimising compiler.
	options = append(options, chromedp.Flag("js-flags", "--no-turbofan --no-maglev"))
	allocator, stopAllocator := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, stop := chromedp.NewContext(allocator)
	var watching sync.WaitGroup
	b := &Browser{Base: base, t: t, ctx: ctx, close: sync.OnceFunc(func() {
		stop()
		stopAllocator()
		watching.Wait()
	})}
	t.Cleanup(b.Close)
	if err := chromedp.Do(ctx); err != nil {
		t.Fatalf("starting Chromium: %v", err)
	}
	messages := chromedp.Console(ctx)
	watching.Go(func() {
		for m, err := range messages {
			if err != nil {
				return
			}
			// Chromium also logs each response with an error status, which tests provoke on purpose.
			if m.IsException() || m.Type == chromedp.ConsoleError && (m.Source != "network" || strings.Contains(m.URL, "/assets/")) {
				t.Errorf("browser console at %s: %s", m.URL, m.Text)
			}
		}
	})
	b.Resize(1400, 900)
	return b
}

// fewProcesses lets one renderer show all pages, which saves a quarter of the browser's CPU time.
func fewProcesses() []chromedp.ExecAllocatorOption {
	disabled := []string{
		"Translate", "site-per-process", "RenderDocument", "BackForwardCache", "ProactivelySwapBrowsingInstance",
		"SpareRendererForSitePerProcess",
	}
	return []chromedp.ExecAllocatorOption{
		chromedp.Flag("disable-features", strings.Join(disabled, ",")),
		chromedp.Flag("enable-features", "NetworkServiceInProcess2"),
		chromedp.Flag("disable-site-isolation-trials", true),
		chromedp.Flag("in-process-gpu", true),
	}
}

// Close stops Chromium.
func (b *Browser) Close() { b.close() }

func try[T any](b *Browser, action chromedp.Action[T]) (T, error) {
	ctx, cancel := context.WithTimeout(b.ctx, patience)
	defer cancel()
	return chromedp.Run(ctx, action)
}

func run[T any](b *Browser, what string, action chromedp.Action[T]) T {
	b.t.Helper()
	out, err := try(b, action)
	if err != nil {
		b.t.Fatalf("%s: %v", what, err)
	}
	return out
}

// inPage calls a function of page.js.
func inPage[T any](function string, args ...any) chromedp.Action[T] {
	list, _ := json.Marshal(append([]any{}, args...)) // they are strings
	return chromedp.Evaluate[T](fmt.Sprintf("%s.%s(...%s)", pageSource, function, list), chromedp.EvalAwaitPromise)
}

// Open loads a path or a whole address.
func (b *Browser) Open(address string) {
	b.t.Helper()
	if strings.HasPrefix(address, "/") {
		address = b.Base + address
	}
	run(b, "opening "+address, chromedp.Navigate(address))
}

// Click presses the link, button or menu entry with this text, and waits for the page that it opens.
// An exact match is preferred to a partial one, and the page's content to its navigation.
func (b *Browser) Click(text string) {
	b.t.Helper()
	if run(b, "clicking", inPage[bool]("click", text)) {
		b.Wait(`!window.left && document.readyState === "complete"`)
	}
}

// Fill sets the field with this label. For a drop-down list, value is an option's text or value.
func (b *Browser) Fill(label, value string) {
	b.t.Helper()
	run(b, "filling", inPage[chromedp.Void]("fill", label, value))
}

// Tick sets the checkbox or radio button with this label.
func (b *Browser) Tick(label string, on bool) {
	b.t.Helper()
	b.Fill(label, strconv.FormatBool(on))
}

// Value returns the content of the field with this label.
func (b *Browser) Value(label string) string {
	b.t.Helper()
	return run(b, "reading a field", inPage[string]("value", label))
}

// Press types keys into whatever has the focus. Special keys are in chromedp's package kb.
func (b *Browser) Press(keys string) {
	b.t.Helper()
	run(b, "typing", chromedp.KeyEvent(keys))
}

// Text returns the visible text, with single spaces and without bidi isolates.
func (b *Browser) Text() string {
	b.t.Helper()
	var text string
	var err error
	b.until(func() bool { // a live page can reload itself at any moment
		text, err = try(b, inPage[string]("text"))
		return err == nil && b.loaded()
	})
	if err != nil {
		b.t.Fatalf("reading the page: %v", err)
	}
	return text
}

// See waits until the page shows each of the texts. It does not reload the page.
func (b *Browser) See(texts ...string) {
	b.t.Helper()
	for _, text := range texts {
		// Only a live part or a suggestion can still appear.
		changes, _ := try(b, chromedp.Evaluate[bool](`!!document.querySelector("[data-live], #search:focus")`))
		if !b.until(func() bool {
			shown, err := try(b, inPage[string]("text"))
			return strings.Contains(shown, text) || err == nil && !changes && b.loaded()
		}) || !strings.Contains(b.Text(), text) {
			b.t.Fatalf("%s does not show %q:\n%s", b.Path(), text, b.Text())
		}
	}
}

func (b *Browser) loaded() bool {
	done, _ := try(b, chromedp.Evaluate[bool](`document.readyState === "complete"`))
	return done
}

// NotSee fails the test if the page shows one of the texts.
func (b *Browser) NotSee(texts ...string) {
	b.t.Helper()
	shown := b.Text()
	for _, text := range texts {
		if strings.Contains(shown, text) {
			b.t.Errorf("%s shows %q:\n%s", b.Path(), text, shown)
		}
	}
}

// Wait waits until a JavaScript expression is true.
func (b *Browser) Wait(expression string) {
	b.t.Helper()
	if !b.until(func() bool {
		done, _ := try(b, chromedp.Evaluate[bool]("Boolean("+expression+")")) // it fails while a page loads
		return done
	}) {
		b.t.Fatalf("never true at %s: %s", b.Path(), expression)
	}
}

func (b *Browser) until(done func() bool) bool {
	for deadline := time.Now().Add(patience); !done(); time.Sleep(40 * time.Millisecond) {
		if time.Now().After(deadline) {
			return false
		}
	}
	return true
}

// Eval returns the value of a JavaScript expression as a string.
func (b *Browser) Eval(expression string) string {
	b.t.Helper()
	return run(b, expression, chromedp.Evaluate[string]("String("+expression+")"))
}

// Path returns the page's path and query.
func (b *Browser) Path() string {
	b.t.Helper()
	return b.Eval("location.pathname + location.search")
}

// Status returns the HTTP status of the page.
func (b *Browser) Status() int {
	b.t.Helper()
	return run(b, "reading the status", chromedp.Evaluate[int](`performance.getEntriesByType("navigation")[0].responseStatus`))
}

// Download returns the file behind the link with this text.
func (b *Browser) Download(text string) string {
	b.t.Helper()
	type response struct {
		Status int    `json:"status"`
		Body   string `json:"body"`
	}
	got := run(b, "downloading", inPage[response]("fetch", run(b, "finding a link", inPage[string]("href", text))))
	if got.Status != 200 {
		b.t.Fatalf("downloading %q: status %d: %s", text, got.Status, got.Body)
	}
	return got.Body
}

// SetCookie gives the browser a cookie for Base.
func (b *Browser) SetCookie(name, value string) {
	b.t.Helper()
	if _, err := chromedp.Call(b.ctx, network.SetCookie, network.SetCookieParams{Name: name, Value: value, URL: b.Base, Path: "/"}); err != nil {
		b.t.Fatalf("setting a cookie: %v", err)
	}
}

// Language opens the current address again in "en", "ru" or "ar". Later pages stay in that language.
func (b *Browser) Language(code string) {
	b.t.Helper()
	address, err := url.Parse(b.Eval("location.href"))
	if err != nil {
		b.t.Fatal(err)
	}
	query := address.Query()
	query.Set("lang", code)
	address.RawQuery, address.Fragment = query.Encode(), ""
	b.Open(address.String())
}

// Resize sets the size of the window in pixels. A phone is 375 wide.
func (b *Browser) Resize(width, height int64) {
	b.t.Helper()
	run(b, "resizing", chromedp.EmulateViewport(width, height))
}

// Dark makes the browser prefer the dark or the light theme.
func (b *Browser) Dark(on bool) {
	b.t.Helper()
	scheme := &emulation.MediaFeature{Name: "prefers-color-scheme", Value: "light"}
	if on {
		scheme.Value = "dark"
	}
	if _, err := chromedp.Call(b.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{scheme}}); err != nil {
		b.t.Fatalf("setting the theme: %v", err)
	}
}

// Axe fails the test for each violation of WCAG 2.2 AA that axe finds, and if the page scrolls sideways.
func (b *Browser) Axe() {
	b.t.Helper()
	if b.Eval("typeof axe") == "undefined" {
		run(b, "loading axe", chromedp.Evaluate[chromedp.Void](axeSource+";0"))
	}
	for _, violation := range run(b, "running axe", inPage[[]string]("violations")) {
		b.t.Errorf("%s: %s", b.Path(), violation)
	}
}

// Screenshot writes the whole page to NAME.png in the directory that WEBTEST_SCREENSHOTS names, if it is set.
func (b *Browser) Screenshot(name string) {
	b.t.Helper()
	dir := os.Getenv("WEBTEST_SCREENSHOTS")
	if dir == "" {
		return
	}
	// Chromium's own capture beyond the window sometimes shifts a right-to-left page.
	size := run(b, "measuring the page", chromedp.Evaluate[[]int64](`[innerWidth, innerHeight, document.documentElement.scrollHeight]`))
	b.Resize(size[0], size[2])
	picture := run(b, "taking a screenshot", chromedp.CaptureScreenshot())
	b.Resize(size[0], size[1])
	if err := os.MkdirAll(dir, 0o750); err != nil { //nolint:gosec // the developer names the directory
		b.t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, name+".png"), picture, 0o600); err != nil { //nolint:gosec // as above
		b.t.Fatal(err)
	}
}

// Check runs Axe and takes a Screenshot of the page as it is, does both again in Arabic, and returns to English.
// It loads the address again, so use Axe alone on the response to a form.
func (b *Browser) Check(name string) {
	b.t.Helper()
	b.Axe()
	b.Screenshot(name + "-en")
	b.Language("ar")
	b.Axe()
	b.Screenshot(name + "-ar")
	b.Language("en")
}
