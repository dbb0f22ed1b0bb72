package cdr

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const freeSWITCHWidth = 15

// stockColumn is a column of a switch's stock layout whose values have a known form. These columns give away another
// order, in which every call could pass for unanswered, or be charged by the wrong number.
type stockColumn struct {
	number int
	name   string
	fits   func(value string, cell func(int) string) bool
}

var (
	disposition = regexp.MustCompile(`^(?i:ANSWERED|NO ANSWER|BUSY|FAILED|CONGESTION|CANCEL|UNKNOWN)$`)
	hangupCause = regexp.MustCompile(`^(?i:[A-Z][A-Z0-9_]*)$`)
)

func asteriskColumns() []stockColumn {
	return []stockColumn{
		{10, "start", isStockTime}, {11, "answer", isTimeOrEmpty}, {12, "end", isTime}, {13, "duration", isDuration(14)},
		{15, "disposition", func(v string, _ func(int) string) bool { return disposition.MatchString(v) }},
	}
}

func freeSWITCHColumns() []stockColumn {
	return []stockColumn{
		{5, "start_stamp", isTime}, {7, "end_stamp", isTime}, {8, "duration", isDuration(9)},
		{6, "answer_stamp", func(v string, cell func(int) string) bool { return isTime(v, nil) || v == "" && cell(9) == "0" }},
		{10, "hangup_cause", func(v string, _ func(int) string) bool { return hangupCause.MatchString(v) }},
	}
}

// isTime looks only at the shape. Parse reads the time that is charged by.
func isTime(v string, _ func(int) string) bool {
	return len(v) >= len("1/2/27 3:04") && v[0] >= '0' && v[0] <= '9' && strings.Contains(v, ":") && strings.ContainsAny(v, "-/.")
}

// isStockTime is for a time that is part of a record's id: in another spelling the record would be charged again.
func isStockTime(v string, _ func(int) string) bool {
	_, err := time.Parse(time.DateTime, v)
	return err == nil
}

func isTimeOrEmpty(v string, _ func(int) string) bool { return v == "" || isTime(v, nil) }

// isDuration accepts a number that is not less than the billable seconds, which may be rounded up.
func isDuration(billsec int) func(string, func(int) string) bool {
	return func(v string, cell func(int) string) bool {
		duration, err := strconv.Atoi(v)
		billed, _ := strconv.Atoi(cell(billsec)) // Parse reports a bad one
		return err == nil && billed-1 <= duration
	}
}

// misplaced describes the first column that does not fit the stock layout, or returns "".
func misplaced(layout string, columns []stockColumn, cell func(int) string) string {
	for _, c := range columns {
		if v := cell(c.number); !c.fits(v, cell) {
			return fmt.Sprintf("the column order or form is not that of %s: column %d should be %s, but is %q", layout, c.number, c.name, clip(v, 40))
		}
	}
	return ""
}
