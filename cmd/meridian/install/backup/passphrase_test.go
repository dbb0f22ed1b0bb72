package backup

import (
	"os"
	"testing"

	"meridian/cmd/meridian/install"
)

func TestThePassphraseIsShownOnceAndStays(t *testing.T) {
	d, err := install.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	if err := os.MkdirAll(d.Resolve("keys"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(d.Resolve(install.CentreConfig), []byte("cluster: test\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for start, shows := range []bool{true, false} {
		before := ownPassphrase(d)
		passphrase, _, err := ensurePassphrase(d)
		if err != nil || len(passphrase) < 26 || before != "" && passphrase != before {
			t.Fatalf("start %d: the passphrase %q became %q: %v", start, before, passphrase, err)
		}
		if shown := PassphraseToShow(d); (shown == passphrase) != shows {
			t.Errorf("start %d shows %q", start, shown)
		}
	}
}
