// Package parquetfile writes rows of text as a Parquet file with typed columns.
package parquetfile

import (
	"fmt"
	"io"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go"
)

// Type is a column's type. An empty cell is NULL in every type but Text.
type Type int

// Types, and how their cells are written.
const (
	Text    Type = iota
	Int          // 64 bits
	Decimal      // DECIMAL(38, 6), such as -12.5
	Bool         // true or false
	Date         // 2006-01-02
	Time         // RFC 3339; stored in UTC to the microsecond
)

const (
	places       = 6
	decimalBytes = 16
	groupRows    = 100_000 // rows held in memory
)

// Null is a cell that is NULL in every type. No text in the database has this character.
const Null = "\x00"

// Column is a column of a file. Names must be distinct.
type Column struct {
	Name string
	Type Type
}

// Writer writes one file.
type Writer struct {
	columns []Column
	file    *parquet.GenericWriter[any]
	row     parquet.Row
}

// ordered is a group that keeps its columns' order, which parquet.Group sorts by name.
type ordered struct {
	parquet.Group
	fields []parquet.Field
}

func (o ordered) Fields() []parquet.Field { return o.fields }

// NewWriter starts a file, which Close completes.
func NewWriter(out io.Writer, columns []Column) *Writer {
	nodes := [...]parquet.Node{
		Text: parquet.String(), Int: parquet.Int(64), Decimal: parquet.Decimal(places, 38, parquet.FixedLenByteArrayType(decimalBytes)),
		Bool: parquet.Leaf(parquet.BooleanType), Date: parquet.Date(), Time: parquet.Timestamp(parquet.Microsecond),
	}
	group, position := parquet.Group{}, map[string]int{}
	for i, c := range columns {
		// Every reader knows the plain encoding.
		group[c.Name], position[c.Name] = parquet.Optional(parquet.Encoded(nodes[c.Type], &parquet.Plain)), i
	}
	fields := group.Fields()
	slices.SortFunc(fields, func(a, b parquet.Field) int { return position[a.Name()] - position[b.Name()] })
	file := parquet.NewGenericWriter[any](out, parquet.NewSchema("row", ordered{group, fields}),
		parquet.Compression(&parquet.Snappy), parquet.MaxRowsPerRowGroup(groupRows))
	return &Writer{columns: columns, file: file, row: make(parquet.Row, len(columns))}
}

// Write adds a row with one cell for each column.
func (w *Writer) Write(cells []string) error {
	if len(cells) != len(w.columns) {
		return fmt.Errorf("a row has %d cells for %d columns", len(cells), len(w.columns))
	}
	for i, cell := range cells {
		c := w.columns[i]
		if cell == Null || cell == "" && c.Type != Text {
			w.row[i] = parquet.NullValue().Level(0, 0, i)
			continue
		}
		v, err := c.Type.value(cell)
		if err != nil {
			return fmt.Errorf("column %s: %w", c.Name, err)
		}
		w.row[i] = v.Level(0, 1, i)
	}
	_, err := w.file.WriteRows([]parquet.Row{w.row})
	return err
}

// Close writes the file's footer. It does not close the underlying writer.
func (w *Writer) Close() error { return w.file.Close() }

func (t Type) value(cell string) (parquet.Value, error) {
	switch t {
	case Int:
		n, err := strconv.ParseInt(cell, 10, 64)
		return parquet.Int64Value(n), err
	case Decimal:
		return decimal(cell)
	case Bool:
		b, err := strconv.ParseBool(cell)
		return parquet.BooleanValue(b), err
	case Date:
		day, err := time.Parse(time.DateOnly, cell)
		return parquet.Int32Value(int32(day.Unix() / (24 * 60 * 60))), err
	case Time:
		at, err := time.Parse(time.RFC3339, cell)
		return parquet.Int64Value(at.UnixMicro()), err
	}
	return parquet.ByteArrayValue([]byte(cell)), nil
}

var decimalText = regexp.MustCompile(`^-?\d{1,32}(\.\d{1,6})?$`)

// decimal encodes the number of millionths in big-endian two's complement.
func decimal(cell string) (parquet.Value, error) {
	if !decimalText.MatchString(cell) {
		return parquet.Value{}, fmt.Errorf("%q is not a decimal with at most %d places", cell, places)
	}
	whole, fraction, _ := strings.Cut(cell, ".")
	n, _ := new(big.Int).SetString(whole+fraction+strings.Repeat("0", places-len(fraction)), 10)
	if n.Sign() < 0 {
		n.Add(n, new(big.Int).Lsh(big.NewInt(1), 8*decimalBytes))
	}
	return parquet.FixedLenByteArrayValue(n.FillBytes(make([]byte, decimalBytes))), nil
}
