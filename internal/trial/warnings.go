package trial

import (
	"fmt"
	"strings"

	"meridian/internal/format/sheet"
)

// warnings keeps the first warning of each kind in each file, and counts the rest.
type warnings struct {
	list []*warning
}

type warning struct {
	kind  string
	first sheet.Fault
	count int
}

func (w *warnings) add(kind, file string, line int, path, value, what, remedy string) {
	for _, have := range w.list {
		if have.kind == kind && have.first.File == file {
			have.count++
			return
		}
	}
	w.list = append(w.list, &warning{
		kind, sheet.Fault{
			File: file, Line: max(line, 1), Column: 1, Path: path, Value: excerpt(value), What: what, Remedy: remedy,
		}, 1,
	})
}

func (w *warnings) faults() sheet.Faults {
	var list sheet.Faults
	for _, have := range w.list {
		f := have.first
		f.What += andMore(have.count)
		list = append(list, &f)
	}
	return list
}

func andMore(count int) string {
	if count < 2 {
		return ""
	}
	return fmt.Sprintf(" (and %d more like it)", count-1)
}

// excerpt cuts a value to the length that a message repeats.
func excerpt(value string) string {
	if len(value) > 80 {
		return strings.ToValidUTF8(value[:80], "") + "…"
	}
	return value
}

// unnamedRows counts rows without a subscription, which are suspect if other rows have one.
type unnamedRows struct {
	count, line int
	others      bool
}

func (u *unnamedRows) see(e *Event) {
	if e.Subscription != "" {
		u.others = true
	} else if u.count++; u.count == 1 {
		u.line = e.Line
	}
}

// place is a line of a file.
type place struct {
	file string
	line int
}

// noteBalances remembers whose balances were given, until usage of them is seen.
func (t *Trial) noteBalances(file string, list []Balance) {
	if t.unused == nil {
		t.unused = map[string]place{}
	}
	for i := len(list) - 1; i >= 0; i-- {
		t.unused[list[i].Subscription] = place{file, list[i].Line}
	}
}

// unusedBalances warns of balances whose subscription has no usage. It prefers one that differs in letter case only.
func (t *Trial) unusedBalances() *sheet.Fault {
	if len(t.unused) == 0 {
		return nil
	}
	rated := map[string]string{}
	for key := range t.people {
		lower := strings.ToLower(key[0])
		rated[lower] = max(rated[lower], key[0])
	}
	var w *sheet.Fault
	var found bool
	for subscription, at := range t.unused {
		similar, has := rated[strings.ToLower(subscription)]
		if w != nil && (found && !has || found == has && at.line > w.Line) {
			continue
		}
		found = has
		w = &sheet.Fault{File: at.file, Line: at.line, Column: 1, Path: "subscription", Value: excerpt(subscription),
			What: "has a balance but no usage", Remedy: "check that both files spell it the same way"}
		if has {
			w.Remedy = fmt.Sprintf("the usage has %q, and letter case matters", excerpt(similar))
		} else if subscription == "" {
			w.What, w.Remedy = "is empty, so no usage has this balance", "name the subscription as the usage does"
		}
	}
	w.What += andMore(len(t.unused))
	return w
}
