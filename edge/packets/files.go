package packets

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"meridian/replication/seal"
)

// A file is named STREAM-BEGAN, with the Unix nanoseconds at which it was begun. It is a series of sealed blocks of
// entries, each behind its length. A finished file has an index beside it: for each block its offset, its length, and
// the keys of its entries. Nothing is synced. What a crash has torn does not open, and is passed over.

const (
	mostBlockBytes = 64 << 10
	mostFileBytes  = 4 << 20
	indexSuffix    = ".index"
	lengthSize     = 4
	// leastFiles is into how many files a stream's age and size are divided, because a file is deleted whole.
	leastFiles = 24
)

// file is one file of a stream.
type file struct {
	path  string
	began time.Time
	bytes int64 // with its index
}

// files is a stream on disk.
type files struct {
	dir, name string
	ring      *seal.Ring
	most      int64
	keep      time.Duration

	all    []file   // oldest first
	open   *os.File // the last one, until it is finished
	offset int64
	index  []byte

	block, sealed []byte
	keys          []Key
}

func (f *files) list() error {
	if err := os.MkdirAll(f.dir, 0o700); err != nil {
		return err
	}
	entries, err := os.ReadDir(f.dir) // sorted by name, and so by age
	for _, e := range entries {
		base := strings.TrimSuffix(e.Name(), indexSuffix)
		digits, own := strings.CutPrefix(base, f.name+"-")
		began, notNumber := strconv.ParseInt(digits, 10, 64)
		info, gone := e.Info()
		if !own || notNumber != nil || gone != nil {
			continue
		}
		if path := filepath.Join(f.dir, base); len(f.all) == 0 || f.all[len(f.all)-1].path != path {
			f.all = append(f.all, file{path: path, began: time.Unix(0, began)})
		}
		f.all[len(f.all)-1].bytes += info.Size()
	}
	return err
}

func (f *files) size() (bytes int64) {
	for i := range f.all {
		bytes += f.all[i].bytes
	}
	return bytes
}

func (f *files) fileBytes() int64 { return min(f.most/leastFiles, mostFileBytes) }

func (f *files) blockBytes() int { return int(min(f.fileBytes(), mostBlockBytes)) }

// add puts an entry into the next block.
func (f *files) add(e *Entry) { f.block, f.keys = e.appendTo(f.block), e.appendKeys(f.keys) }

// place binds a block to where it lies.
func place(path string, offset int64) []byte {
	return binary.LittleEndian.AppendUint64([]byte("packets/"+filepath.Base(path)), uint64(offset))
}

// indexPlace is the offset by which an index is sealed.
const indexPlace = -1

func (f *files) writeBlock(now time.Time) error {
	block, keys := f.block, f.keys
	f.block, f.keys = block[:0], keys[:0]
	if f.open == nil {
		if err := f.begin(now); err != nil {
			return err
		}
	}
	last := &f.all[len(f.all)-1]
	f.sealed = f.ring.SealOften(append(f.sealed[:0], 0, 0, 0, 0), block, place(last.path, f.offset))
	binary.LittleEndian.PutUint32(f.sealed, uint32(len(f.sealed)-lengthSize))
	n, err := f.open.Write(f.sealed)
	last.bytes += int64(n)
	if err != nil {
		return errors.Join(err, f.finish())
	}
	before := len(f.index)
	for _, number := range [...]int{int(f.offset), n, len(keys)} {
		f.index = binary.LittleEndian.AppendUint32(f.index, uint32(number))
	}
	for _, k := range keys {
		f.index = binary.LittleEndian.AppendUint32(f.index, uint32(k))
	}
	last.bytes += int64(len(f.index) - before)
	if f.offset += int64(n); f.offset < f.fileBytes() {
		return nil
	}
	if err := f.finish(); err != nil {
		return err
	}
	_, err = f.prune(now, 0, 0)
	return err
}

func (f *files) begin(now time.Time) (err error) {
	if n := len(f.all); n > 0 && now.UnixNano() <= f.all[n-1].began.UnixNano() {
		now = f.all[n-1].began.Add(1)
	}
	path := filepath.Join(f.dir, fmt.Sprintf("%s-%019d", f.name, now.UnixNano()))
	if err := os.MkdirAll(f.dir, 0o700); err != nil { // an admin may have deleted the record
		return err
	}
	if f.open, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600); err != nil { //nolint:gosec // the node's own folder
		return err
	}
	f.all = append(f.all, file{path: path, began: now, bytes: seal.OverheadOften})
	f.offset, f.index = 0, f.index[:0]
	return nil
}

// finish closes the open file, and writes its index.
func (f *files) finish() error {
	if f.open == nil {
		return nil
	}
	path, err := f.open.Name(), f.open.Close()
	f.open = nil
	return errors.Join(err, os.WriteFile(path+indexSuffix, f.ring.SealOften(nil, f.index, place(path, indexPlace)), 0o600))
}

// prune deletes the files that are too old, those that leave no room for what is coming, and at least wanted bytes.
func (f *files) prune(now time.Time, coming, wanted int64) (freed int64, err error) {
	if f.open != nil && now.Sub(f.all[len(f.all)-1].began) >= f.keep/leastFiles {
		err = f.finish()
	}
	wanted = max(wanted, f.size()+min(coming, f.fileBytes())-f.most)
	for len(f.all) > 0 && (freed < wanted || now.Sub(f.all[0].began) >= f.keep) {
		if len(f.all) == 1 {
			_ = f.finish() // it is deleted next
		}
		for _, path := range [...]string{f.all[0].path, f.all[0].path + indexSuffix} {
			if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return freed, err
			}
		}
		freed, f.all = freed+f.all[0].bytes, f.all[1:]
	}
	return freed, err
}
