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

func TestAPublishedTableIsSentAsPlainCSV(t *testing.T) {
	sent := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		sent <- string(body)
		_, _ = w.Write([]byte(`{}`))
	}))
	defer server.Close()
	file := filepath.Join(t.TempDir(), "zones.csv")
	if err := os.WriteFile(file, []byte("Rates 2026\r\n\r\nZONE;Prefix\r\n\xcc\xee\xf1\xea\xe2\xe0;'+7 495\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if code, out := runCtl("catalog", "table", "world", file, "--encoding", "windows-1251", "--url", server.URL); code != 0 {
		t.Fatalf("exit %d: %s", code, out)
	}
	if got, want := <-sent, "prefix,zone\n+7495,Москва\n"; got != want {
		t.Errorf("sent %q, want %q", got, want)
	}
}

func TestALargeCatalogFileIsNotSent(t *testing.T) {
	file := saveFile(t, filepath.Join(t.TempDir(), "big.yaml"), "id: big\n")
	if err := os.Truncate(file, 50<<20); err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]string{"catalog publish": "limit of 8 MiB", "catalog table world": "limit of 24 MiB"} {
		if code, out := runCtl(append(strings.Fields(line), file)...); code == 0 || !strings.Contains(out, want) {
			t.Errorf("%s: exit %d, want %q in:\n%s", line, code, want, out)
		}
	}
}
