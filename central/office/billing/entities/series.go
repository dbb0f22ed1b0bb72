package entities

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/hold"
)

// The kinds of documents. An entity has one active series of each for any date.
const (
	Invoice    = "invoice"
	CreditNote = "credit_note"
	DebitNote  = "debit_note"
	ProForma   = "pro_forma"
)

// yearMark in a prefix stands for the year of the document's date.
const yearMark = "{year}"

// ErrUnconfirmed is wrapped by the error of TakeNumbers while a series waits for confirmation after a restore.
var ErrUnconfirmed = errors.New("number series not confirmed")

// NumberSeries numbers one entity's documents of one kind. Its counter runs on from year to year, unless it has
// a Year: see years.go.
type NumberSeries struct {
	Entity  string      `json:"entity"`
	ID      string      `doc:"Unique within the entity." json:"id"`
	Kind    string      `json:"kind"`
	Active  bool        `doc:"False once a newer series has replaced it." json:"active"`
	Prefix  string      `doc:"{year} stands for the year of the document's date." json:"prefix"`
	Digits  int         `doc:"The counter is padded with zeros to this width." json:"digits"`
	First   int64       `db:"first_number" json:"first"`
	Last    int64       `db:"last_number" doc:"The last counter value used, or one less than first." json:"last"`
	Gaps    []NumberGap `doc:"Numbers of documents that a restore lost." json:"gaps"`
	History string      `json:"-"`

	Year     int `doc:"The year with which the counter ends. Absent if it runs on." json:"year,omitempty"`
	FromYear int `doc:"The year with which it starts. Absent if it also numbers earlier years." json:"from_year,omitempty"`
}

// NumberGap is a range of counter values, both ends included, that a person confirmed as used after a restore.
type NumberGap struct {
	From int64     `json:"from"`
	To   int64     `json:"to"`
	By   string    `json:"by"`
	At   time.Time `json:"at"`
}

// Number is the number of one document.
type Number struct {
	Series string // NumberSeries.ID
	Seq    int64  // the counter value
	Text   string // as printed, such as INV-2027-000101; unique within the entity
}

// Format returns the printed number for a counter value and a document's date.
func (s NumberSeries) Format(seq int64, date time.Time) string {
	return fmt.Sprintf("%s%0*d", strings.ReplaceAll(s.Prefix, yearMark, date.Format("2006")), s.Digits, seq)
}

// Issued returns how many documents of the series the database must hold.
func (s NumberSeries) Issued() int64 {
	n := s.Last - s.First + 1
	for _, g := range s.Gaps {
		n -= g.To - g.From + 1
	}
	return n
}

// Has reports whether the database must hold a document with this counter value.
func (s NumberSeries) Has(seq int64) bool {
	for _, g := range s.Gaps {
		if g.From <= seq && seq <= g.To {
			return false
		}
	}
	return s.First <= seq && seq <= s.Last
}

// initialSeries has the entity's id in its prefixes, so that a number on a bank transfer names one invoice.
func initialSeries(entity string) (out []NumberSeries) {
	own := strings.ToUpper(entity) + "-"
	if entity == DefaultID {
		own = ""
	}
	for _, k := range [][2]string{{Invoice, "INV"}, {CreditNote, "CN"}, {DebitNote, "DN"}, {ProForma, "PF"}} {
		out = append(out, NumberSeries{Entity: entity, ID: k[0], Kind: k[0], Active: true, Prefix: own + k[1] + "-" + yearMark + "-", Digits: 6, First: 1})
	}
	return out
}

const seriesColumns = `entity, id, kind, active, prefix, digits, first_number, last_number, gaps, history, year, from_year`

// AllSeries returns the series of all entities, replaced ones too.
func AllSeries(ctx context.Context, tx store.Tx) ([]NumberSeries, error) {
	return db.Rows[NumberSeries](ctx, tx, "list number series", `SELECT `+seriesColumns+` FROM number_series ORDER BY entity, id`)
}

// Confirmed reports whether every entity can take numbers of a kind, which after a restore needs a confirmation.
func Confirmed(ctx context.Context, tx store.Tx, kind string) (bool, error) {
	current, err := history(ctx, tx)
	if err != nil {
		return false, err
	}
	return db.Value[bool](ctx, tx, "find unconfirmed series", `SELECT NOT EXISTS (SELECT 1 FROM number_series
		WHERE kind = $1 AND active AND history <> $2)`, kind, current)
}

func saveSeries(ctx context.Context, tx store.Tx, s NumberSeries) error {
	_, err := db.Exec(ctx, tx, "save a number series", `INSERT INTO number_series (`+seriesColumns+`)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)
		ON CONFLICT (entity, id) DO UPDATE SET active = excluded.active, prefix = excluded.prefix, digits = excluded.digits,
			first_number = excluded.first_number, last_number = excluded.last_number, gaps = excluded.gaps, history = excluded.history,
			year = excluded.year`,
		s.Entity, s.ID, s.Kind, s.Active, s.Prefix, s.Digits, s.First, s.Last, append([]NumberGap{}, s.Gaps...), s.History,
		s.Year, s.FromYear)
	return err
}

// TakeNumbers returns the next n numbers of an entity's active series of a kind. They are gapless because the counter
// moves in the transaction that issues the documents. date is the documents' date, read in its own location.
//
// It returns a fault.Conflict that wraps ErrClosed if the date is in a closed period, and one that wraps ErrUnconfirmed
// while the series waits for confirmation after a restore. The caller must then roll back.
func TakeNumbers(ctx context.Context, tx store.Tx, entity, kind string, date time.Time, n int) ([]Number, error) {
	if n <= 0 {
		return nil, nil
	}
	if err := CheckDate(ctx, tx, date); err != nil {
		return nil, err
	}
	current, err := history(ctx, tx)
	if err != nil {
		return nil, err
	}
	take := func() (NumberSeries, error) {
		return db.Row[NumberSeries](ctx, tx, "take numbers", `UPDATE number_series SET last_number = last_number + $3::INT8
			WHERE entity = $1 AND kind = $2 AND active AND (year = 0 OR $4::INT8 BETWEEN from_year AND year)
			RETURNING `+seriesColumns, entity, kind, n, date.Year())
	}
	s, err := take()
	if errors.Is(err, store.ErrNotFound) { // the daily job has not run, as in a sandbox whose clock advances
		if err = addYears(ctx, tx, date.Year()); err == nil {
			s, err = take()
		}
	}
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil, fault.Missing("entity", entity, "a legal entity with a number series for "+kind+" in "+date.Format("2006"),
			"choose one from the list of legal entities")
	case err != nil:
		return nil, err
	case s.History != current:
		return nil, errUnconfirmed(entity)
	}
	out := make([]Number, n)
	for i := range out {
		seq := s.Last - int64(n-1-i)
		out[i] = Number{Series: s.ID, Seq: seq, Text: s.Format(seq, date)}
	}
	return out, nil
}

func errUnconfirmed(entity string) error {
	return errors.Join(ErrUnconfirmed, hold.ErrHeld, fault.New(fault.Conflict, "entity", entity,
		"the centre was restored from a backup, so the next number may have been used already", "confirm the last number of each series under Legal entities"))
}
