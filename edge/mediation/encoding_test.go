package mediation

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"meridian/internal/format/cdr"
	"meridian/internal/pure/feed"
)

func TestAWatchedFileIsChargedOnceItsEncodingIsNamed(t *testing.T) {
	const anna, who = "\xc0\xed\xed\xe0", "\xca\xf2\xee" // Анна and Кто in Windows-1251
	named := func(subscriber string) string {
		return `"columns":{"id":"a","subscriber":"` + subscriber + `","called":"c","start":"d","seconds":"e"}`
	}
	for name, c := range map[string]struct {
		columns, header string
		atOnce          int64
	}{
		"no header":        {mapping, "", 1},
		"an ASCII header":  {named("b"), "a,b,c,d,e,f\n", 1},
		"a Russian header": {named("Кто"), "a," + who + ",c,d,e,f\n", 0},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRegion(t, func(r *region) {
				r.put(feed.KindSubscription, "anna", &feed.Subscription{ID: "anna", Account: "a", Login: "Анна", Offering: "ann"})
			})
			r.set(cdr.Kind, "pbx", `{"format":"csv","zone":"UTC",`+c.columns+`}`)
			m := r.node()
			m.Scan(t.Context())
			unusedColumn := strings.TrimSpace(call("1", "ann", 1)) + "," + anna + "\n"
			file := c.header + unusedColumn + call("2", anna, 20)
			r.must(os.WriteFile(filepath.Join(m.Status().Sources[0].Folder, "Master.csv"), []byte(file), 0o600))
			m.Scan(t.Context())
			r.spent(c.atOnce)
			said := m.Status().Problem
			for _, row := range m.Queue(cdr.Selection{}) {
				said += row.Problem.Error()
			}
			if m.Problem() == nil || !strings.Contains(said, "not utf-8 text: set the source's encoding") {
				t.Errorf("the alarm is %v, and the message %q", m.Problem(), said)
			}

			r.set(cdr.Kind, "pbx", `{"format":"csv","zone":"UTC","encoding":"windows-1251",`+c.columns+`}`)
			for path, w := range m.state.Watched {
				w.At = w.At.Add(-retryAfter)
				m.state.Watched[path] = w
			}
			m.Scan(t.Context())
			r.spent(21)
		})
	}
}

func TestAnUploadNamesItsEncoding(t *testing.T) {
	r := newRegion(t, func(r *region) {
		r.put(feed.KindSubscription, "jo", &feed.Subscription{ID: "jo", Account: "a", Login: "jörg", Offering: "ann"})
	})
	in := cdr.Upload{NAS: "pbx", Name: "f", Content: []byte(call("1", "j\xf6rg", 7)), Encoding: "klingon"}
	if _, err := r.node().Upload(t.Context(), in, "nina"); err == nil {
		t.Error("an unknown encoding is accepted")
	}
	in.Encoding = "windows-1252"
	_, err := r.node().Upload(t.Context(), in, "nina")
	r.must(err)
	r.spent(7)
}
