package branches

import (
	"bytes"
	"encoding/gob"
	"errors"
	"fmt"
	"os"

	"meridian/central/base/datakey"
)

// The files of a package are in any order. To join them by account in little memory, their rows are sorted into
// partitions of accounts, in sealed blocks of a temporary file.
const (
	partitionSize = 1000 // accounts
	blockRows     = 256
)

// spoolFile has no name, so it goes with the process.
type spoolFile struct {
	*os.File
	key  *datakey.Key
	size int64
}

func newSpoolFile(key *datakey.Key) (*spoolFile, error) {
	f, err := os.CreateTemp("", "meridian-branch-")
	if err != nil {
		return nil, conflict(fmt.Sprintf("the server cannot make a temporary file (%v)", err), "set its TMPDIR to a writable directory")
	}
	if err := os.Remove(f.Name()); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return &spoolFile{File: f, key: key}, nil
}

type spooled[T any] struct {
	Account int32 // its position in the package
	Row     T
}

type partition[T any] struct {
	rows   []spooled[T] // not written yet
	blocks [][2]int64   // offset and length
}

// spool holds the rows of one table.
type spool[T any] []partition[T]

func (s *spool[T]) add(f *spoolFile, account int32, row T) error {
	n := int(account / partitionSize)
	for len(*s) <= n {
		*s = append(*s, partition[T]{})
	}
	p := &(*s)[n]
	if p.rows = append(p.rows, spooled[T]{account, row}); len(p.rows) < blockRows {
		return nil
	}
	return p.flush(f)
}

func (s *spool[T]) flush(f *spoolFile) (err error) {
	for i := 0; i < len(*s) && err == nil; i++ {
		err = (*s)[i].flush(f)
	}
	return err
}

func (p *partition[T]) flush(f *spoolFile) error {
	if len(p.rows) == 0 {
		return nil
	}
	var plain bytes.Buffer
	if err := gob.NewEncoder(&plain).Encode(p.rows); err != nil {
		return err
	}
	sealed, err := f.key.Seal(sealPurpose, "spool", plain.Bytes())
	if err != nil {
		return err
	}
	p.rows, p.blocks = nil, append(p.blocks, [2]int64{f.size, int64(len(sealed))})
	f.size += int64(len(sealed))
	_, err = f.Write(sealed)
	return err
}

// read gives each row of partition n to its account, in the order in which they were added.
func (s *spool[T]) read(f *spoolFile, n int, units []unit, give func(*unit, T)) error {
	return s.each(f, n, func(i int, row T) { give(&units[i], row) })
}

// each calls fn for each row of partition n, with the position of its account in the partition.
func (s *spool[T]) each(f *spoolFile, n int, fn func(int, T)) error {
	if n >= len(*s) {
		return nil
	}
	p := &(*s)[n]
	if err := p.flush(f); err != nil {
		return err
	}
	for _, b := range p.blocks {
		sealed := make([]byte, b[1])
		if _, err := f.ReadAt(sealed, b[0]); err != nil {
			return err
		}
		plain, err := f.key.Open(sealPurpose, "spool", sealed)
		if err != nil {
			return err
		}
		var rows []spooled[T]
		if err := gob.NewDecoder(bytes.NewReader(plain)).Decode(&rows); err != nil {
			return err
		}
		for _, r := range rows {
			fn(int(r.Account%partitionSize), r.Row)
		}
	}
	return nil
}
