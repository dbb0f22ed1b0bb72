package pdf

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/go-text/typesetting/di"
	"github.com/go-text/typesetting/language"
	"github.com/go-text/typesetting/shaping"
	"golang.org/x/image/math/fixed"
)

func newTypesetter() *typesetter { return typesetters.Get().(*typesetter) }

//meridian:deep
func TestArabicIsShapedAsHarfBuzzShapesIt(t *testing.T) {
	letters, vowels := []rune("ابتثجحخدذرزسشصضطظعغفقكلمنهويءآأؤإئةىلالا"), []rune("\u064b\u064e\u064f\u0650\u0651\u0652")
	random := rand.New(rand.NewPCG(1, 2))
	words := make([]string, 3000)
	for i := range words {
		for range 1 + random.IntN(8) {
			if words[i] += string(letters[random.IntN(len(letters))]); random.IntN(8) == 0 {
				words[i] += string(vowels[random.IntN(len(vowels))])
			}
		}
	}
	set, file := newTypesetter(), filepath.Join(t.TempDir(), "font.ttf")
	for i, face := range typefaces() {
		os.WriteFile(file, face.file, 0o600)
		cmd := exec.Command("hb-shape", "--no-glyph-names", "--no-positions", "--no-clusters", "--text-file=-", file)
		cmd.Stdin = strings.NewReader(strings.Join(words, "\n") + "\n")
		out, err := cmd.Output()
		want := strings.Fields(string(out))
		if err != nil || len(want) != len(words) {
			t.Fatalf("hb-shape (installed by ops/setup.sh) gave %d lines: %v", len(want), err)
		}
		for n, word := range words {
			text := []rune(word)
			var ids []string
			in := shaping.Input{
				Text: text, RunEnd: len(text), Direction: di.DirectionRTL, Script: language.Arabic, Language: "ar",
				Face: set.faces[i], Size: fixed.I(em),
			}
			for _, g := range set.shaper.ShapeNoExtents(in).Glyphs {
				ids = append(ids, fmt.Sprint(g.GlyphID))
			}
			if got := "[" + strings.Join(ids, "|") + "]"; got != want[n] {
				t.Fatalf("%s shapes %s as %s, and HarfBuzz as %s", face.name, word, got, want[n])
			}
		}
	}
}

// seen gives each line's characters from left to right, as the page shows them.
func seen(lines []line) (out []string) {
	for _, l := range lines {
		var b strings.Builder
		for _, g := range l.glyphs {
			b.WriteString(g.text)
		}
		out = append(out, b.String())
	}
	return out
}

func mirrored(text string) string {
	runes := []rune(text)
	slices.Reverse(runes)
	return string(runes)
}

func TestMixedDirections(t *testing.T) {
	for text, want := range map[string]string{
		"اشتراك إنترنت 100 ميجا (منزلي)":     mirrored("ميجا (منزلي)") + " 100 " + mirrored("اشتراك إنترنت"),
		"Plan عربي 100 Mbit":                 "Plan 100 " + mirrored("عربي") + " Mbit",
		"تاريخ \u20662026-12-01\u2069":       "2026-12-01 " + mirrored("تاريخ"),
		"\u2068جدة\u2069 · \u2068عربي\u2069": mirrored("جدة · عربي"),
		"−1,250.50":     "−1,250.50",
		"Тариф «Дом» 5": "Тариф «Дом» 5",
	} {
		if got := seen(newTypesetter().lines(request{text: text, width: math.MaxInt32})); len(got) != 1 || got[0] != want {
			t.Errorf("%+q\nshows as %+q,\n    want %+q", text, got, want)
		}
	}
}

func TestWrapping(t *testing.T) {
	set := newTypesetter()
	widthOf := func(text string) int32 { return set.lines(request{text: text, width: math.MaxInt32})[0].width }
	for _, c := range []struct {
		text, room string
		want       []string
	}{
		{"one two three", "one two.", []string{"one two", "three"}},
		{"one\r\n\ntwo", "one two", []string{"one", "", "two"}},
		{"mmmmmmm", "mmm.", []string{"mmm", "mmm", "m"}},
		{"a 1\u00a0250 b", "1 250.", []string{"a", "1\u00a0250", "b"}},
		{"اشتراك إنترنت Home 100", "اشتراك إنترنت.", []string{mirrored("اشتراك إنترنت"), "Home 100"}},
	} {
		if got := seen(set.lines(request{text: c.text, width: widthOf(c.room)})); !slices.Equal(got, c.want) {
			t.Errorf("%q wraps as %q, want %q", c.text, got, c.want)
		}
	}
}

func TestFiguresHaveOneWidth(t *testing.T) {
	set := newTypesetter()
	widthOf := func(text string, figures bool) int32 {
		return set.lines(request{text: text, width: math.MaxInt32, figures: figures})[0].width
	}
	if widthOf("11.11", false) == widthOf("20.48", false) || widthOf("11.11", true) != widthOf("20.48", true) || widthOf("1", false) == widthOf("2", false) {
		t.Error("digits should have one width in figures, and only there")
	}
}

func FuzzLines(f *testing.F) {
	for _, text := range []string{"李明 😀 👨‍👩‍👧 ❤️", "\u202eabc\u2069\x00\xff", "بِسْمِ (a) لا", "\u200d", "\u0301\u0301 \u2067", "\u202f\u3000"} {
		f.Add(text, int32(2000))
	}
	f.Fuzz(func(t *testing.T, text string, width int32) {
		set := newTypesetter()
		defer typesetters.Put(set)
		shown := strings.Join(seen(set.lines(request{text: text, width: width})), "")
		for _, r := range "xyz李" {
			if strings.Count(shown, string(r)) != strings.Count(text, string(r)) {
				t.Errorf("%+q shows as %+q", text, shown)
			}
		}
	})
}
