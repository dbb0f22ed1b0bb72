package access

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLoadKeyRefusesOtherContent(t *testing.T) {
	file := filepath.Join(t.TempDir(), "audit.key")
	for _, text := range []string{"", "secret", strings.Repeat("a", 62), strings.Repeat("a", 66), strings.Repeat("g", 64)} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := LoadKey(file); err == nil || !strings.Contains(err.Error(), "64 hexadecimal digits") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestUserHashNeedsTheKeyAndNotTheToken(t *testing.T) {
	hash := func(secret byte, token, key string) [32]byte {
		return NewAnswer(&Key{[keySize]byte{secret}}, "user", token, key, "POST /v1/nas", []byte("password")).UserHash
	}
	base := hash(1, "token", "k")
	if hash(1, "new token", "k") != base {
		t.Error("the hash depends on the token")
	}
	if hash(2, "token", "k") == base {
		t.Error("the hash can be computed without the audit key")
	}
	if hash(1, "token", "k2") == base {
		t.Error("the database shows that two requests had the same body")
	}
}
