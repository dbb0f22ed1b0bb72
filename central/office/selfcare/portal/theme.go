package portal

import (
	"crypto/sha256"
	_ "embed" // for the style sheet
	"encoding/hex"
	"fmt"
	"math"
	"net/http"
	"strings"

	"meridian/internal/web"
)

//go:embed portal.css
var styleSheet []byte

// minContrast is what WCAG 2.2 level AA asks of text.
const minContrast = 4.5

type colour [3]byte

func parseColour(text string) (colour, bool) {
	digits, marked := strings.CutPrefix(text, "#")
	b, err := hex.DecodeString(digits)
	if !marked || err != nil || len(b) != len(colour{}) {
		return colour{}, false
	}
	return colour(b), true
}

func (c colour) String() string { return "#" + hex.EncodeToString(c[:]) }

// luminance is WCAG's relative luminance.
func (c colour) luminance() (sum float64) {
	for i, weight := range []float64{0.2126, 0.7152, 0.0722} {
		if v := float64(c[i]) / 255; v <= 0.04045 {
			sum += weight * v / 12.92
		} else {
			sum += weight * math.Pow((v+0.055)/1.055, 2.4)
		}
	}
	return sum
}

func (c colour) contrast(other colour) float64 {
	a, b := c.luminance()+0.05, other.luminance()+0.05
	return max(a, b) / min(a, b)
}

func (c colour) towards(other colour, percent int) colour {
	for i := range c {
		c[i] = byte((int(c[i])*(100-percent) + int(other[i])*percent) / 100)
	}
	return c
}

// readableOn moves c towards ink until it can be read on a background.
func (c colour) readableOn(background, ink colour) colour {
	for percent := range 100 {
		if text := c.towards(ink, percent); text.contrast(background) >= minContrast {
			return text
		}
	}
	return ink
}

// theme returns the CSS variables of a brand. Large surfaces have its exact colour. Text and buttons have the nearest
// shade that is readable on the least favourable background of each scheme, which is the tint of black or white.
func theme(brand colour) string {
	const faint = 90
	black, white, darkCard := colour{}, colour{0xff, 0xff, 0xff}, colour{0x19, 0x1f, 0x29}
	onHero := white
	if brand.contrast(white) < minContrast {
		onHero = black
	}
	return fmt.Sprintf(
		":root { --hero: %s; --on-hero: %s; --brand: %s; --tint: %s; }\n@media (prefers-color-scheme: "+
			"dark) { :root { --brand: %s; --tint: %s; } }\n",
		brand, onHero, brand.readableOn(black.towards(white, faint), black), brand.towards(white, faint),
		brand.readableOn(white.towards(darkCard, faint), white), brand.towards(darkCard, faint))
}

func styleURL(brand string) string {
	return web.URL(stylePath, "colour", brand, "v", fmt.Sprintf("%.6x", sha256.Sum256(styleSheet)))
}

// serveStyle takes the colour from the address, so it needs no database and can be cached.
func serveStyle(w http.ResponseWriter, r *http.Request) {
	brand, ok := parseColour(r.URL.Query().Get("colour"))
	if !ok {
		http.NotFound(w, r)
		return
	}
	serveCached(w, "text/css; charset=utf-8", append([]byte(theme(brand)), styleSheet...))
}

func serveCached(w http.ResponseWriter, contentType string, content []byte) {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Cache-Control", "public, max-age=86400")
	_, _ = w.Write(content) //nolint:gosec // CSS or an image; a failure means that the reader has gone
}
