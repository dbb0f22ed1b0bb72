package acceptance

import (
	"archive/zip"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestSupportBundleHasNoSecretsOrPersonalData(t *testing.T) {
	t.Parallel()
	net, dir, file := network(111), t.TempDir(), filepath.Join(t.TempDir(), "bundle.zip")
	demo := start(t, "demo", "--no-story", "--no-showcase", "--nodes", "1", "--dir", dir, "--network", net, "--subscribers", "20")
	demo.prints(t, "Ctrl-C", 3*time.Minute)
	// The node logs whom an event was for.
	event := `{"id":"e1","subscription":"sub000001","usage":"usage","at":"` + time.Now().Format(time.RFC3339) + `"}`
	if _, err := ask(t, http.MethodPost, "http://"+net+".1.1:8090/v1/events", readFile(t, dir, "keys", "admin.token"), event, nil); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(readFile(t, dir, "logs", "north-1.log"), "000001") {
		t.Fatal("the log names no subscriber, so this test would prove nothing")
	}
	if err := os.WriteFile(filepath.Join(dir, "centre.yaml"), []byte(readFile(t, dir, "centre.yaml")+"\n# the password is hunter2\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if code := start(t, "support-bundle", "--dir", dir, "--to", file).wait(t, time.Minute); code != 0 {
		t.Fatalf("status %d", code)
	}
	demo.stop(t, time.Minute)

	files := unzip(t, file)
	for name, want := range map[string]string{
		"summary.txt": "Raised alarms", "centre/configuration.yaml": "cluster: ", "centre/metrics.txt": "meridian_central_alarm",
		"north-1/status.txt": `"alarms"`, "north-1/metrics.txt": "meridian_edge_alarm", "logs/centre.log": "the centre serves",
	} {
		if !strings.Contains(files[name], want) {
			t.Errorf("%s lacks %q:\n%s", name, want, files[name])
		}
	}
	forbidden := []string{"user0000", "sub0000", "acc0000", "demo-secret", "hunter2", "PRIVATE KEY", readFile(t, dir, "store", "postgres", "password")}
	for _, key := range []string{"admin.token", "audit.key", "data.key", "north.gossip"} {
		forbidden = append(forbidden, readFile(t, dir, "keys", key))
	}
	for name, text := range files {
		for _, secret := range forbidden {
			if strings.Contains(text, secret) {
				t.Errorf("%s contains %q", name, secret)
			}
		}
	}
}

func unzip(t *testing.T, path string) map[string]string {
	t.Helper()
	r, err := zip.OpenReader(path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = r.Close() }()
	files := map[string]string{}
	for _, f := range r.File {
		content, err := f.Open()
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(content)
		if err != nil {
			t.Fatal(err)
		}
		files[f.Name] = string(text)
	}
	return files
}
