package trial

import (
	"encoding/csv"
	"fmt"
	"maps"
	"math/big"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"meridian/internal/pure/why"
)

// The peers' cases speak their own vocabulary. peers_rating_test.go and
// peers_billing_test.go write each as a person would: a sheet, a file of usage and one of
// balances, by the words of docs/reference/tariff-recipes.md. Numbers are taken as text.

type node = map[string]any

// written is a case in Meridian's files.
type written struct {
	sheet    node
	usage    [][]string // by the columns of head
	balances [][]string
}

var (
	usageHead   = []string{"start", "end", "quantity", "session", "event", "destination", "weight"}
	balanceHead = []string{"subscription", "balance", "value", "from", "expires", "renews"}
)

func write(usage node) *written {
	return &written{sheet: node{"id": "case", "name": "Case", "currency": "EUR", "service": "main", "overrun": "owed",
		"profile": node{"session_limit": 1, "interim": "60s"}, "reservation": node{"quota": 1, "ttl": "180s"}, "usage": []node{usage}}}
}

// add writes a line of usage, by column.
func (w *written) add(fields map[string]string) {
	var row []string
	for _, name := range usageHead {
		row = append(row, fields[name])
	}
	w.usage = append(w.usage, row)
}

func table(head []string, rows [][]string) string {
	var b strings.Builder
	c := csv.NewWriter(&b)
	if err := c.WriteAll(append([][]string{head}, rows...)); err != nil {
		panic(err)
	}
	return b.String()
}

// rate goes the way of `meridian rate`: the files are read, checked and rated. The sheet is
// told when something fails.
func (w *written) rate(t *testing.T) []Rated {
	t.Helper()
	text, err := yaml.Marshal(w.sheet)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the sheet:\n%s\nusage:\n%s\nbalances:\n%s", text, table(usageHead, w.usage), table(balanceHead, w.balances))
		}
	})
	return try(t, string(text), table(usageHead, w.usage), table(balanceHead, w.balances), why.English)
}

// load reads a file of cases.
func load(t *testing.T, name string, into any) {
	t.Helper()
	b, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal(b, into); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
}

// expect compares what a case asks for with what came out. Where Meridian differs from the
// peer, ours has its value by "ID what"; met collects those that were looked at.
func expect(t *testing.T, id string, want, got, ours map[string]string, met map[string]bool) {
	t.Helper()
	if len(want) == 0 {
		t.Error("the case expects nothing")
	}
	for _, key := range slices.Sorted(maps.Keys(want)) {
		peer := want[key]
		value, found := got[key]
		if !found {
			t.Errorf("nothing was found out about %s, which should be %s", key, peer)
			continue
		}
		if text, listed := ours[id+" "+key]; listed {
			if same(peer, text) {
				t.Errorf("%s: %s is what the peer says too", key, text)
			}
			met[id+" "+key], peer = true, text
		}
		if !same(peer, value) {
			t.Errorf("%s is %s, want %s", key, value, peer)
		}
	}
}

// same tells whether two texts are the same, or the same number.
func same(a, b string) bool {
	x, okX := new(big.Rat).SetString(a)
	y, okY := new(big.Rat).SetString(b)
	return a == b || okX && okY && x.Cmp(y) == 0
}

// flatten makes one level of an expectation: balances stand by their names, lists as text.
func flatten(m map[string]any) map[string]string {
	out := map[string]string{}
	for k, v := range m {
		switch v := v.(type) {
		case map[string]any:
			prefix := ""
			if k != "balances" {
				prefix = k + "."
			}
			for name, x := range flatten(v) {
				out[prefix+strings.TrimSuffix(name, "_seconds")] = x
			}
		case []any:
			out[k] = strings.Trim(fmt.Sprint(v), "[]")
		case nil:
			out[k] = "none"
		default:
			out[k] = fmt.Sprint(v)
		}
	}
	return out
}

// number reads "60s", "10 units" or "0".
func number(text string) int64 {
	n, err := strconv.ParseInt(strings.TrimRight(text, " abcdefghijklmnopqrstuvwxyz"), 10, 64)
	if err != nil {
		panic(err)
	}
	return n
}

// given tells whether a case has a value.
func given(text string) bool { return text != "" && text != "null" }

// at is an instant of a case, and seconds after it, as files of usage have it.
func at(text string, after int64) string {
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05", time.DateOnly} {
		if t, err := time.Parse(layout, text); err == nil {
			return t.Add(time.Duration(after) * time.Second).UTC().Format(time.RFC3339)
		}
	}
	panic("no instant: " + text)
}
