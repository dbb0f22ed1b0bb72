package journal

import (
	"fmt"
	"strconv"
	"strings"

	"meridian/internal/pure/money"
)

// Least is the detail of a fee that brings what a component's period has cost up to what
// it costs at least. The fee's Ref names the component and the period.
type Least struct {
	Offering string
	Version  uint32
	Minimum  money.Amount // for Days
	Usage    money.Amount // charged in the period

	// The minimum is for Days of the period's Of days. Both are 0 below feature level 10, where it is always whole, and
	// is dated when it is charged.
	Days, Of int64
}

// String writes "minimum 2.00 of basic@3; usage 0.70; 31 of 31 days".
func (l Least) String() string {
	text := fmt.Sprintf("minimum %s of %s@%d; usage %s", l.Minimum, l.Offering, l.Version, l.Usage)
	if l.Of == 0 {
		return text
	}
	return fmt.Sprintf("%s; %d of %d days", text, l.Days, l.Of)
}

// ReadLeast reads what String wrote; false for any other detail.
func ReadLeast(detail string) (l Least, ok bool) {
	rest, ok := strings.CutPrefix(detail, "minimum ")
	i, j, k := strings.Index(rest, " of "), strings.LastIndexByte(rest, '@'), strings.LastIndex(rest, "; usage ")
	if !ok || i < 0 || j < i+4 || k < j {
		return l, false
	}
	var err [3]error
	l.Minimum, err[0] = money.Parse(rest[:i])
	usage, days, hasDays := strings.Cut(rest[k+len("; usage "):], "; ")
	if hasDays {
		_, err := fmt.Sscanf(days, "%d of %d days", &l.Days, &l.Of)
		if err != nil || l.Days < 1 || l.Days > l.Of {
			return l, false
		}
	}
	l.Usage, err[1] = money.Parse(usage)
	version, err2 := strconv.ParseUint(rest[j+1:k], 10, 32)
	l.Offering, l.Version, err[2] = rest[i+4:j], uint32(version), err2
	return l, err == [3]error{}
}
