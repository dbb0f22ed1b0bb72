package signin

import (
	"context"
	"errors"
	"net/url"
	"strings"
	"testing"
	"time"

	"meridian/central/base/fault"
)

func TestPasswordHashes(t *testing.T) {
	h := make(hasher, 1)
	hash, err := h.hash(t.Context(), "пароль: мой ёж")
	if err != nil || !strings.HasPrefix(hash, "$argon2id$v=19$m=19456,t=2,p=1$") {
		t.Fatalf("got %q, %v", hash, err)
	}
	for _, c := range []struct {
		hash, password string
		want           bool
		err            error
	}{
		{hash, "пароль: мои\u0306 е\u0308ж", true, nil},
		{hash, "пароль: мой еж", false, nil},
		{"", "", false, nil},
		// A vector of the reference implementation's tests.
		{"$argon2id$v=19$m=256,t=2,p=1$c29tZXNhbHQ$nf65EOgLrQMR/uIPnA4rEsF5h7TKyQwu9U1bMCHGi/4", "password", true, nil},
		{"$argon2id$v=19$m=256,t=2,p=1$c29tZXNhbHQ$", "password", false, nil},
		{"$argon2id$v=19$m=99999999,t=2,p=1$c29tZXNhbHQ$AAAA", "password", false, errDamagedHash},
		{"password", "password", false, errDamagedHash},
	} {
		if got, err := h.matches(t.Context(), c.hash, c.password); got != c.want || !errors.Is(err, c.err) {
			t.Errorf("%q and %q: got %v, %v", c.hash, c.password, got, err)
		}
	}
	h <- struct{}{}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := h.hash(ctx, "x"); !fault.Is(err, fault.Unavailable) {
		t.Errorf("with every slot taken: %v", err)
	}
}

func TestNewPasswords(t *testing.T) {
	for password, good := range map[string]bool{
		"correct horse battery": true, "حصان بطارية صحيح": true, "meridian-demo-password": true,
		"elevenchars": false, "aaaabbbbccccdddd": false, "Password123456": false, "apetrova1234": false, strings.Repeat("abcde", 26): false,
	} {
		if err := checkNewPassword("password", password, "apetrova"); (err == nil) != good {
			t.Errorf("%q: got %v", password, err)
		}
	}
}

// The code of step 37037036 is from RFC 6238, appendix B, cut to six digits.
func TestCodes(t *testing.T) {
	const step = 37037036
	for _, c := range []struct {
		code      string
		off, used int64
		want      bool
	}{
		{"081804", 0, 0, true}, {"081 804", 1, 0, true}, {"٠٨١٨٠٤", -1, step - 1, true},
		{"081804", 2, 0, false}, {"081804", -2, 0, false}, {"081804", 0, step, false}, {"81804", 0, 0, false}, {"", 0, 0, false},
	} {
		got, ok := matchStep([]byte("12345678901234567890"), c.code, time.Unix(1111111109+30*c.off, 0), c.used)
		if ok != c.want || (ok && got != step) {
			t.Errorf("%+v: got %d, %v", c, got, ok)
		}
	}
}

func FuzzSafeNext(f *testing.F) {
	for _, next := range []string{
		"/console/customers?q=a", "//example.com", "/\\example.com", "https://example.com/console/", "/console/../v1",
		"/console/\t/x", "/console/%2e%2e/x", "/console/sign-in",
	} {
		f.Add(next)
	}
	if next := "/console/customers?q=a"; safeNext(next) != next {
		f.Fatal("a page of the console is refused")
	}
	base, _ := url.Parse("https://billing.test/console/sign-in")
	f.Fuzz(func(t *testing.T, next string) {
		to, err := base.Parse(safeNext(next))
		if err != nil || to.Host != base.Host || !strings.HasPrefix(to.Path, "/console/") {
			t.Errorf("%q leads to %v, %v", next, to, err)
		}
	})
}
