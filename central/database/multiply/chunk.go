package multiply

import (
	"bytes"
	"encoding/binary"
	"io"
	"math"
	"slices"
	"strings"
)

const (
	// chunkRows is how many rows of a copy lie together, about as a batch of the centre writes them.
	chunkRows = 1000

	uuidShape = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx"
	hexDigits = "0123456789abcdef"

	// PostgreSQL's binary COPY format.
	copyHeader  = "PGCOPY\n\xff\r\n\x00" + "\x00\x00\x00\x00" + "\x00\x00\x00\x00"
	copyTrailer = "\xff\xff"
	null        = math.MaxUint32
)

// chunk is rows in the COPY format, with the offsets of all that differs in a copy. No length differs, so a name can
// also be replaced inside an encoded ledger entry.
type chunk struct {
	data             []byte
	rows, names, ids []int
}

//nolint:gosec // the numbers of columns and the lengths come from the database
func (j *Job) add(c *chunk, t *table, fields [][]byte) {
	c.rows = append(c.rows, len(c.data))
	c.data = binary.BigEndian.AppendUint16(c.data, uint16(len(fields)))
	for i, field := range fields {
		if field == nil {
			c.data = binary.BigEndian.AppendUint32(c.data, null)
			continue
		}
		c.data = binary.BigEndian.AppendUint32(c.data, uint32(len(field)))
		if t.Named[i] {
			j.note(c, field)
		}
		c.data = append(c.data, field...)
	}
}

// note records the region's name and the UUIDs in a field that is about to be appended.
func (j *Job) note(c *chunk, field []byte) {
	name := []byte(j.Regions[0])
	for i := range field {
		if rest := field[i:]; bytes.HasPrefix(rest, name) {
			c.names = append(c.names, len(c.data)+i)
		} else if beginsWithUUID(rest) && !j.sharedIDs[string(rest[:len(uuidShape)])] {
			c.ids = append(c.ids, len(c.data)+i)
		}
	}
}

func (j *Job) renames(field []byte) bool {
	var c chunk
	j.note(&c, field)
	return len(c.names)+len(c.ids) > 0
}

func beginsWithUUID(b []byte) bool {
	if len(b) < len(uuidShape) || b[8] != '-' {
		return false
	}
	for i, shape := range []byte(uuidShape) {
		if shape == '-' && b[i] != '-' || shape != '-' && strings.IndexByte(hexDigits, b[i]) < 0 {
			return false
		}
	}
	return true
}

// shiftID adds n to the first byte of a UUID.
func shiftID(id []byte, n int) {
	sum := strings.IndexByte(hexDigits, id[0])<<4 + strings.IndexByte(hexDigits, id[1]) + n
	id[0], id[1] = hexDigits[sum>>4&15], hexDigits[sum&15]
}

// encode writes a table's shared rows once, and the region's rows for each copy. Copy 0 is the region itself.
func (j *Job) encode(w io.Writer, t *table, shared *chunk, own []*chunk) error {
	if _, err := w.Write(append([]byte(copyHeader), shared.data...)); err != nil {
		return err
	}
	var out []byte
	repair := j.repairOf(t.Name)
	for _, c := range own {
		for n, name := range j.Regions {
			out = append(out[:0], c.data...)
			for _, at := range c.names {
				copy(out[at:], name)
			}
			for _, at := range c.ids {
				shiftID(out[at:], n)
			}
			for i := 0; repair != nil && i < len(c.rows); i++ {
				if err := repair(n, row{t, c.data[c.rows[i]:]}, row{t, out[c.rows[i]:]}); err != nil {
					return err
				}
			}
			if _, err := w.Write(out); err != nil {
				return err
			}
		}
	}
	_, err := io.WriteString(w, copyTrailer)
	return err
}

// row is the first row of data.
type row struct {
	*table
	data []byte
}

// field returns a column's bytes in place. They are empty for NULL.
func (r row) field(column string) (value []byte) {
	rest := r.data[2:]
	for range slices.Index(r.Columns, column) + 1 {
		length := binary.BigEndian.Uint32(rest)
		if length == null {
			length = 0
		}
		value, rest = rest[4:4+length], rest[4+length:]
	}
	return value
}
