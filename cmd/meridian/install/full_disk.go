package install

import (
	"context"
	"errors"
	"syscall"
)

// shortOfSpace reports whether the disk of the database or of the node has less than the node's
// disk.low_mib free, and prints a warning if so.
func (s *supervisor) shortOfSpace() bool {
	cfg, err := s.NodeSettings()
	if err != nil {
		return false // starting the node reports it
	}
	for _, dir := range []string{s.Resolve(cfg.Dir), s.path(storeDir)} {
		var fs syscall.Statfs_t
		if syscall.Statfs(dir, &fs) != nil {
			continue
		}
		if free := fs.Bavail * uint64(fs.Bsize) >> 20; free < cfg.Disk.LowMiB {
			s.log.Warn("the disk is nearly full: flat-rate logins are answered, and the rest starts by itself when there is space",
				"dir", dir, "free_mib", free, "needed_mib", cfg.Disk.LowMiB)
			return true
		}
	}
	return false
}

// startNodeFirst starts a single-machine installation whose database may not fit on the disk. The
// node answers logins while the other parts are tried again and again.
func (s *supervisor) startNodeFirst(ctx context.Context) error {
	ready, err := s.launchNode(ctx)
	if err != nil {
		return err
	}
	s.patient = true
	if err := s.startCentre(ctx); err != nil {
		return err
	}
	return ready()
}

// noSpace reports whether a write failed because the disk or the user's quota is full.
func noSpace(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}
