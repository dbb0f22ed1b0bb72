// Package cdr reads call detail records: Asterisk's and FreeSWITCH's Master.csv, and any table by a column mapping.
// It also has the setting that describes a source of such files, and what a node reports of its imports.
package cdr

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/internal/format/charset"
	"meridian/internal/format/tabular"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/zones"
)

// Kind is the setting of a source. Its key is the NAS whose usage the files hold.
const Kind feed.SettingKind = "cdr-source"

// Formats of a source.
const (
	Asterisk   = "asterisk"
	FreeSWITCH = "freeswitch"
	CSV        = "csv"
)

// Fields of a record.
const (
	ID         = "id"
	Subscriber = "subscriber"
	Called     = "called"
	Start      = "start"
	Seconds    = "seconds"
	BytesUp    = "bytes_up"
	BytesDown  = "bytes_down"
	Filter     = "filter"

	// Asterisk's channels show which two rows are the halves of one call.
	Channel    = "channel"
	DstChannel = "dstchannel"
)

// Fields lists the fields of a record.
func Fields() []string {
	return []string{ID, Subscriber, Called, Start, Seconds, BytesUp, BytesDown, Filter, Channel, DstChannel}
}

// DefaultMaxAgeDays is the default of Source.MaxAgeDays, and of a region's tombstone_life.
const DefaultMaxAgeDays = 7

const maxColumnName = 100

// Source says how the files of one switch are read.
type Source struct {
	Format     string            `enum:"asterisk,freeswitch,csv" json:"format"`
	Zone       string            `doc:"IANA time zone of times without an offset." json:"zone" minLength:"1"`
	Columns    map[string]string `doc:"Header, or number from 1, of the fields id, subscriber, called, start, seconds, bytes_up, bytes_down, filter, channel and dstchannel." json:"columns,omitempty"`
	Only       []string          `doc:"Charge only rows whose filter column has one of these values." json:"only,omitempty" maxItems:"50"`
	Separator  string            `doc:"Detected in a file with a header; otherwise a comma by default." enum:"comma,semicolon,tab,pipe" json:"separator,omitempty"`
	Encoding   string            `doc:"Of the files, such as windows-1251. The default is UTF-8." json:"encoding,omitempty" maxLength:"40"`
	DateOrder  string            `doc:"For dates such as 01/02/2027." enum:"dmy,mdy,ymd" json:"date_order,omitempty"`
	From       string            `doc:"Skip records that began before this day, as 2027-02-01." json:"from,omitempty"`
	MaxAgeDays int               `doc:"Older records are not charged. The default is 7; the region's tombstone_life also limits it." json:"max_age_days,omitempty" maximum:"365" minimum:"1"`
}

// Problem is a mistake in a source or a row.
type Problem struct {
	Code    string `json:"code"`
	Field   string `json:"field,omitempty"`
	Message string `json:"message"`
	Remedy  string `json:"remedy"`
}

func (p *Problem) Error() string {
	return strings.TrimPrefix(p.Field+": "+p.Message+": "+p.Remedy, ": ")
}

// Codes of a Problem.
const (
	Malformed   = "malformed" // the row's columns cannot be told apart
	Invalid     = "invalid"
	Unknown     = "unknown"
	NoHolder    = "no_holder"
	Closed      = "closed"
	OtherSource = "other_source"
	NoService   = "no_service"
	Destination = "destination"
	Future      = "future"
	Conflict    = "conflict"
	TooOld      = "too_old"
	Quarantined = "quarantined"
)

func invalid(field, message, remedy string) *Problem {
	return &Problem{Invalid, field, message, remedy}
}

// Layout is a valid source, ready for reading.
type Layout struct {
	Source
	encoding  charset.Charset
	zone      *time.Location
	from      time.Time
	positions map[string]int // of the fields, from 1; empty if a header names them
}

// HasHeader reports whether columns are found by a header row. Without one, reading can begin at any line.
func (l *Layout) HasHeader() bool { return len(l.positions) == 0 }

// MaxAge is how long after its end a record may be charged, in seconds.
func (l *Layout) MaxAge() int64 { return int64(cmp.Or(l.MaxAgeDays, DefaultMaxAgeDays)) * 86400 }

// Layout validates the source.
func (s Source) Layout() (*Layout, *Problem) {
	l := &Layout{Source: s, positions: map[string]int{}}
	var err error
	if l.zone, err = zones.Load("", s.Zone); err != nil {
		return nil, invalid("zone", "this is not a time zone", "write it like Europe/Berlin or UTC")
	}
	if l.encoding, err = charset.Named(s.Encoding); err != nil {
		return nil, invalid("encoding", "this is not an encoding", err.Error())
	}
	if s.From != "" {
		if l.from, err = time.ParseInLocation(time.DateOnly, s.From, l.zone); err != nil {
			return nil, invalid("from", "this is not a day", "write it like 2027-02-01")
		}
	}
	switch s.Format {
	case Asterisk:
		l.positions = map[string]int{Called: 3, Filter: 4, Channel: 6, DstChannel: 7, Start: 11, Seconds: 14}
	case FreeSWITCH:
		l.positions = map[string]int{Called: 3, Filter: 4, Start: 6, Seconds: 9, ID: 11}
	case CSV:
		for _, field := range []string{Subscriber, Start, Seconds, Filter} {
			if s.Columns[field] == "" && (field != Filter || len(s.Only) > 0) {
				return nil, invalid("columns."+field, "this column is needed", "give its header, or its number in a file without a header")
			}
		}
	default:
		return nil, invalid("format", "this format is not known", "use asterisk, freeswitch or csv")
	}
	return l, l.placeColumns()
}

func (l *Layout) placeColumns() *Problem {
	_, err := strconv.Atoi(l.Columns[Subscriber])
	numbered := l.Format != CSV || !errors.Is(err, strconv.ErrSyntax)
	for _, field := range slices.Sorted(maps.Keys(l.Columns)) {
		column := l.Columns[field]
		n, err := strconv.Atoi(column)
		switch name := "columns." + field; {
		case !slices.Contains(Fields(), field):
			return invalid(name, "a record has no such field", "use "+strings.Join(Fields(), ", "))
		case numbered && (err != nil || n < 1 || n > tabular.MaxColumns):
			return invalid(name, "this is not the number of a column", "in a file without a header, count the columns from 1")
		case numbered:
			l.positions[field] = n
		case err == nil || column == "" || len(column) > maxColumnName:
			return invalid(name, "this is not a header", "name all columns by their headers, or all by their numbers")
		}
	}
	return nil
}
