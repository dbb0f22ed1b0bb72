package ctl

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestInvoiceFormsAreSavedWholeOrNotAtAll(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case strings.Contains(r.URL.Path, "unknown"):
			w.WriteHeader(http.StatusNotFound)
			io.WriteString(w, `{"code":"not_found","message":"the invoice does not exist"}`)
		case r.URL.Path == "/v1/print-batch/pdf":
			w.Header().Set("Content-Length", "1000") // more than comes
			io.WriteString(w, "half")
		default:
			io.WriteString(w, r.URL.RequestURI())
		}
	}))
	defer server.Close()
	dir := t.TempDir()
	file := filepath.Join(dir, "out.pdf")
	ctl := func(args ...string) (int, string) {
		var out strings.Builder
		code := run(append([]string{"ctl", "invoice", "--url", server.URL, "--token", "t"}, args...), &out, &out)
		return code, out.String()
	}
	if code, out := ctl("ubl", "A/1"); code != 0 || out != "/v1/invoices/A%2F1/ubl?" {
		t.Errorf("ubl: exit %d: %s", code, out)
	}
	if code, out := ctl("pdf", "INV-1", "--lang", "ar", "--out", file); code != 0 {
		t.Errorf("pdf: exit %d: %s", code, out)
	}
	if code, out := ctl("pdf", "unknown", "--out", file); code != 1 || !strings.Contains(out, "does not exist") {
		t.Errorf("an unknown invoice: exit %d: %s", code, out)
	}
	if code, out := ctl("print", "--run", "r1", "--out", file); code != 1 || !strings.Contains(out, "not saved whole") {
		t.Errorf("a broken download: exit %d: %s", code, out)
	}
	saved, _ := os.ReadFile(file)
	if files, _ := os.ReadDir(dir); len(files) != 1 || string(saved) != "/v1/invoices/INV-1/pdf?lang=ar" {
		t.Errorf("%d files are left, and the first download is now %q", len(files), saved)
	}
}
