package analytics

import (
	"cmp"
	"errors"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"meridian/internal/parquetfile"
)

// partitions writes rows that are sorted by day and region into a file for each pair, in Hive's layout.
type partitions struct {
	dir     string
	columns []parquetfile.Column

	day, region string
	file        *os.File
	rows        *parquetfile.Writer
}

func (p *partitions) write(day, region string, cells []string) (err error) {
	if p.file == nil || day != p.day || region != p.region {
		dir := filepath.Join(p.dir, "day="+day, "region="+cmp.Or(url.PathEscape(region), "_none"))
		if err := errors.Join(p.close(), os.MkdirAll(dir, 0o750)); err != nil {
			return err
		}
		if p.file, err = os.Create(filepath.Join(dir, "data.parquet")); err != nil {
			return err
		}
		p.day, p.region, p.rows = day, region, parquetfile.NewWriter(p.file, p.columns)
	}
	return p.rows.Write(cells)
}

func (p *partitions) close() error {
	if p.file == nil {
		return nil
	}
	err := errors.Join(p.rows.Close(), p.file.Sync(), p.file.Close())
	p.file = nil
	return err
}

// replaceDays moves the days that staging has to target. A day is replaced whole, because an account's rows change their
// region when it moves. A day without rows keeps its old files, which may have outlived the retention of sessions.
func replaceDays(staging, target string, days period) error {
	if err := os.MkdirAll(target, 0o750); err != nil {
		return err
	}
	for day := days.From; day.Before(days.To); day = day.AddDate(0, 0, 1) {
		name := "day=" + day.Format(time.DateOnly)
		fresh, current := filepath.Join(staging, name), filepath.Join(target, name)
		if _, err := os.Stat(fresh); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := os.Rename(current, fresh+".old"); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err := os.Rename(fresh, current); err != nil {
			return err
		}
	}
	return nil
}
