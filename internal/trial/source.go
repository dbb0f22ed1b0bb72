package trial

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"meridian/internal/format/tabular"
	"meridian/internal/pure/tariff"
)

// File is a file of usage or balances: CSV, XLSX or JSON. It may be read more than once.
type File struct {
	Name    string
	Data    io.ReadSeeker
	Options tabular.Options
}

// record is an Event or a Balance. Its fields are in the order of its schema's columns.
type record interface {
	fields() (line *int, cells []*string)
}

func (e *Event) fields() (*int, []*string) {
	return &e.Line, []*string{&e.Subscription, &e.Offering, &e.Usage, &e.Service, &e.Session, &e.Start, &e.End, &e.Quantity,
		&e.Destination, &e.Zone, &e.Weight, &e.Charged, &e.Event, &e.Born, &e.Since, &e.Holds, &e.Account, &e.Promotion}
}

func (b *Balance) fields() (*int, []*string) {
	return &b.Line, []*string{&b.Subscription, &b.Balance, &b.Value, &b.From, &b.Expires, &b.Renews}
}

// The names of the two lists in a JSON object.
const (
	usageList    = "usage"
	balancesList = "balances"
)

func schemaOf(list string) tabular.Schema {
	subscription := tabular.Column{Name: "subscription", Aliases: []string{"subscriber"}}
	columns := []tabular.Column{
		subscription, {Name: "balance", Required: true}, {Name: "value", Required: true}, {Name: "from"},
		{Name: "expires"}, {Name: "renews"},
	}
	if list == usageList {
		columns = []tabular.Column{subscription, {Name: "offering"}, {Name: "usage"}, {Name: "service"}, {Name: "session"},
			{Name: "start", Required: true, Aliases: []string{"start time"}}, {Name: "end", Aliases: []string{"end time"}}, {Name: "quantity"},
			{Name: "destination", Aliases: []string{"called number"}}, {Name: "zone"}, {Name: "weight"}, {Name: "charged"},
			{Name: "event"}, {Name: "born"}, {Name: "since"}, {Name: "holds"}, {Name: "account"}, {Name: "promotion"}}
	}
	return tabular.Schema{Columns: columns, Comments: true, AssumePoint: true}
}

func columnNames(list string) []string {
	var names []string
	for _, c := range schemaOf(list).Columns {
		names = append(names, c.Name)
	}
	return names
}

// errStopped says that a file could not be read to its end. The reason is among the faults.
var errStopped = errors.New("the file was not read to its end")

// source reads a File into records whose values have the one form that rating reads.
type source struct {
	File
	faults   *faults
	warnings *warnings
	// locale returns the time zone and currency of an offering or subscription, as far as they are known.
	locale func(offering, subscription string) (*time.Location, string)
	// lenient passes on a value that cannot be read as it stands, for rating to report it.
	lenient bool
	// needs makes this a first pass, which converts no values and skips a table that lacks this column.
	needs string
}

// form returns the first character of a JSON file, '[' or '{', and 0 for a table. It rewinds the file.
func (s *source) form() (byte, error) {
	if _, err := s.Data.Seek(0, io.SeekStart); err != nil {
		return 0, fmt.Errorf("read %s: %w", s.Name, err)
	}
	head, err := io.ReadAll(io.LimitReader(withoutMark(s.Data), 4096))
	if err == nil {
		_, err = s.Data.Seek(0, io.SeekStart)
	}
	if err != nil {
		return 0, fmt.Errorf("read %s: %w", s.Name, err)
	}
	if head = bytes.TrimSpace(head); len(head) > 0 && (head[0] == '[' || head[0] == '{') {
		return head[0], nil
	}
	return 0, nil
}

// scan reads each row of a list into rec and calls each. If the row has a fault, ok is false.
func (s *source) scan(ctx context.Context, list string, rec record, each func(ok bool) error) error {
	form, err := s.form()
	if err != nil {
		return err
	}
	if form != 0 {
		return s.scanJSON(ctx, list, rec, each)
	}
	schema := schemaOf(list)
	r, err := tabular.Open(ctx, s.Name, s.Data, schema, s.Options)
	if err != nil {
		return s.stop(err)
	}
	defer func() { _ = r.Close() }() // it only removes temporary files
	if s.needs != "" && !r.Has(s.needs) {
		return nil
	}
	if s.lenient { // its caller cannot show a warning
		for _, name := range r.Ignored() {
			s.faults.add(r.HeaderLine(), printable(name), "", "is not a column", "use "+strings.Join(columnNames(list), ", "))
		}
	}
	defer func() {
		for _, w := range r.Warnings() {
			s.warnings.add(w.What, s.Name, w.Line, w.Column, w.Value, w.What, w.Remedy)
		}
	}()
	for row, err := range r.Rows() {
		if err != nil {
			return s.stop(err)
		}
		if err := each(s.fill(row, schema.Columns, rec)); err != nil {
			return err
		}
	}
	return nil
}

// report makes a fault of a problem with the file's content. It returns false for any other error.
func (s *source) report(err error) bool {
	e, ok := errors.AsType[*tabular.Error](err)
	if ok {
		s.faults.add(max(e.Line, 1), e.Column, e.Value, e.What, e.Remedy)
	}
	return ok
}

func (s *source) stop(err error) error {
	if s.report(err) {
		return errStopped
	}
	return err
}

func (s *source) fill(row *tabular.Row, columns []tabular.Column, rec record) bool {
	line, cells := rec.fields()
	*line = row.Line
	for i, c := range columns {
		*cells[i] = row.Text(c.Name)
	}
	if row.Err != nil {
		s.report(row.Err)
		return false
	}
	if s.needs != "" {
		return true
	}
	ok := true
	for i, c := range columns {
		if *cells[i] == "" {
			continue
		}
		if value, err := s.canonical(row, c.Name, *cells[i]); err == nil {
			*cells[i] = value
		} else if !s.lenient {
			s.report(err)
			ok = false
		}
	}
	return ok
}

// canonical rewrites a cell that is not empty in the form that rating reads.
func (s *source) canonical(row *tabular.Row, column, text string) (string, error) {
	switch column {
	case "start", "end", "since", "from", "expires", "renews":
		return s.instant(row, column, text)
	case "born":
		day, err := row.Date(column)
		return day.Format(time.DateOnly), err
	case "quantity", "value", "charged":
		return s.quantity(row, column)
	case "weight":
		if !strings.Contains(text, "/") {
			return row.Decimal(column)
		}
	case "event":
		return strings.ToLower(text), nil
	case "balance":
		if strings.EqualFold(text, tariff.MoneyBalance) {
			return tariff.MoneyBalance, nil
		}
	case "subscription", "session", "account":
		if _, err := row.Code(column); err != nil {
			if e, ok := errors.AsType[*tabular.Error](err); ok {
				s.warnings.add(column, s.Name, e.Line, column, e.Value, e.What, e.Remedy)
			}
		}
	}
	return text, nil
}

func (s *source) instant(row *tabular.Row, column, text string) (string, error) {
	if _, err := time.Parse(time.RFC3339, text); err == nil {
		return text, nil
	}
	t, err := row.Time(column, nil)
	if err != nil {
		zone, _ := s.locale(row.Text("offering"), row.Text("subscription"))
		if t, err = row.Time(column, zone); err == nil {
			s.warnings.add("zone", s.Name, row.Line, column, text,
				"has no offset and was read in the offering's time zone, "+zone.String(), "pass --zone to choose another")
		}
	}
	if _, offset := t.Zone(); offset%60 != 0 { // RFC 3339 cannot write it
		t = t.UTC()
	}
	return t.Format(time.RFC3339), err
}

func (s *source) quantity(row *tabular.Row, column string) (string, error) {
	value, unit, err := row.Quantity(column)
	if clock := row.IsClock(column); clock || err != nil {
		d, bad := row.Duration(column)
		if bad == nil || clock {
			return strconv.FormatInt(int64(d/time.Second), 10) + "s", bad
		}
		return "", err
	}
	if unit == "" {
		return value, nil
	}
	if _, currency := s.locale(row.Text("offering"), row.Text("subscription")); tabular.IsCurrency(unit, currency) {
		return value, nil
	}
	return value + cmp.Or(russianUnit(unit), unit), nil
}

func russianUnit(unit string) string {
	switch strings.TrimSuffix(unit, ".") {
	case "Б", "байт":
		return "B"
	case "КБ":
		return "kB"
	case "МБ":
		return "MB"
	case "ГБ":
		return "GB"
	case "с", "сек":
		return "s"
	case "мин":
		return "m"
	case "ч":
		return "h"
	}
	return ""
}

// spelled returns a usage component and a service in the offering's letter case.
func (v *version) spelled(usage, service string) (string, string) {
	exact := usage == "" || v.plan.Component(usage) >= 0
	for i := range v.Usage {
		if !exact && strings.EqualFold(v.Usage[i].Name, usage) {
			usage, exact = v.Usage[i].Name, true
		}
		if strings.ToLower(service) == v.plan.Service(i) {
			service = v.plan.Service(i)
		}
	}
	return usage, service
}

func (v *version) components() []string {
	names := make([]string, len(v.Usage))
	for i := range v.Usage {
		names[i] = v.Usage[i].Name
	}
	return names
}

// balances reads a file of balances. With inUsage the file is one of usage, which has balances only as a JSON object.
func (s *source) balances(ctx context.Context, inUsage bool) ([]Balance, error) {
	if form, err := s.form(); err != nil || inUsage && form != '{' {
		return nil, err
	}
	var b Balance
	var list []Balance
	err := s.scan(ctx, balancesList, &b, func(ok bool) error {
		if len(list) == MaxRows {
			return s.tooManyRows(b.Line)
		}
		if ok {
			list = append(list, b)
		}
		return nil
	})
	return list, err
}

func (s *source) tooManyRows(line int) error {
	s.faults.add(line, "", "", "the file has too many rows", fmt.Sprintf("split it into files of at most %d", MaxRows))
	return errStopped
}

// usage reads all events of a file into memory.
func (s *source) usage(ctx context.Context) (*Input, error) {
	in := &Input{}
	var err error
	if in.Balances, err = s.balances(ctx, true); err != nil {
		return in, s.result(err)
	}
	var e Event
	err = s.scan(ctx, usageList, &e, func(ok bool) error {
		if len(in.Usage) == MaxRows {
			return s.tooManyRows(e.Line)
		}
		if ok {
			in.Usage = append(in.Usage, e)
		}
		return nil
	})
	if err == nil && len(in.Usage) == 0 {
		s.noUsage()
	}
	return in, s.result(err)
}

func (s *source) noUsage() {
	if len(s.faults.list) == 0 {
		s.faults.add(1, "", "", "the file has no usage", "write a row for each event")
	}
}

// result is the error of a whole reading: the faults, unless something other than the content has ended it.
func (s *source) result(err error) error {
	if err != nil && !errors.Is(err, errStopped) {
		return err
	}
	return s.faults.err()
}
