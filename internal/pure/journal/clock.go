package journal

import (
	"fmt"
	"strings"
)

// Clock says by how many seconds a session's dates are ahead of the true time, from feature level 10 on. The zero value
// is a clock that is right.
type Clock struct {
	// Least and Most differ if the error has changed during the session.
	Least int64 `json:"least,omitempty"`
	Most  int64 `json:"most,omitempty"`
	// Unknown says that the session's requests were late, or its clock is slow, and nothing shows which.
	Unknown bool `json:"unknown,omitempty"`
	// Late is by how much the last request showed less than Least.
	Late int64 `json:"-"`
}

func (c Clock) word() string { return fmt.Sprintf("%d,%d,%d,%t", c.Least, c.Most, c.Late, c.Unknown) }

func readClock(word string) (c Clock) {
	_, err := fmt.Sscan(strings.ReplaceAll(word, ",", " "), &c.Least, &c.Most, &c.Late, &c.Unknown)
	if err != nil {
		return Clock{Unknown: true}
	}
	return c
}
