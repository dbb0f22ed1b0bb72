package admin

import (
	"bytes"
	"strings"
	"testing"

	"meridian/cmd/meridian/config"
)

func TestVerifyTakesTheDirectoryFromTheEnvironment(t *testing.T) {
	dir := t.TempDir()
	t.Setenv(config.EnvDir, dir)
	for args, want := range map[string]string{"verify": dir, "verify --store-url x --edge a:1": "--token-file"} {
		var out bytes.Buffer
		run(strings.Fields(args), &out, &out)
		if !strings.Contains(out.String(), want) {
			t.Errorf("%s: want %q in %s", args, want, &out)
		}
	}
}
