package install

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"meridian/central/database/embedded"
	"meridian/cmd/meridian/local/plant"
)

const (
	// A part that dies is restarted after a pause that doubles up to maxRestartPause.
	minRestartPause = 250 * time.Millisecond
	maxRestartPause = 30 * time.Second
	// stableAfter is how long a part must run for the pause to be reset.
	stableAfter = time.Minute
	// stopPatience is how long a process has to exit after SIGTERM.
	stopPatience = 12 * time.Second
	// maxLogBytes is the size at which a log is moved to NAME.log.1.
	maxLogBytes = 64 << 20
)

// part is a running database, centre or node.
type part interface {
	// wait returns why the part has exited, or nil when ctx ends first.
	wait(ctx context.Context) error
	stop() error
}

// keep starts a part and restarts it whenever it exits, until the supervisor stops.
// Each exit is also offered on the returned channel.
func (s *supervisor) keep(ctx context.Context, name string, start func(context.Context) (part, error)) (<-chan error, error) {
	running, err := start(ctx)
	for pause := minRestartPause; err != nil && s.patient && ctx.Err() == nil; pause = min(2*pause, maxRestartPause) {
		s.log.Error("a part cannot start and will be tried again", "part", name, "in", pause, "error", err)
		if sleep(ctx, pause) {
			running, err = start(ctx)
		}
	}
	if err != nil {
		return nil, err
	}
	// Parts stop one after another, in reverse order, and not all at once on a signal.
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	exits, stopped := make(chan error, 1), make(chan error, 1)
	s.stops = append(s.stops, func() error { cancel(); return <-stopped })
	go func() {
		for pause := minRestartPause; ; pause = min(2*pause, maxRestartPause) {
			if running != nil {
				started := time.Now()
				if err = running.wait(ctx); err == nil {
					stopped <- running.stop()
					return
				}
				if time.Since(started) > stableAfter {
					pause = minRestartPause
				}
			}
			select {
			case exits <- err:
			default:
			}
			s.log.Error("a part has stopped and will be restarted", "part", name, "in", pause, "error", err)
			if !sleep(ctx, pause) {
				stopped <- nil
				return
			}
			running, err = start(ctx)
		}
	}()
	return exits, nil
}

// sleep returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// process is a child process of this binary.
type process struct {
	*plant.Process
	logFile string
	s       *supervisor
}

func (s *supervisor) launch(name string, args ...string) (part, error) {
	logFile := s.path(logsDir + "/" + name + ".log")
	p, err := plant.Launch(s.binary, name, logFile, args...)
	if err != nil {
		return nil, err
	}
	return process{p, logFile, s}, nil
}

func (p process) wait(ctx context.Context) error {
	look := time.NewTicker(10 * time.Second)
	defer look.Stop()
	for {
		select {
		case <-p.Done():
			return p.ExitError()
		case <-ctx.Done():
			return nil
		case <-look.C:
			if err := rotate(p.logFile, maxLogBytes); err != nil {
				p.s.log.Warn("cannot rotate a log", "error", err)
			}
		}
	}
}

func (p process) stop() error { return p.Stop(stopPatience) }

// rotate copies a log that has outgrown limit to path.1 and empties it. The writer
// keeps its descriptor, which appends.
func rotate(path string, limit int64) error {
	if info, err := os.Stat(path); err != nil || info.Size() <= limit {
		return err
	}
	from, err := os.Open(path)
	if err != nil {
		return err
	}
	to, err := os.OpenFile(path+".1", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return errors.Join(err, from.Close())
	}
	_, err = io.Copy(to, from)
	if err := errors.Join(err, from.Close(), to.Close()); err != nil {
		return err
	}
	return os.Truncate(path, 0)
}

// database is the embedded database.
type database struct {
	*embedded.Store
	s *supervisor
}

func (db database) wait(ctx context.Context) error {
	warned := false
	for sleep(ctx, time.Second) {
		if !db.Alive() {
			return errors.New("the database process has exited")
		}
		if err := rotateStoreLogs(db.s.path(storeDir), maxLogBytes); err != nil && !warned {
			warned = true
			db.s.log.Warn("cannot rotate a log", "error", err)
		}
	}
	return nil
}

// rotateStoreLogs rotates the log of the embedded database, which does that itself only when it starts.
func rotateStoreLogs(dir string, limit int64) error {
	logs, err := fs.Glob(os.DirFS(dir), "*/server.log")
	for _, name := range logs {
		err = errors.Join(err, rotate(filepath.Join(dir, name), limit))
	}
	return err
}

func (db database) stop() error { return db.Close() }
