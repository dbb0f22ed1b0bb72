package help

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/fstest"
)

var sample = fstest.MapFS{
	"docs/README.md":          {Data: []byte("# Manual\n")},
	"docs/office/README.md":   {Data: []byte("# Office\n\n[Pay](pay.md#cash-cards) ![The desk](../images/a.png)\n")},
	"docs/office/tasks.ar.md": {Data: []byte("# المهام\n")},
	"docs/images/a.png":       {Data: []byte("PNG")},
	"docs/office/pay.md": {Data: []byte("# Paying\n\n<script>raw()</script>\n\nText <b onclick=raw()>x</b> [run](javascript:raw()) " +
		"[alarm](../../ops/runbooks/disk_low.md) [*rules*](../../ops/alerts)\n\n## Cash, `cards`\n\nInvoices are paid.\n\n" +
		"## Cash, `cards`\n\n| a |\n| ---: |\n| `<table>` |\n")},
	"ops/runbooks/disk_low.md": {Data: []byte("# disk_low\n\nAn invoice fills no disk.\n")},
}

func get(handler http.Handler, address string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, address, nil))
	return w
}

func TestPages(t *testing.T) {
	handler := Handler(sample, slog.New(slog.DiscardHandler))
	for _, c := range []struct {
		address    string
		status     int
		has, lacks string
	}{
		{"/help/office/pay", 200, `<h2 id="cash-cards-1">`, "raw()"},
		{"/help/office/pay", 200, `<a href="/help/runbooks/disk_low">alarm</a> <em>rules</em>`, "ops/alerts"},
		{"/help/office/pay", 200, `<td align="right"><code>&lt;table&gt;</code>`, "style="},
		{"/help/office/pay?lang=ar", 200, `<div class="manual" lang="en" dir="ltr">`, "Open the console"},
		{"/help/office/", 200, `<a href="/help/office/pay#cash-cards">`, ".md"},
		{"/help/office/", 200, `<img src="/help/images/a.png" alt="The desk">`, "../images"},
		{"/help/images/a.png", 200, "PNG", "<html"},
		{"/help/office/tasks.ar", 200, `<div class="manual" lang="ar" dir="rtl">`, ".md"},
		{"/help/office", 302, `"/help/office/"`, "<h1"},
		{"/help/docs/office/pay.md", 302, `"/help/office/pay"`, "<h1"},
		{"/help/ops/runbooks/disk_low.md", 302, `"/help/runbooks/disk_low"`, "<h1"},
		{"/help/office/gone", 404, "The manual has no such page", "<article"},
		{"/help/help.css", 200, ".manual", "<html"},
		{"/help/search?q=how+to+invoice+cash", 200, "Invoices are paid.", "disk_low"},
		{"/help/search?q=invo&suggest=1", 200, `href="/help/runbooks/disk_low"`, "<html"},
		{"/help/search?q=%3Cb%3Ecash", 200, "No section has all", "<b>cash"},
		{"/help/search", 200, "No section has all", "<ol"},
	} {
		w := get(handler, c.address)
		if body := w.Body.String(); w.Code != c.status || !strings.Contains(body, c.has) || strings.Contains(body, c.lacks) {
			t.Errorf("%s: want status %d with %q and without %q, got %d:\n%s", c.address, c.status, c.has, c.lacks, w.Code, body)
		}
	}
}

func FuzzSearch(f *testing.F) {
	for _, query := range []string{"", "the", "invoicing cash", "счёт \xff", strings.Repeat("ب ", 400)} {
		f.Add(query)
	}
	handler := Handler(sample, slog.New(slog.DiscardHandler))
	f.Fuzz(func(t *testing.T, query string) {
		if w := get(handler, "/help/search?q="+url.QueryEscape(query)); w.Code != http.StatusOK {
			t.Errorf("status %d", w.Code)
		}
	})
}
