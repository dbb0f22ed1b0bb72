package central

import (
	"context"
	"fmt"
	"syscall"

	"meridian/central/base/store"
)

// leastStoreSpace is the free space that a database needs to go on: two files of PostgreSQL's write-ahead log.
const leastStoreSpace = 32 << 20

// ready returns nil if the database takes writes. The database shows a full disk only by failing one, which
// an idle centre may not try for long, so a disk on this machine is measured too.
func (s *Server) ready(ctx context.Context) error {
	if err := s.db.Ready(ctx); err != nil {
		return err
	}
	return s.storeSpace()
}

// storeSpace measures the disk of a database on this machine.
func (s *Server) storeSpace() error {
	if s.cfg.StoreDir == "" {
		return nil
	}
	var fs syscall.Statfs_t
	if err := syscall.Statfs(s.cfg.StoreDir, &fs); err != nil {
		return &store.UnavailableError{Cause: store.Down, Err: fmt.Errorf("measure the free space of %s: %w", s.cfg.StoreDir, err)}
	}
	if free := fs.Bavail * uint64(fs.Bsize); free < leastStoreSpace {
		return &store.UnavailableError{Cause: store.Full, Err: fmt.Errorf("%d MiB are free on the database's disk: free some space", free>>20)}
	}
	return nil
}
