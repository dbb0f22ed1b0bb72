package ctl

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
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
