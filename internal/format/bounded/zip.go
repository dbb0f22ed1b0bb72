package bounded

import (
	"archive/zip"
	"errors"
	"io"
)

// Limits of every ZIP file. Real tables pack to between a fifth and a fiftieth.
const (
	MaxZIPRatio = 200     // of the unpacked to the packed size, for each file and for all together
	zipFloor    = 4 << 20 // unpacked bytes up to which the ratio is free

	maxDirectory = 4 << 20 // bytes of the list of files
)

// ZIP opens an archive of at most maxFiles files that unpack to at most maxBytes together. It unpacks nothing: the
// declared sizes can be trusted, because archive/zip fails when a file is longer. Names may be unsafe as paths.
func ZIP(r io.ReaderAt, size int64, maxFiles int, maxBytes uint64) (*zip.Reader, error) {
	tooMany := Exceeded("the archive has more than %d files", maxFiles)
	directory := &directoryLimit{r, maxDirectory, tooMany}
	archive, err := zip.NewReader(directory, size)
	if directory.left = -1; err != nil && !errors.Is(err, zip.ErrInsecurePath) {
		return nil, err
	}
	if len(archive.File) > maxFiles {
		return nil, tooMany
	}
	var total uint64
	for _, f := range archive.File {
		n := f.UncompressedSize64
		if n > maxBytes-total {
			return nil, Exceeded("the archive unpacks to more than %d MiB", maxBytes>>20)
		}
		if total += n; swollen(n, min(f.CompressedSize64, uint64(size))) {
			return nil, Exceeded("%.100q unpacks to %d bytes, more than %d times its packed size", f.Name, n, MaxZIPRatio)
		}
	}
	if swollen(total, uint64(size)) { // many small files, or files that share their packed bytes
		return nil, Exceeded("the archive unpacks to %d bytes, more than %d times its packed size", total, MaxZIPRatio)
	}
	return archive, nil
}

func swollen(unpacked, packed uint64) bool {
	return unpacked > zipFloor && unpacked/MaxZIPRatio > packed
}

// directoryLimit bounds what archive/zip reads, and keeps in memory, of the list of files.
type directoryLimit struct {
	io.ReaderAt
	left int // negative once the list has been read
	err  error
}

func (d *directoryLimit) ReadAt(b []byte, at int64) (int, error) {
	if d.left >= 0 {
		if len(b) > d.left {
			return 0, d.err
		}
		d.left -= len(b)
	}
	return d.ReaderAt.ReadAt(b, at)
}
