//meridian:norace

package datakey

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSealedValueOpensOnlyForItsKeyPurposeAndOwner(t *testing.T) {
	k := New()
	sealed, err := k.Seal("totp", "anna", []byte("seed"))
	if err != nil || bytes.Contains(sealed, []byte("seed")) {
		t.Fatalf("got %q, %v", sealed, err)
	}
	if plain, err := k.Open("totp", "anna", sealed); err != nil || string(plain) != "seed" {
		t.Fatalf("got %q, %v", plain, err)
	}
	refused := func(what string, k *Key, purpose, owner string, sealed []byte) {
		if _, err := k.Open(purpose, owner, sealed); !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: got %v", what, err)
		}
	}
	refused("another key", New(), "totp", "anna", sealed)
	refused("another purpose", k, "customer", "anna", sealed)
	refused("another owner", k, "totp", "omar", sealed)
	for i := range sealed {
		changed := bytes.Clone(sealed)
		changed[i] ^= 1
		refused("a changed byte", k, "totp", "anna", changed)
		refused("a short value", k, "totp", "anna", sealed[:i])
	}
}

func TestSumsSeparateKeysPurposesAndFields(t *testing.T) {
	k, seen := New(), map[string]bool{}
	sum := func(k *Key, purpose string, fields ...[]byte) string {
		b, err := k.Sum(purpose, fields...)
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	for _, s := range []string{sum(k, "a", []byte("bc")), sum(k, "ab", []byte("c")), sum(k, "a", []byte("b"), []byte("c")), sum(New(), "a", []byte("bc"))} {
		seen[s] = true
	}
	if len(seen) != 4 || !seen[sum(k, "a", []byte("bc"))] {
		t.Errorf("%d different sums", len(seen))
	}
}

func TestMissingKeyNamesTheRemedy(t *testing.T) {
	k, err := Load("")
	if err != nil {
		t.Fatal(err)
	}
	_, seal := k.Seal("a", "b", nil)
	_, open := k.Open("a", "b", nil)
	_, sum := k.Sum("a")
	for _, err := range []error{seal, open, sum} {
		if err == nil || !strings.Contains(err.Error(), "data_key_file") {
			t.Errorf("got %v", err)
		}
	}
}

func TestLoad(t *testing.T) {
	file := filepath.Join(t.TempDir(), "data.key")
	for content, valid := range map[string]bool{string(NewFile()): true, "": false, "abcd": false, strings.Repeat("z", 64): false} {
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Load(file); (err == nil) != valid {
			t.Errorf("%q: got %v", content, err)
		}
	}
}
