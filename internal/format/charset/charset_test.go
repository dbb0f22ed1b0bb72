//meridian:norace

package charset

import (
	"slices"
	"testing"
)

func TestDecode(t *testing.T) {
	for _, c := range []struct{ name, data, want string }{
		{"", "Dvořák \ufffd", "Dvořák \ufffd"},
		{"", "\ufeffDvořák", "Dvořák"},
		{"windows-1251", "\ufeffDvořák", "Dvořák"},
		{"windows-1251", "\xff\xfe\x16\x04", "Ж"},
		{"", "\xfe\xff\x04\x16", "Ж"},
		{"utf-16le", "\x16\x04", "Ж"},
		{"CP1250", "Dvo\xf8\xe1k", "Dvořák"},
		{"cp852", "Dvo\xfd\xa0k", "Dvořák"},
		{"windows-1251", "\xcd\xb3\n\xd2\xe0\xea", "Ні\nТак"},
		{"", "a\nDvo\xf8\xe1k", "line 2: the file is not utf-8 text"},
		{"windows-1251", "\ufeffa\xff", "line 1: the file is not utf-8 text"},
		{"windows-1252", "a\x81", "line 1: the file is not windows-1252 text"},
		{"windows-1252", "Müller", "the file is utf-8 text, not windows-1252"},
		{"windows-1251", "\xd2\xe0\xea\nПетров", "line 2: the line is utf-8 text, not windows-1251"},
	} {
		encoding, err := Named(c.name)
		if err != nil {
			t.Fatal(err)
		}
		got, problem := encoding.Decode([]byte(c.data))
		if problem != nil {
			got = problem.Error()
		}
		if got != c.want {
			t.Errorf("%q in %q: %q, want %q", c.data, c.name, got, c.want)
		}
	}
	for _, name := range []string{"klingon", "replacement"} {
		if _, err := Named(name); err == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}

func TestChoicesShowEachReading(t *testing.T) {
	got := Choices([]byte("login;name\nu1;Jan Dvo\xf8\xe1k\n"))
	for _, want := range []Choice{{"windows-1250", "Dvořák"}, {"windows-1252", "Dvoøák"}} {
		if !slices.Contains(got, want) || got[0].Name == "utf-8" {
			t.Errorf("%v, want %v and no UTF-8", got, want)
		}
	}
	if got := Choices([]byte("Dvořák")); !slices.Equal(got, []Choice{{"utf-8", "Dvořák"}}) {
		t.Errorf("a UTF-8 file has the choices %v", got)
	}
}
