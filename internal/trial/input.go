package trial

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"meridian/internal/format/sheet"
)

// MaxRows bounds a file of usage or balances that is read into memory. RateFile does not limit the rows of usage.
const MaxRows = 2_000_000

// Event is a row of usage.
type Event struct {
	Line         int    `json:"-"`
	Subscription string `json:"subscription"` // who; rows of one share balances
	Offering     string `json:"offering"`     // id; may be left out when the sheet has one
	Usage        string `json:"usage"`        // component; may be left out when the service has one
	Service      string `json:"service"`      // may be left out: the main one
	Session      string `json:"session"`      // rows of one go on with it; left out = a session of its own
	Start        string `json:"start"`        // RFC 3339
	End          string `json:"end"`          // RFC 3339; time: start + quantity
	Quantity     string `json:"quantity"`     // 500MB, 65s, 3, 12.50; time: end − start
	Destination  string `json:"destination"`  // number
	Zone         string `json:"zone"`         // instead of a destination
	Weight       string `json:"weight"`       // weighted units: parts of the component's scale
	Charged      string `json:"charged"`      // what it cost when it happened; for a simulation
	Event        string `json:"event"`        // left out = usage; debit, debit-max, authorize; balances, reset, overdue, paid; activate, renew, change, cancel, pause, resume, top-up, referral, welcome
	Born         string `json:"born"`         // activate: the customer's day of birth, 1990-12-31
	Since        string `json:"since"`        // activate: a customer since, RFC 3339; left out = since the activation
	Holds        string `json:"holds"`        // activate: ids of the customer's other offerings, separated by spaces
	Account      string `json:"account"`      // activate: who pays; its subscriptions share what a person may have of promotions; left out = one of its own
	Promotion    string `json:"promotion"`    // activate, change: id of the promotion with an offer that was sold; left out = none
}

// Balance is a row of starting balances.
type Balance struct {
	Line         int    `json:"-"`
	Subscription string `json:"subscription"`
	Balance      string `json:"balance"` // an allowance of the offering, or money
	Value        string `json:"value"`   // in the balance's unit
	From         string `json:"from"`    // RFC 3339: pays from here on; left out = from the first event
	Expires      string `json:"expires"` // RFC 3339; left out = as the allowance has it
	Renews       string `json:"renews"`  // RFC 3339: when it is next given anew; left out = as the allowance has it, counted from From
}

// Input is what a trial rates.
type Input struct {
	Usage    []Event   `json:"usage"`
	Balances []Balance `json:"balances"`
}

// ReadUsage reads a usage file: a table with the columns of Event, or JSON (a list of events, or an object with the
// lists usage and balances). The error is sheet.Faults. Values that cannot be read are left for Rate to report.
// Trial.Load also reads local times, and ignores unknown columns with a warning.
func ReadUsage(name string, data []byte) (*Input, error) {
	return inMemory(name, data).usage(context.Background())
}

// ReadBalances reads a file of starting balances: a table with the columns of Balance, or a JSON list of them.
func ReadBalances(name string, data []byte) ([]Balance, error) {
	s := inMemory(name, data)
	list, err := s.balances(context.Background(), false)
	return list, s.result(err)
}

func inMemory(name string, data []byte) *source {
	s := new(Trial).source(File{Name: name, Data: bytes.NewReader(data)}, &faults{file: name})
	s.lenient = true
	return s
}

type faults struct {
	file string
	list sheet.Faults
	more int // that the list has no room for
}

const maxFaults = 1000

func (f *faults) add(line int, path, value, what, remedy string) {
	if len(f.list) == maxFaults {
		f.more++
		return
	}
	f.list = append(f.list, &sheet.Fault{File: f.file, Line: line, Column: 1, Path: path, Value: excerpt(value), What: what, Remedy: remedy})
}

func (f *faults) err() error {
	if len(f.list) == 0 {
		return nil
	}
	if f.more == 0 {
		return f.list
	}
	return append(slices.Clip(f.list), &sheet.Fault{File: f.file, Line: f.list[maxFaults-1].Line, Column: 1,
		What: fmt.Sprintf("%d more errors are not listed", f.more), Remedy: "correct these first"})
}

func instant(s string) (int64, error) {
	if s == "" {
		return 0, errors.New("is missing")
	}
	var t time.Time
	err := errors.New("is not a date and time")
	for _, layout := range []string{time.RFC3339, "2006-01-02 15:04:05Z07:00", "2006-01-02T15:04:05Z0700"} {
		if x, bad := time.Parse(layout, s); bad == nil {
			t, err = x, nil
			break
		}
	}
	if err != nil {
		for _, layout := range []string{"2006-01-02T15:04:05", "2006-01-02 15:04:05", "2006-01-02T15:04", "2006-01-02 15:04"} {
			if x, bad := time.Parse(layout, s); bad == nil {
				return 0, fmt.Errorf("has no time zone (in UTC it is written %s)", x.Format(time.RFC3339))
			}
		}
		return 0, err
	}
	if t.Unix() < 0 || t.Year() > 2200 {
		return 0, errors.New("is out of range (1970 to 2200)")
	}
	return t.Unix(), nil
}
