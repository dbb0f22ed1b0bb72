// Package expiry decides when the end of a certificate or password needs an alarm, and words the alarm's detail.
// Every alarm about an expiry uses it, so that all give the same notice. See docs/admin/capacity.md.
package expiry

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	day = 24 * time.Hour
	// Month is the usual notice.
	Month = 30 * day
	// A certificate that lasts at most shortLife gets shortNotice. ACME clients renew a certificate of 90 days when
	// 30 are left, and that must raise no alarm.
	shortLife, shortNotice = 100 * day, 14 * day
	// maxNamed bounds the length of an alarm's detail.
	maxNamed = 5
)

// Term is something that ends.
type Term struct {
	What  string // such as "the server certificate of north"
	Until time.Time
	Life  time.Duration // its whole validity; zero if that is unknown
}

// Due reports whether the term has ended, or ends within its notice.
func (t Term) Due(now time.Time) bool {
	notice := Month
	if t.Life > 0 && t.Life <= shortLife {
		notice = shortNotice
	}
	return t.Until.Sub(now) < notice
}

// Problem names the terms that are due, the earliest first. It returns nil if there are none.
func Problem(now time.Time, terms ...Term) error {
	due := slices.DeleteFunc(slices.Clone(terms), func(t Term) bool { return !t.Due(now) })
	if len(due) == 0 {
		return nil
	}
	slices.SortStableFunc(due, byEnd)
	var said []string
	for _, t := range due[:min(len(due), maxNamed)] {
		verb := "expires"
		if now.After(t.Until) {
			verb = "expired"
		}
		said = append(said, fmt.Sprintf("%s %s at %s", t.What, verb, t.Until.UTC().Format(time.RFC3339)))
	}
	if len(due) > maxNamed {
		said = append(said, fmt.Sprintf("and %d more", len(due)-maxNamed))
	}
	return errors.New(strings.Join(said, "; "))
}

func byEnd(a, b Term) int { return a.Until.Compare(b.Until) }
