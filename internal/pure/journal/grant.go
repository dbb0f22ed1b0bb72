package journal

import (
	"fmt"
	"strconv"
	"strings"
)

// Grant is what the Ref of an allowance's entry says. Below feature level 10 it has only From. Times are Unix seconds.
type Grant struct {
	From  int64
	Until int64 // 0 = the allowance has its own calendar

	Share bool  // a plan change has divided the period
	Left  int64 // what the balance had after that change

	// Offering and Version have sold a pack.
	Offering string
	Version  uint32
}

// Ref returns the reference of the grant's entries. It ends with From, as PeriodOf expects.
func (g Grant) Ref(subscription string) string {
	switch {
	case g.Offering != "":
		return fmt.Sprintf("%s/pack:%d:%s/%d", subscription, g.Version, g.Offering, g.From)
	case g.Share:
		return fmt.Sprintf("%s/share:%d:%d/%d", subscription, g.Until, g.Left, g.From)
	case g.Until != 0:
		return fmt.Sprintf("%s/until:%d/%d", subscription, g.Until, g.From)
	}
	return fmt.Sprintf("%s/%d", subscription, g.From)
}

// Grant undoes Grant.Ref. It is not ok for an entry that names no period.
func (e *Entry) Grant() (g Grant, ok bool) {
	from, err := PeriodOf(e.Ref)
	if err != nil {
		return g, false
	}
	g.From = from
	rest := strings.TrimPrefix(e.Ref, e.Subscription+"/")
	kind, rest, _ := strings.Cut(rest[:max(strings.LastIndexByte(rest, '/'), 0)], ":")
	first, second, _ := strings.Cut(rest, ":")
	number, _ := strconv.ParseInt(first, 10, 64) // 0 without a kind
	switch kind {
	case "pack":
		g.Offering, g.Version = second, uint32(number)
	case "share":
		g.Share, g.Until = true, number
		g.Left, _ = strconv.ParseInt(second, 10, 64) // Ref wrote it
	case "until":
		g.Until = number
	}
	return g, true
}
