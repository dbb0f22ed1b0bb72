package pdf

import (
	"math"
	"reflect"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/go-text/typesetting/bidi"
	"github.com/go-text/typesetting/di"
	"github.com/go-text/typesetting/font"
	"github.com/go-text/typesetting/font/opentype"
	"github.com/go-text/typesetting/shaping"
	"golang.org/x/image/math/fixed"
	classes "golang.org/x/text/unicode/bidi"
)

// em is the font size in the unit of glyphs and lines.
const em = 1000

// glyph is a symbol in its place.
type glyph struct {
	symbol
	font            uint8
	at              int // index of its first character in the paragraph
	advance, dx, dy int32
}

// line has its glyphs from left to right.
type line struct {
	glyphs []glyph
	width  int32
}

// typesetter turns text into lines. One goroutine uses it at a time.
type typesetter struct {
	faces     [fontCount]*font.Face
	primary   int // regular or bold, for the text in hand
	shaper    shaping.HarfbuzzShaper
	segmenter shaping.Segmenter
	bidi      bidi.Paragraph
	features  []shaping.FontFeature
	recent    map[request][]line
}

// typesetters are kept between files, because a new one must first plan the shaping of each script.
var typesetters = sync.Pool{New: func() any {
	t := &typesetter{recent: map[request][]line{}}
	t.features = []shaping.FontFeature{{Tag: opentype.MustNewTag("tnum"), Value: 1}}
	for i, face := range typefaces() {
		t.faces[i] = font.NewFace(face.font)
	}
	return t
}}

type request struct {
	text          string
	width         int32
	bold, figures bool
}

// Labels repeat on every page, so short texts are remembered. At the limit all are forgotten.
const (
	maxRecent      = 2048
	maxRecentBytes = 256
)

// lines breaks text at its line feeds and wherever it exceeds the width. The result must not be changed.
func (t *typesetter) lines(r request) []line {
	if known, ok := t.recent[r]; ok || r.text == "" {
		return known
	}
	t.primary = regular
	if r.bold {
		t.primary = bold
	}
	var out []line
	for text := range strings.SplitSeq(r.text, "\n") {
		out = append(out, t.wrap(t.paragraph(text, r.figures), r.width)...)
	}
	if len(r.text) <= maxRecentBytes {
		if len(t.recent) >= maxRecent {
			clear(t.recent)
		}
		t.recent[r] = out
	}
	return out
}

// ResolveFace implements shaping.Fontmap.
func (t *typesetter) ResolveFace(r rune) *font.Face {
	if t.has(t.primary, r) || !t.has(fallback, r) {
		return t.faces[t.primary]
	}
	return t.faces[fallback]
}

func (t *typesetter) has(face int, r rune) bool {
	_, ok := t.faces[face].NominalGlyph(r)
	return ok
}

// paragraph is text without line feeds.
type paragraph struct {
	text     []rune // as it is copied from the page
	drawn    []rune // with U+FFFD for the characters that no font has
	levels   []bidi.Level
	features []shaping.FontFeature
}

func invisible(r rune) bool {
	return r >= 0xAD && (unicode.Is(unicode.Cf, r) || unicode.Is(unicode.Variation_Selector, r))
}

func (t *typesetter) paragraph(text string, figures bool) paragraph {
	p := paragraph{text: []rune(strings.TrimSuffix(text, "\r"))}
	if figures {
		p.features = t.features
	}
	p.drawn = make([]rune, len(p.text))
	for i, r := range p.text {
		switch {
		case unicode.IsControl(r) || r == '\u2028' || r == '\u2029':
			p.text[i], r = ' ', ' '
		case t.has(t.primary, r) || invisible(r):
		case unicode.IsSpace(r):
			r = '\u00a0'
		case !t.has(fallback, r):
			r = unicode.ReplacementChar
		}
		p.drawn[i] = r
	}
	p.levels = make([]bidi.Level, len(p.text))
	// The library's runs join neighbouring levels of one direction, which would misplace the Latin text in
	// "Latin عربي 100 Latin". It does not export the level of each character.
	levels := reflect.ValueOf(t.bidi.Segment(p.drawn, directionOf(p.drawn))).FieldByName("levels")
	for i := range levels.Len() {
		p.levels[i] = bidi.Level(levels.Index(i).Int())
	}
	return p
}

// directionOf is that of the first letter. Unlike UAX #9 it looks into isolates, because a line may consist of them.
func directionOf(text []rune) bidi.Direction {
	for _, r := range text {
		properties, _ := classes.LookupRune(r)
		if class := properties.Class(); class == classes.R || class == classes.AL {
			return bidi.RightToLeft
		} else if class == classes.L {
			break
		}
	}
	return bidi.LeftToRight
}

// wrap breaks at spaces, and inside a word only if the word alone is too wide.
func (t *typesetter) wrap(p paragraph, width int32) []line {
	whole := t.shape(p, 0, len(p.text))
	if whole.width <= width {
		return []line{whole}
	}
	advances := make([]int32, len(p.text))
	for _, g := range whole.glyphs {
		advances[g.at] += g.advance
	}
	var out []line
	for start := 0; start < len(p.text); {
		end, space, used := start, start, int32(0)
		for ; end < len(p.text); end++ {
			if p.text[end] == ' ' {
				space = end
			}
			if used += advances[end]; used > width && advances[end] > 0 && end > start {
				break
			}
		}
		if end < len(p.text) && space > start {
			end = space
		}
		out = append(out, t.shape(p, start, end))
		for start = end; start < len(p.text) && p.text[start] == ' '; {
			start++
		}
	}
	return out
}

type run struct {
	shaping.Output
	level bidi.Level
}

// shape makes one line of a paragraph's characters from start to end.
func (t *typesetter) shape(p paragraph, start, end int) line {
	var runs []run
	var highest bidi.Level
	for from, to := start, start; from < end; from = to {
		level, direction := p.levels[from], di.DirectionLTR
		for to < end && p.levels[to] == level {
			to++
		}
		if level%2 == 1 {
			direction = di.DirectionRTL
		}
		highest = max(highest, level)
		whole := shaping.Input{Text: p.drawn, RunStart: from, RunEnd: to, Direction: direction, Size: fixed.I(em), FontFeatures: p.features}
		for _, part := range t.segmenter.Split(whole, t) {
			part.Direction = direction // the segmenter judged the run without its paragraph
			runs = append(runs, run{t.shaper.ShapeNoExtents(part), level})
		}
	}
	for level := highest; level > 0; level-- { // UAX #9, rule L2
		for i := 0; i < len(runs); i++ {
			first := i
			for i < len(runs) && runs[i].level >= level {
				i++
			}
			slices.Reverse(runs[first:i])
		}
	}
	out := line{glyphs: make([]glyph, 0, end-start)}
	for _, r := range runs {
		out.add(p, r, uint8(slices.Index(t.faces[:], r.Face)))
	}
	return out
}

// maxClusterText bounds the characters that one glyph stands for.
const maxClusterText = 16

func (l *line) add(p paragraph, r run, face uint8) {
	named := -1 // the last cluster whose text a glyph has taken
	for _, g := range r.Glyphs {
		at := g.TextIndex()
		if g.GlyphID == 0 || g.GlyphID == font.EmptyGlyph || invisible(p.text[at]) && g.Advance == 0 {
			continue
		}
		width := math.Round(float64(r.Face.HorizontalAdvance(g.GlyphID)) * em / float64(r.Face.Upem()))
		out := glyph{symbol: symbol{id: uint16(g.GlyphID), width: int32(width)}, font: face, at: at,
			advance: int32(g.Advance.Round()), dx: int32(g.XOffset.Round()), dy: int32(g.YOffset.Round())}
		if named != at && (g.Advance != 0 || g.GlyphsCount() == 1) {
			named = at
			cluster := p.text[at : at+min(g.RunesCount(), maxClusterText)]
			if r.level%2 == 1 && len(cluster) > 1 { // readers reverse right-to-left text character by character
				cluster = slices.Clone(cluster)
				slices.Reverse(cluster)
			}
			out.text = string(cluster)
		}
		l.glyphs = append(l.glyphs, out)
		l.width += out.advance
	}
}
