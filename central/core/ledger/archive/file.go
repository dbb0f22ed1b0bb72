package archive

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"time"

	"github.com/klauspost/compress/zstd"

	"meridian/central/base/datakey"
	"meridian/internal/pure/canon"
	"meridian/internal/pure/journal"
)

const (
	magic      = "meridian-archive"
	fileFormat = 1
	// maxContent bounds a file's content before compression.
	maxContent = 256 << 20
	// sealedMagic begins an encrypted file. One without it is the compressed content itself.
	sealedMagic = "meridian-sealed-archive\n"
	sealPurpose = "usage archive"
)

// ErrDamaged is wrapped by every error that says that the archive is not what the database recorded.
var ErrDamaged = errors.New("the archive is damaged")

// File is the database's record of an archive file.
type File struct {
	Region            string
	Epoch             uint64
	FirstSeq, LastSeq uint64
	Day               time.Time         // a date in the installation's zone
	First, Last       int64             // the times of the moved entries, Unix microseconds
	Moved             int64             // how many of its entries leave the database
	Size              int64             // bytes, before encryption
	Digest            [sha256.Size]byte // of those bytes
	LastHash          journal.Hash      // of the ledger's chain
	Dir               string            // where it was written
	Restored          bool
	KeptUntil         time.Time // of a restored file: when it may be archived again
}

// Name is the file's path inside the directory. It includes part of the digest, so a server whose database was
// restored from an older backup never overwrites a file that a newer backup needs.
func (f *File) Name() string {
	return filepath.Join(f.Region, f.Day.Format("2006-01"), fmt.Sprintf("%s_%d_%012d_%x.zst", f.Day.Format(time.DateOnly), f.Epoch, f.FirstSeq, f.Digest[:8]))
}

// Item is an entry of a file.
type Item struct {
	Raw     []byte
	Hash    journal.Hash // computed when the file is read
	Moved   bool
	Journal *journal.Journal // of a moved entry that posts one; its source is not stored
}

// Content is what a file holds.
type Content struct {
	Region   string
	Epoch    uint64
	FirstSeq uint64
	PrevFile [sha256.Size]byte // the digest of the epoch's previous file
	PrevHash journal.Hash      // of the entry before the first
	Items    []Item
}

func (c *Content) encode() ([]byte, error) {
	var w canon.Writer
	w.String(magic)
	w.Byte(fileFormat)
	w.String(c.Region)
	w.Uvarint(c.Epoch)
	w.Uvarint(c.FirstSeq)
	w.Hash(c.PrevFile)
	w.Hash(c.PrevHash)
	w.Uvarint(uint64(len(c.Items)))
	cols := newColumns()
	for i := range c.Items {
		if err := cols.writeItem(&c.Items[i], c.FirstSeq+uint64(i)); err != nil {
			return nil, fmt.Errorf("%s: %w", c.source(i), err)
		}
	}
	for i := range cols.w {
		w.Bytes(cols.w[i].B)
	}
	return w.B, nil
}

func decode(data []byte) (*Content, error) {
	r := canon.NewReader(data)
	if r.String() != magic || r.Byte() != fileFormat {
		return nil, errors.New("its format is not known to this version")
	}
	c := &Content{Region: r.String(), Epoch: r.Uvarint(), FirstSeq: r.Uvarint(), PrevFile: r.Hash(), PrevHash: r.Hash()}
	c.Items = make([]Item, r.Count(1))
	cols, hash := newColumns(), c.PrevHash
	for range columnCount {
		cols.r = append(cols.r, canon.NewReader(r.View()))
	}
	for i := range c.Items {
		it := &c.Items[i]
		if err := cols.readItem(it, c.FirstSeq+uint64(i)); err != nil {
			return nil, err
		}
		hash = journal.Chain(hash, it.Raw)
		if it.Hash = hash; it.Journal != nil {
			it.Journal.Source = c.source(i)
		}
	}
	err := r.Close()
	for _, column := range cols.r {
		err = cmp.Or(err, column.Close())
	}
	return c, err
}

// compressed returns a file's content before encryption, which the digest is of.
func compressed(key *datakey.Key, path string, f File) ([]byte, error) {
	data, err := os.ReadFile(path) //nolint:gosec // below the configured directory
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w: %s is missing", ErrDamaged, path)
	} else if err != nil {
		return nil, fmt.Errorf("read the archive: %w", err)
	}
	if sealed, ok := bytes.CutPrefix(data, []byte(sealedMagic)); ok {
		if key == nil {
			return nil, fmt.Errorf("%s is encrypted with the centre's data key: set data_key_file, or give verify --data-key", path)
		}
		if data, err = key.Open(sealPurpose, string(f.Digest[:]), sealed); errors.Is(err, datakey.ErrDamaged) {
			return nil, fmt.Errorf("%w: %s was changed or replaced, or is encrypted with another data key", ErrDamaged, path)
		} else if err != nil {
			return nil, err
		}
	}
	if sha256.Sum256(data) != f.Digest {
		return nil, fmt.Errorf("%w: %s was changed or replaced: its SHA-256 is not %x", ErrDamaged, path, f.Digest)
	}
	return data, nil
}

// Read reads a file, decrypts it with the data key, and checks it against its record. An empty dir means the one
// that it was written to.
func Read(key *datakey.Key, dir string, f File) (*Content, error) {
	path := filepath.Join(cmp.Or(dir, f.Dir), f.Name())
	data, err := compressed(key, path, f)
	if err != nil {
		return nil, err
	}
	z, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(maxContent))
	if err != nil {
		return nil, err
	}
	defer z.Close()
	var c *Content
	if data, err = z.DecodeAll(data, nil); err == nil {
		c, err = decode(data)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s cannot be read: %w", ErrDamaged, path, err)
	}
	n := len(c.Items)
	if c.Region != f.Region || c.Epoch != f.Epoch || c.FirstSeq != f.FirstSeq || n == 0 ||
		uint64(n) != f.LastSeq-f.FirstSeq+1 || c.Items[n-1].Hash != f.LastHash {
		return nil, fmt.Errorf("%w: %s does not hold the entries %d to %d of epoch %d of region %s", ErrDamaged, path, f.FirstSeq, f.LastSeq, f.Epoch, f.Region)
	}
	return c, nil
}

// write stores the content durably under f.Dir, reads it back, and sets the size and digest of f.
func write(key *datakey.Key, f *File, c *Content) error {
	plain, err := c.encode()
	if err != nil {
		return err
	}
	z, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedBetterCompression))
	if err != nil {
		return err
	}
	data := z.EncodeAll(plain, nil)
	f.Size, f.Digest = int64(len(data)), sha256.Sum256(data)
	if err := errors.Join(z.Close(), publishSealed(key, f.Dir, f, data)); err != nil {
		return fmt.Errorf("write an archive file: %w", err)
	}
	back, err := Read(key, f.Dir, *f)
	if err == nil && !reflect.DeepEqual(back, c) {
		err = fmt.Errorf("%w: %s does not read back as it was written", ErrDamaged, f.Name())
	}
	return err
}

// Replace stores other content in place of a file in dir, and brings f up to date. It is for a copy of the archive that
// no centre serves.
func Replace(key *datakey.Key, dir string, f *File, c *Content) error {
	old := f.Name()
	f.Dir, f.LastHash = dir, c.Items[len(c.Items)-1].Hash
	if err := write(key, f, c); err != nil || f.Name() == old {
		return err
	}
	return os.Remove(filepath.Join(dir, old))
}

// publishSealed encrypts a file's compressed content, unless the centre has no data key, and publishes it.
func publishSealed(key *datakey.Key, dir string, f *File, data []byte) error {
	if key != nil {
		sealed, err := key.Seal(sealPurpose, string(f.Digest[:]), data)
		if err != nil {
			return err
		}
		data = append([]byte(sealedMagic), sealed...)
	}
	return publish(dir, f.Name(), data)
}

// encrypt replaces a file that is in clear text. Its name and digest stay. A missing or damaged file is left to verify.
func encrypt(key *datakey.Key, dir string, f File) error {
	path := filepath.Join(dir, f.Name())
	file, err := os.Open(path) //nolint:gosec // below the configured directory
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	head, err := io.ReadAll(io.LimitReader(file, int64(len(sealedMagic))))
	if err := errors.Join(err, file.Close()); err != nil || string(head) == sealedMagic {
		return err
	}
	data, err := compressed(key, path, f)
	if errors.Is(err, ErrDamaged) {
		return nil
	} else if err != nil {
		return err
	}
	return publishSealed(key, dir, &f, data)
}

// publish gives a file its name only once it is whole, and syncs every directory that may be new.
func publish(dir, name string, data []byte) error {
	path := filepath.Join(dir, name)
	month := filepath.Dir(path)
	if err := os.MkdirAll(month, 0o700); err != nil {
		return err
	}
	tmp, err := os.CreateTemp(month, "*.partial")
	if err != nil {
		return err
	}
	_, err = tmp.Write(data)
	if err = errors.Join(err, tmp.Sync(), tmp.Close()); err == nil {
		err = os.Rename(tmp.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(tmp.Name()))
	}
	for _, parent := range []string{month, filepath.Dir(month), dir, filepath.Dir(dir)} {
		d, err := os.Open(parent)
		if errors.Is(err, fs.ErrPermission) && parent == filepath.Dir(dir) {
			break // then this process has not created dir either
		}
		if err == nil {
			err = errors.Join(d.Sync(), d.Close())
		}
		if err != nil {
			return err
		}
	}
	return nil
}
