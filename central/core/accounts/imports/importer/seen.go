package importer

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
)

const (
	hashBytes = 12            // of a key; a collision among a billion keys has a chance of 1 in 10^11
	slotBytes = hashBytes + 4 // and the line, which is never 0 in a used slot
	pageBytes = 64 * slotBytes
)

// seen remembers the line on which each key first occurred. It is a hash table in a temporary
// file, so that memory does not grow with the input. The file holds hashes only.
type seen struct {
	file  *os.File
	pages int64 // a power of two
	page  [pageBytes]byte
}

func newSeen() (*seen, error) {
	file, err := os.CreateTemp("", "meridian-import-")
	if err != nil {
		return nil, tempError(err)
	}
	// Unlinked at once, so that a killed import leaves nothing behind.
	if err := os.Remove(file.Name()); err != nil {
		return nil, errors.Join(tempError(err), file.Close())
	}
	return &seen{file: file, pages: 1}, nil
}

// ErrTemporaryFile means that the machine has no room for the index of repeated logins.
var ErrTemporaryFile = errors.New("cannot use a temporary file")

func tempError(err error) error {
	return fmt.Errorf("%w: %w: set TMPDIR to a writable directory with free space", ErrTemporaryFile, err)
}

// add records a key. It returns the line that had the key first, or 0 if the key is new.
func (s *seen) add(key string, line int) (int, error) {
	sum := sha256.Sum256([]byte(key))
	for {
		page := pageOf(sum[:], s.pages)
		if err := s.read(page); err != nil {
			return 0, err
		}
		for at := 0; at < pageBytes; at += slotBytes {
			slot := s.page[at : at+slotBytes]
			first := binary.LittleEndian.Uint32(slot[hashBytes:])
			if first == 0 {
				copy(slot, sum[:hashBytes])
				binary.LittleEndian.PutUint32(slot[hashBytes:], uint32(line))
				return 0, s.write(slot, page*pageBytes+int64(at))
			}
			if bytes.Equal(slot[:hashBytes], sum[:hashBytes]) {
				return int(first), nil
			}
		}
		if err := s.grow(); err != nil {
			return 0, err
		}
	}
}

func pageOf(hash []byte, pages int64) int64 {
	return int64(binary.LittleEndian.Uint32(hash)) & (pages - 1)
}

// grow doubles the table by splitting every page in two.
func (s *seen) grow() error {
	for page := range s.pages {
		if err := s.read(page); err != nil {
			return err
		}
		var halves [2][pageBytes]byte
		var used [2]int
		for at := 0; at < pageBytes && binary.LittleEndian.Uint32(s.page[at+hashBytes:]) != 0; at += slotBytes {
			half := pageOf(s.page[at:], 2*s.pages) / s.pages
			used[half] += copy(halves[half][used[half]:], s.page[at:at+slotBytes])
		}
		if err := errors.Join(s.write(halves[0][:], page*pageBytes), s.write(halves[1][:], (page+s.pages)*pageBytes)); err != nil {
			return err
		}
	}
	s.pages *= 2
	return nil
}

func (s *seen) read(page int64) error {
	n, err := s.file.ReadAt(s.page[:], page*pageBytes)
	if err != nil && !errors.Is(err, io.EOF) {
		return tempError(err)
	}
	clear(s.page[n:])
	return nil
}

func (s *seen) write(data []byte, offset int64) error {
	if _, err := s.file.WriteAt(data, offset); err != nil {
		return tempError(err)
	}
	return nil
}
