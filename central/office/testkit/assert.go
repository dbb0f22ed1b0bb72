package testkit

import (
	"fmt"
	"strings"
	"testing"

	"meridian/internal/pure/money"
)

// Must ends the test on an error.
func Must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Equal compares two values by how they print.
func Equal(t testing.TB, what string, got, want any) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("%s:\n got %v\nwant %v", what, got, want)
	}
}

// Want compares values, printed with spaces between them, with a text.
func Want(t testing.TB, want string, got ...any) {
	t.Helper()
	if text := strings.TrimSuffix(fmt.Sprintln(got...), "\n"); text != want {
		t.Errorf("\n got %s\nwant %s", text, want)
	}
}

// Contains expects each part in a text.
func Contains(t testing.TB, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing from:\n%s", part, text)
		}
	}
}

// Lacks expects none of the parts in a text.
func Lacks(t testing.TB, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if strings.Contains(text, part) {
			t.Errorf("%q must not be in:\n%s", part, text)
		}
	}
}

// Equal is the function Equal for the world's test.
func (w *World) Equal(what string, got, want any) { w.T.Helper(); Equal(w.T, what, got, want) }

// Want is the function Want for the world's test.
func (w *World) Want(want string, got ...any) { w.T.Helper(); Want(w.T, want, got...) }

// Contains is the function Contains for the world's test.
func (w *World) Contains(text string, parts ...string) { w.T.Helper(); Contains(w.T, text, parts...) }

// Lacks is the function Lacks for the world's test.
func (w *World) Lacks(text string, parts ...string) { w.T.Helper(); Lacks(w.T, text, parts...) }

// Micro returns a decimal amount in micro-units.
func Micro(amount string) int64 {
	a, err := money.Parse(amount)
	if err != nil {
		panic(err)
	}
	return int64(a)
}
