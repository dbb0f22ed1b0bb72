//go:build screenshots

package acceptance

import (
	"net/http"
	"strings"
	"testing"

	"meridian/internal/web/webtest"
)

// TestScreenshotsOfBranchGuide takes each of the guide's pictures at its step.
func TestScreenshotsOfBranchGuide(t *testing.T) {
	pictures := map[string]struct{ name, page string }{
		"5":  {"guide-parallel", "branches/lake/parallel"},
		"6":  {"guide-statement", "branches/lake/statement"},
		"7":  {"guide-report", "reports/arpu?by=month&branch=lake&from=2026-10-01&through=2027-02-28"},
		"8":  {"guide-forecast", "plan-forecasts/1"},
		"10": {"guide-result", "plan-forecasts/2"},
	}
	h := newHost(t)
	var b *webtest.Browser
	walkBranchGuide(h, func(step string) {
		number, _, _ := strings.Cut(step, ".")
		picture, found := pictures[number]
		if !found {
			return
		}
		delete(pictures, number)
		if b == nil {
			b = signInToGuide(h)
		}
		if b.Open("/console/" + picture.page); b.Status() != http.StatusOK {
			t.Errorf("%s: status %d", picture.page, b.Status())
		}
		firstScreen(b, picture.name)
	})
	if len(pictures) > 0 {
		t.Errorf("the guide has no steps for %v", pictures)
	}
}

func signInToGuide(h *host) *webtest.Browser {
	var link struct{ Path string }
	if err := h.decode("meridian ctl api POST /v1/users/admin/sign-in/link", &link); err != nil {
		h.t.Fatal(err)
	}
	b := webtest.New(h.t, h.expose("8080"))
	b.Open(link.Path)
	b.Eval(`document.querySelectorAll("input[type=password]").forEach(e => e.value = "a long enough password")`)
	(&founder{careDesk: &careDesk{host: h, b: b}}).submit()
	return b
}
