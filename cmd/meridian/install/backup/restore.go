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
	"strings"
	"time"

	"meridian/central/database/cockroach"
	"meridian/central/database/embedded"
	"meridian/central/office/platform/backups"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/config"
	"meridian/cmd/meridian/install"
)

const restoreDir = "restore.tmp"

// Restored is the outcome of a restore.
type Restored struct {
	Manifest
	CentreOnly bool   // the node's data was not restored
	Replaced   string // the directory that keeps what was replaced; empty if nothing was
	Archive    string // the directory that got the usage archive; empty if the backup has none
	// Admin is set if the revocations since the backup are unknown. That user has a new token, and all others wait.
	Admin string

	region string // whose node was restored
}

// Restore replaces a stopped installation with a backup, or fills an empty directory.
func Restore(ctx context.Context, dir string, from File, centreOnly bool, log *slog.Logger) (r Restored, err error) {
	if present, err := install.Load(dir); err == nil && from.Passphrase == "" {
		from.Passphrase = ownPassphrase(present)
	}
	if r.Manifest, err = from.unpack(ctx, ""); err != nil {
		return r, err
	}
	r.CentreOnly = centreOnly || !r.NodeData
	d, err := install.Open(dir)
	if err != nil {
		return r, err
	}
	defer d.Close()
	if d.Kind != "" {
		if err := requireSingle(d); err != nil {
			return r, err
		}
	}
	if findNode(d) != 0 {
		return r, errors.New("the directory's node is still running: stop it first")
	}
	if !r.CentreOnly && d.Kind != "" && regionHasGrown(ctx, d, log) {
		return r, exitcode.Misuse("other nodes have joined region %s since the backup, so its node cannot be restored: "+
			"see \"Restoring only the centre\" in docs/admin/backup.md", d.Node.Region)
	}
	staging := d.Resolve(restoreDir)
	defer func() { err = errors.Join(err, os.RemoveAll(staging)) }()
	if err := stage(ctx, from, staging, log, func(Manifest, string) error { return sameInstallation(d, staging) }); err != nil {
		return r, err
	}
	config := filepath.Join(staging, install.CentreConfig)
	if r.CentreOnly && d.Kind != "" {
		config = d.Resolve(install.CentreConfig)
	}
	if r.Archive, err = restoreArchive(d, config, staging, r.Manifest); err != nil {
		return r, err
	}
	names, err := prepare(d, staging, config, r.CentreOnly)
	if err != nil {
		return r, err
	}
	if !r.SandboxTime.IsZero() {
		if names, err = withSandboxFiles(d, staging, &r, names); err != nil {
			return r, err
		}
	}
	if r.Replaced, err = swap(d.Resolve(""), staging, names); err != nil {
		return r, err
	}
	if _, decided := homeOf(d).Schedule(); !decided && r.Scheduled != nil {
		if err := homeOf(d).SetSchedule(*r.Scheduled); err != nil {
			log.Warn("the schedule of backups was not restored", "error", err)
		}
	}
	// An interrupt must not leave a restore without its record.
	if err := recordIn(context.WithoutCancel(ctx), dir, false, &r, log); err != nil {
		return r, fmt.Errorf("the backup was restored, but not recorded: %w: correct that, then run meridian restore --record --dir %s", err, dir)
	}
	return r, nil
}

// regionHasGrown asks the database that is about to be replaced. If that cannot be read, which
// may be the reason for the restore, it reports false.
func regionHasGrown(ctx context.Context, d *install.Dir, log *slog.Logger) bool {
	server, err := d.StartStore(ctx, 0, log)
	if err != nil {
		return false
	}
	defer func() { _ = server.Close() }() // it was only read
	db, err := cockroach.Open(ctx, server.URL(), cockroach.DefaultConfig())
	if err != nil {
		return false
	}
	defer db.Close()
	grown, _ := hasOtherNodes(ctx, d, db)
	return grown
}

// stage extracts a backup into dir, loads its database there, and calls then while that runs.
func stage(ctx context.Context, from File, dir string, log *slog.Logger, then func(m Manifest, storeURL string) error) error {
	if err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700)); err != nil {
		return err
	}
	m, err := from.unpack(ctx, dir)
	if err != nil {
		return err
	}
	return load(ctx, filepath.Join(dir, dumpName), filepath.Join(dir, install.StoreDir), log, func(url string) error { return then(m, url) })
}

// load creates a database in storeDir from a dump, migrates it, and calls then while it runs.
func load(ctx context.Context, dump, storeDir string, log *slog.Logger, then func(storeURL string) error) (err error) {
	cfg := embedded.DefaultConfig()
	cfg.Dir, cfg.Prefer, cfg.Log = storeDir, embedded.Postgres, log
	server, err := embedded.Start(ctx, cfg)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, server.Close()) }()
	tools, err := embedded.ToolsFor(cfg.Dir)
	if err != nil {
		return err
	}
	if err := tools.Load(ctx, server.URL(), dump); err != nil {
		return err
	}
	db, err := cockroach.Open(ctx, server.URL(), cockroach.DefaultConfig())
	if err != nil {
		return err
	}
	defer db.Close()
	if err := db.Migrate(ctx); err != nil {
		return err
	}
	return then(server.URL())
}

// sameInstallation refuses to replace one installation with the backup of another.
func sameInstallation(d *install.Dir, staging string) error {
	staged, err := install.Load(staging)
	if err != nil {
		return err
	}
	theirs, err := os.ReadFile(staged.CAFile())
	if err != nil {
		return err
	}
	if ours, err := os.ReadFile(d.CAFile()); err == nil && !bytes.Equal(ours, theirs) {
		return exitcode.Misuse("the backup is of another installation than %s: restore it into an empty --dir", d.Resolve(""))
	}
	return nil
}

// prepare completes the staged files, and returns the names that replace those of d. config is the centre's
// configuration after the restore.
func prepare(d *install.Dir, staging, config string, centreOnly bool) ([]string, error) {
	names := []string{install.StoreDir}
	if !centreOnly {
		if err := useOwnDataDir(filepath.Join(staging, install.NodeConfig)); err != nil {
			return nil, err
		}
		names = append(names, install.DataDir)
	}
	if !centreOnly || d.Kind == "" {
		names = append(names, setup()...)
	}
	if err := keepPresent(d, staging); err != nil {
		return nil, err
	}
	for _, name := range names[1:] { // the database has synced its own files
		if err := syncTree(filepath.Join(staging, name)); err != nil {
			return nil, err
		}
	}
	if err := restoreLanguages(d, config, staging); err != nil {
		return nil, err
	}
	return names, mergeErasures(d, config, filepath.Join(staging, erasuresName))
}

// keepPresent stages the directory's own version of the files that must not go back: the first admin's token, the
// passphrase of its newer backups, and the revoked certificates of EAP-TLS.
func keepPresent(d *install.Dir, staging string) (err error) {
	revoked := filepath.Join(install.DataDir, "eap.crl")
	for _, name := range []string{install.TokenFile, backups.PassphraseFile, revoked} {
		if exists(d.Resolve(name)) {
			err = errors.Join(err, newMirror().update(d.Resolve(name), filepath.Join(staging, name)))
		}
	}
	return err
}

// withSandboxFiles adds the clock of a sandbox, and the nodes of its further regions, to the names that are replaced.
// Nodes that stay keep their clock, because their time cannot go back.
func withSandboxFiles(d *install.Dir, staging string, r *Restored, names []string) ([]string, error) {
	if r.CentreOnly && d.Kind != "" {
		return names, nil
	}
	regions := filepath.Join(staging, install.RegionsDir)
	if r.CentreOnly {
		return nil, exitcode.Misuse("a sandbox cannot run without its nodes: add --sandbox, which gives it new ones")
	}
	err := errors.Join(install.SetClock(filepath.Join(staging, install.ClockFile), r.SandboxTime), os.MkdirAll(regions, 0o700))
	return append([]string{install.ClockFile, install.RegionsDir}, names...), errors.Join(err, syncTree(regions))
}

// useOwnDataDir points the node at the restored data. A directory elsewhere stays as it is.
func useOwnDataDir(configFile string) error {
	s, err := config.PeekEdge(configFile, nil)
	if err != nil || s.Dir == install.DataDir {
		return err
	}
	s.Dir = install.DataDir
	return os.WriteFile(configFile, s.Describe(), 0o600)
}

// mergeErasures adds the erasures and revocations that the backup and the present installation know to the file
// that config names.
func mergeErasures(d *install.Dir, configFile, backedUp string) error {
	next, err := config.PeekCentral(configFile, os.Environ())
	if err != nil || next.ErasureFile == "" {
		return err
	}
	target := d.Resolve(next.ErasureFile)
	sources := []string{target, backedUp}
	if present, err := config.PeekCentral(d.Resolve(install.CentreConfig), os.Environ()); err == nil && present.ErasureFile != "" { // there may be none
		sources = append(sources, d.Resolve(present.ErasureFile))
	}
	var lines []string
	for _, file := range sources {
		data, err := os.ReadFile(file) //nolint:gosec // named in the configuration
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		lines = append(lines, strings.Split(string(data), "\n")...)
	}
	slices.Sort(lines)
	return replaceFile(target, strings.NewReader(strings.Join(slices.Compact(lines), "\n")+"\n"))
}

// swap moves names from root into a new directory, which it returns, and then from staging to root.
// The state file leaves first and arrives last, so a directory that a crash left mixed does not start.
func swap(root, staging string, names []string) (replaced string, err error) {
	var moves [][2]string
	for _, name := range slices.Backward(names) {
		if !exists(filepath.Join(root, name)) {
			continue
		}
		if replaced == "" {
			if replaced, err = os.MkdirTemp(root, "replaced-"+stamp(time.Now())+"-"); err != nil {
				return "", err
			}
		}
		moves = append(moves, [2]string{filepath.Join(root, name), filepath.Join(replaced, name)})
	}
	for _, name := range names {
		moves = append(moves, [2]string{filepath.Join(staging, name), filepath.Join(root, name)})
	}
	for i, move := range moves {
		if err := os.Rename(move[0], move[1]); err != nil {
			for _, done := range slices.Backward(moves[:i]) {
				err = errors.Join(err, os.Rename(done[1], done[0]))
			}
			return "", fmt.Errorf("%w: restore into an empty --dir instead", err)
		}
	}
	return replaced, syncPath(root)
}

// Verifier checks the money in a restored copy: its database, and the node in nodeData unless that is empty.
type Verifier func(ctx context.Context, restored *install.Dir, storeURL, nodeData string) error

// Trial restores a backup into the directory scratch, verifies it and deletes that directory.
func Trial(ctx context.Context, from File, scratch string, verify Verifier, log *slog.Logger) error {
	err := stage(ctx, from, scratch, log, func(m Manifest, storeURL string) error {
		restored, err := install.Load(scratch)
		if err != nil {
			return err
		}
		nodeData := ""
		if m.NodeData {
			nodeData = restored.Resolve(install.DataDir)
		}
		return verify(ctx, restored, storeURL, nodeData)
	})
	return errors.Join(err, os.RemoveAll(scratch))
}
