package analytics

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"meridian/central/database/db"
	"meridian/central/office/kit/loop"
	"meridian/internal/format/parquetfile"
)

const (
	dataFile     = "data.parquet"
	checksumFile = ".checksum" // in a day's folder; readers of Hive's layout skip hidden files
	noRegion     = "_none"
	lockPoll     = 100 * time.Millisecond
)

// withStaging gives work a path for the unfinished files of name, which no other job or server writes meanwhile.
func withStaging(ctx context.Context, dir, name string, work func(staging string) error) error {
	staging := filepath.Join(dir, ".staging", name)
	if err := os.MkdirAll(filepath.Dir(staging), 0o750); err != nil {
		return err
	}
	lock, err := os.Create(staging + ".lock")
	if err != nil {
		return err
	}
	defer func() { _ = lock.Close() }()
	for {
		switch err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); {
		case err == nil:
			return errors.Join(work(staging), os.RemoveAll(staging))
		case !errors.Is(err, syscall.EWOULDBLOCK):
			return fmt.Errorf("lock %s: %w: use a file system that supports flock", lock.Name(), err)
		case !loop.Sleep(ctx, lockPoll):
			return ctx.Err()
		}
	}
}

// writeText writes a file with the same permissions as the data.
func writeText(path, text string) error {
	return os.WriteFile(path, []byte(text), 0o666) //nolint:gosec // the umask and the folder decide who reads
}

// partitions writes rows that are sorted by day and region into a file for each pair, in Hive's layout. A month is named
// by its first day. The files are written to staging, and then moved to target.
type partitions struct {
	table
	staging, target string

	day, region string
	file        *os.File
	rows        *parquetfile.Writer
}

func (p *partitions) folder(day string) string { return p.layout.key() + "=" + day }

func (p *partitions) write(day, region string, cells []*string) error {
	if p.file == nil || day != p.day || region != p.region {
		dir := filepath.Join(p.staging, p.folder(day), "region="+cmp.Or(url.PathEscape(region), noRegion))
		if err := p.open(dir); err != nil {
			return err
		}
		p.day, p.region = day, region
	}
	return p.rows.Write(db.Column(cells, func(cell *string) string {
		if cell == nil {
			return parquetfile.Null
		}
		return *cell
	}))
}

func (p *partitions) open(dir string) (err error) {
	if err := errors.Join(p.close(), os.MkdirAll(dir, 0o750)); err != nil {
		return err
	}
	if p.file, err = os.Create(filepath.Join(dir, dataFile)); err != nil {
		return err
	}
	p.rows = parquetfile.NewWriter(p.file, p.stored)
	return nil
}

func (p *partitions) close() error {
	if p.file == nil {
		return nil
	}
	err := errors.Join(p.rows.Close(), p.file.Sync(), p.file.Close())
	p.file = nil
	return err
}

// written returns the days that target has, with their checksums. The folders of earlier releases have none.
func (p *partitions) written() (map[string]string, error) {
	entries, err := os.ReadDir(p.target)
	if unlessMissing(err) != nil {
		return nil, err
	}
	days := map[string]string{}
	for _, entry := range entries {
		day, ours := strings.CutPrefix(entry.Name(), p.folder(""))
		if !ours || !isDate(day) {
			continue
		}
		checksum, err := os.ReadFile(filepath.Join(p.target, entry.Name(), checksumFile))
		if unlessMissing(err) != nil {
			return nil, err
		}
		days[day] = string(checksum)
	}
	return days, nil
}

// replaceDay moves a day into place, or removes it if no rows were staged. A day is replaced whole, because an account's
// rows change their region when it moves.
func (p *partitions) replaceDay(day, checksum string) error {
	if err := errors.Join(os.MkdirAll(p.staging, 0o750), os.MkdirAll(p.target, 0o750)); err != nil {
		return err
	}
	fresh, current := filepath.Join(p.staging, p.folder(day)), filepath.Join(p.target, p.folder(day))
	if checksum != "" {
		if err := writeText(filepath.Join(fresh, checksumFile), checksum); err != nil {
			return err
		}
	}
	if err := unlessMissing(os.Rename(current, fresh+".old")); err != nil {
		return err
	}
	if err := unlessMissing(os.Rename(fresh, current)); err != nil {
		return err
	}
	return os.RemoveAll(fresh + ".old")
}

// replaceFile moves the file of the layout single into place.
func (p *partitions) replaceFile() error {
	if err := os.MkdirAll(p.target, 0o750); err != nil {
		return err
	}
	return os.Rename(filepath.Join(p.staging, dataFile), filepath.Join(p.target, dataFile))
}

func isDate(text string) bool {
	_, err := time.Parse(time.DateOnly, text)
	return err == nil
}

func unlessMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
