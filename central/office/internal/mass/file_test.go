package mass

import (
	"encoding/base64"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"meridian/central/fault"
)

func FuzzReadFile(f *testing.F) {
	f.Add([]byte("login\nanna\n"))
	f.Add([]byte("Лицевой счёт;Логин\n1000009;\n;\"a;b\"\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		keys, err := readFile(t.Context(), base64.StdEncoding.EncodeToString(data), true)
		if (len(keys) == 0) != (len(fault.List(err)) > 0) {
			t.Fatalf("%d keys and the error %v", len(keys), err)
		}
		for i, k := range keys {
			if i > 0 && k.Line <= keys[i-1].Line || strings.ContainsRune(k.Value, 0) || !utf8.ValidString(k.Value) {
				t.Fatalf("the database would refuse key %d of %+v", i, keys)
			}
		}
	})
}

func TestADecimalPointMakesNoOtherAccountNumber(t *testing.T) {
	file := []byte("login;account\n;100008.0\n;10000.8\n;100 008\nanna;100008\n")
	keys, err := readFile(t.Context(), base64.StdEncoding.EncodeToString(file), true)
	want := []key{{2, "number", "100008", ""}, {3, "login", "", ""}, {4, "number", "100008", ""}, {5, "login", "anna", ""}}
	if err != nil || !slices.Equal(keys, want) {
		t.Errorf("got %v, %v; want %v", keys, err, want)
	}
}
