package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"meridian/central/base/store"
	"meridian/central/core/regions/enrolment"
	"meridian/central/database/cockroach"
	"meridian/central/database/embedded"
	"meridian/central/office/platform/backups"
	"meridian/central/office/platform/restored"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/install"
	"meridian/internal/process/clockfile"
	"meridian/replication/raftnode"
)

const (
	lockFile   = "backup.lock"
	stagingDir = "backup.tmp"
	partial    = ".partial" // ends the name of a file that is being written
)

// requireSingle refuses a directory that has no embedded database.
func requireSingle(d *install.Dir) error {
	switch {
	case d.Kind == install.Centre:
		return exitcode.Misuse("%s uses an external database: use the database's own tools, as docs/admin/backup.md describes", d.Resolve(""))
	case d.Kind == install.Node:
		return exitcode.Misuse("%s holds only a node, which its region's other nodes protect: use the centre's directory", d.Resolve(""))
	case d.Kind != install.Single || d.Node == nil:
		return exitcode.Misuse("%s is not an installation that meridian up has run: correct --dir", d.Resolve(""))
	}
	return nil
}

func centreSettings(d *install.Dir) (config.Central, error) {
	return config.ReadCentral(d.Resolve(install.CentreConfig), os.Environ())
}

// Created describes a backup that Create has written.
type Created struct {
	Manifest
	PassphraseFile string // set if the installation's own passphrase encrypts the file
}

// Create backs up a running or stopped installation. Without a passphrase it uses the installation's own, unless clear
// text is asked for.
func Create(ctx context.Context, dir string, to File, clearText bool, log *slog.Logger) (c Created, err error) {
	d, err := install.Load(dir)
	if err == nil {
		err = requireSingle(d)
	}
	if err != nil {
		return c, err
	}
	if exists(to.Path) {
		return c, exitcode.Misuse("%s exists: choose another --to", to.Path)
	}
	if to.Passphrase == "" && !clearText {
		if to.Passphrase, c.PassphraseFile, err = usePassphrase(d); err != nil {
			return c, err
		}
	}
	locked, err := install.Open(dir)
	running := errors.Is(err, install.ErrRunning)
	if err != nil && !running {
		return c, err
	}
	if !running {
		defer locked.Close()
	}
	if c.Manifest, err = write(ctx, d, running, File{to.Path + partial, to.Passphrase}, log); err != nil {
		return c, err
	}
	return c, publish(to.Path+partial, to.Path)
}

func publish(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return syncPath(filepath.Dir(to))
}

// write writes a backup, or leaves no file.
func write(ctx context.Context, d *install.Dir, running bool, to File, log *slog.Logger) (m Manifest, err error) {
	lock, err := os.OpenFile(d.Resolve(lockFile), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return m, err
	}
	defer func() { _ = lock.Close() }() // nothing was written to it
	if err := awaitLock(ctx, lock); err != nil {
		return m, fmt.Errorf("wait for the backup that is being made: %w", err)
	}
	out, err := os.OpenFile(to.Path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return m, exitcode.Misuse("%w: choose another place for the backup", err)
	}
	staging := d.Resolve(stagingDir)
	defer func() {
		if err = errors.Join(err, out.Sync(), out.Close(), os.RemoveAll(staging)); err != nil {
			err = errors.Join(err, os.Remove(to.Path))
		}
	}()
	if err := errors.Join(os.RemoveAll(staging), os.Mkdir(staging, 0o700)); err != nil {
		return m, err
	}
	m, usage, err := stageDatabase(ctx, d, running, staging, log)
	if err != nil {
		return m, err
	}
	if err := stageSetup(d, staging); err != nil { // afterwards, so that no key of the data is missing
		return m, err
	}
	if to.Passphrase == "" { // this file must not open the encrypted backups
		if err := os.RemoveAll(filepath.Join(staging, backups.PassphraseFile)); err != nil {
			return m, err
		}
	}
	if on, decided := homeOf(d).Schedule(); decided {
		m.Scheduled = &on
	}
	return m, pack(ctx, out, to.Passphrase, m, staging, usage...)
}

func awaitLock(ctx context.Context, lock *os.File) error {
	for {
		err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		if !errors.Is(err, syscall.EWOULDBLOCK) || !sleep(ctx, time.Second) {
			return err
		}
	}
}

func stageErasures(file, to string) error {
	data, err := os.ReadFile(file) //nolint:gosec // named in the configuration
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return writeFile(to, bytes.NewReader(restored.RevocationsForBackup(data)))
}

func stageSetup(d *install.Dir, staging string) error {
	cfg, err := centreSettings(d)
	if err != nil {
		return err
	}
	files := newMirror()
	for _, name := range setup() {
		if !exists(d.Resolve(name)) {
			return fmt.Errorf("%s is missing", d.Resolve(name))
		}
		err = errors.Join(err, files.update(d.Resolve(name), filepath.Join(staging, name)))
	}
	if cfg.ErasureFile != "" {
		err = errors.Join(err, stageErasures(d.Resolve(cfg.ErasureFile), filepath.Join(staging, erasuresName)))
	}
	return errors.Join(err, files.update(languagesDir(d, cfg), filepath.Join(staging, languagesName)))
}

// stageDatabase dumps the database, and copies the node's data as it is at the same instant. It returns the
// files of the usage archive.
func stageDatabase(ctx context.Context, d *install.Dir, running bool, staging string, log *slog.Logger) (m Manifest, usage []entry, err error) {
	tools, err := embedded.ToolsFor(d.Resolve(install.StoreDir))
	if errors.Is(err, embedded.ErrNoDump) {
		return m, usage, exitcode.Misuse("%w, which meridian backup does not support: stop the installation and copy its directory", err)
	}
	if err != nil {
		return m, usage, err
	}
	if !running {
		server, failed := d.StartStore(ctx, 0, log)
		if failed != nil {
			return m, usage, failed
		}
		defer func() { err = errors.Join(err, server.Close()) }()
	}
	url, err := d.StoreURL()
	if err != nil {
		return m, usage, err
	}
	db, err := cockroach.Open(ctx, url, cockroach.DefaultConfig())
	if err != nil {
		return m, usage, err
	}
	defer db.Close()
	data, err := soleNodeData(ctx, d, db)
	if err != nil {
		return m, usage, err
	}
	m = Manifest{Format: format, NodeData: data != ""}
	err = tools.Dump(ctx, url, filepath.Join(staging, dumpName), func(fix func() error) error {
		defer func() { m.TakenAt = time.Now().UTC().Truncate(time.Second) }()
		if d.Sandbox {
			fix = withOtherRegions(ctx, d, running, staging, withClock(d, &m, fix))
		}
		if !m.NodeData {
			return fix()
		}
		return copyNode(ctx, d, running, data, filepath.Join(staging, install.DataDir), fix)
	})
	if err != nil {
		return m, usage, err
	}
	if usage, err = listArchive(ctx, d, db, &m); err != nil {
		return m, usage, err
	}
	m.Migrations, err = db.AppliedMigrations(ctx)
	return m, usage, err
}

// withClock has fix also note the time of a sandbox. It is read last, so that nothing in the backup is later.
func withClock(d *install.Dir, m *Manifest, fix func() error) func() error {
	return func() error {
		clock, err := clockfile.Open(d.Resolve(install.ClockFile))
		if err != nil {
			return err
		}
		err = fix()
		m.SandboxTime = clock.Now().UTC()
		return errors.Join(err, clock.Close())
	}
}

// withOtherRegions has fix also copy the nodes of a sandbox's further regions, as they are at that instant.
func withOtherRegions(ctx context.Context, d *install.Dir, running bool, staging string, fix func() error) func() error {
	nodes, err := d.LocalNodes()
	if err != nil {
		return func() error { return err }
	}
	for _, node := range nodes[1:] {
		next, to := fix, filepath.Join(staging, install.RegionsDir, node.Node.Region)
		fix = func() error {
			// The node of a closed region does not run.
			paused := running && findNode(node) != 0
			err := copyNode(ctx, node, paused, node.Resolve(install.DataDir), filepath.Join(to, install.DataDir), next)
			for _, name := range setup() {
				err = errors.Join(err, newMirror().update(node.Resolve(name), filepath.Join(to, name)))
			}
			return err
		}
	}
	return fix
}

// soleNodeData returns the node's directory, or "" if a backup must not hold it. A node that came
// back with an old log among other nodes would have forgotten its votes.
func soleNodeData(ctx context.Context, d *install.Dir, db *cockroach.DB) (string, error) {
	if shared, err := hasOtherNodes(ctx, d, db); err != nil || shared {
		return "", err
	}
	cfg, err := d.NodeSettings()
	if err != nil {
		return "", err
	}
	if has, err := raftnode.HasState(d.Resolve(cfg.Dir)); err != nil || !has {
		return "", err
	}
	return d.Resolve(cfg.Dir), nil
}

// copyNode copies the node's data and calls fix while it does not change. The node and the dump
// are then as a power failure would have left them, so they resume without a new epoch. Most files
// are copied beforehand, which keeps the pause short.
func copyNode(ctx context.Context, d *install.Dir, running bool, from, to string, fix func() error) error {
	files := newMirror()
	if err := files.update(from, to); err != nil {
		return err
	}
	finish := func() error { return errors.Join(fix(), files.update(from, to)) }
	pid := findNode(d)
	switch {
	case pid != 0:
		return whilePaused(ctx, d, pid, finish)
	case running:
		return errors.New("the directory is in use, but its node is not running here: try again when it is, as the same user and in the same container")
	}
	return finish()
}

// hasOtherNodes reports whether other nodes are enrolled in the region of the directory's node.
func hasOtherNodes(ctx context.Context, d *install.Dir, db *cockroach.DB) (bool, error) {
	nodes, err := store.Read(ctx, db, "backup.nodes", func(ctx context.Context, tx store.Tx) ([]enrolment.Node, error) {
		return db.Enrolment(tx).Nodes(ctx, d.Node.Region)
	})
	return slices.ContainsFunc(nodes, func(n enrolment.Node) bool { return n.Name != d.Node.Name && n.ReplacedAt == nil }), err
}
