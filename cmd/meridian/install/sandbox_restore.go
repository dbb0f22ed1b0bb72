package install

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"meridian/central/core/regions/enrolment"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/config"
	"meridian/internal/process/clockfile"
	"meridian/replication/seal"
)

// sandboxCluster names a sandbox that was made from a backup. It also has a CA of its own.
const sandboxCluster = "sandbox"

// BeginSandbox reserves an empty directory for a sandbox that is made from a backup. Nothing starts in it until
// FinishSandbox. What an interrupted attempt has left is removed.
func (d *Dir) BeginSandbox(ctx context.Context, o Options) error {
	if d.Kind != "" && !d.Restoring {
		return exitcode.Misuse("%s is already an installation: restore a sandbox into an empty --dir", d.root)
	}
	o = o.withDefaults(Single)
	if err := checkFree(ctx, o.listeners(Single)); err != nil {
		return err
	}
	d.state = state{Kind: Single, Options: o, Sandbox: true, Restoring: true}
	if err := d.save(); err != nil {
		return err
	}
	return d.clearSandbox()
}

func (d *Dir) clearSandbox() (err error) {
	for _, name := range [...]string{centreConfig, clientFile, keysDir, storeDir, clockFile, checkpointFile, erasureFile, ArchiveDir} {
		err = errors.Join(err, os.RemoveAll(d.path(name)))
	}
	return err
}

// AbandonSandbox undoes BeginSandbox and all that followed it.
func (d *Dir) AbandonSandbox() error {
	if err := d.clearSandbox(); err != nil {
		return err
	}
	return os.Remove(d.path(stateFile))
}

// ConfigureSandbox writes the configuration, the keys and the clock. Of the backup's files in the directory source it
// takes only the business settings, and the keys without which the database cannot be read.
func (d *Dir) ConfigureSandbox(source string, start time.Time) error {
	from := &Dir{root: source}
	old, err := config.PeekCentral(from.path(centreConfig), nil)
	if err != nil {
		return err
	}
	node := config.DefaultEdge() // a centre on its own database has no node
	if exists(from.path(nodeConfig)) {
		if node, err = config.PeekEdge(from.path(nodeConfig), nil); err != nil {
			return err
		}
	}
	d.start, d.Policy = start, &node.Policy
	d.Options.Currency, d.Options.Zone = old.DefaultCurrency, old.DefaultZone
	if err := d.createCentre("", func(s *config.Central) {
		inherit(s, &old)
	}); err != nil {
		return err
	}
	if err := SetClock(d.path(clockFile), start); err != nil {
		return err
	}
	return d.inheritKeys(from, &old)
}

// inherit copies the business settings. A setting that is not named here keeps its default, so no address, path or
// command of production reaches the sandbox.
func inherit(s, old *config.Central) {
	s.Cluster, s.SingleAdmin, s.BootstrapLogin = sandboxCluster, old.SingleAdmin, cmp.Or(old.BootstrapLogin, s.BootstrapLogin)
	s.CatalogLeadTime, s.TransferOnce, s.TransferDay = old.CatalogLeadTime, old.TransferOnce, old.TransferDay
	s.KeepAnswers, s.KeepAuditLog, s.KeepSessions = old.KeepAnswers, old.KeepAuditLog, old.KeepSessions
	s.RequestTimeout = old.RequestTimeout
	s.Console, s.Console.URL = old.Console, ""
}

// SetClock writes a sandbox's clock that is held at an instant. The centre lets it run when it starts, so the time
// between a restore and the first start is not lost.
func SetClock(path string, at time.Time) error {
	if err := clockfile.Create(path, at); err != nil {
		return err
	}
	clock, err := clockfile.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(clock.Hold(at), clock.Close())
}

func (d *Dir) inheritKeys(from *Dir, old *config.Central) error {
	rings, err := ringFiles(from, old)
	if err != nil {
		return err
	}
	err = errors.Join(
		d.copyKey(from, "audit_key_file", old.AuditKeyFile, auditKeyFile),
		d.copyKey(from, "data_key_file", old.DataKeyFile, dataKeyFile),
	)
	keys := enrolment.KeyDir{Path: d.path(regionKeysDir)}
	for region, file := range rings {
		name := filepath.Join(regionKeysDir, filepath.Base(region)+enrolment.CredentialsSuffix)
		if failed := d.copyKey(from, "the key file of region "+region, file, name); failed != nil {
			return errors.Join(err, failed)
		}
		if _, failed := seal.LoadRing(d.path(name)); failed != nil {
			return exitcode.Misuse("the keys of region %s cannot be read, and a sandbox calls no key management "+
				"system: %w: back up an installation whose region keys are not wrapped", region, failed)
		}
		err = errors.Join(err, keys.Create(filepath.Base(region)))
	}
	earlier, failed := os.ReadFile(from.CheckpointCAFile())
	own, unread := os.ReadFile(d.CAFile())
	return errors.Join(err, failed, unread, d.write(earlierCAFile, slices.Concat(own, earlier)))
}

// ringFiles returns the file of each region's credential keys.
func ringFiles(from *Dir, old *config.Central) (map[string]string, error) {
	files := map[string]string{}
	if dir := old.Enrolment.RegionKeyDir; dir != "" {
		entries, err := os.ReadDir(from.Resolve(dir))
		if err != nil {
			return nil, notInBackup("enrolment.region_key_dir", dir, err)
		}
		for _, e := range entries {
			if region, ok := strings.CutSuffix(e.Name(), enrolment.CredentialsSuffix); ok && !strings.Contains(region, ".") {
				files[region] = filepath.Join(dir, e.Name())
			}
		}
	}
	for region, file := range old.Rings {
		files[region] = file
	}
	return files, nil
}

// copyKey copies a key file, unless the backup's configuration names none.
func (d *Dir) copyKey(from *Dir, what, file, to string) error {
	if file == "" {
		return nil
	}
	key, err := os.ReadFile(from.Resolve(file))
	if err != nil {
		return notInBackup(what, file, err)
	}
	return d.write(to, key)
}

func notInBackup(what, path string, err error) error {
	if !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read %s: %w", what, err)
	}
	return exitcode.Misuse("%s is %s, which is neither in the backup nor on this machine: "+
		"keep it in the installation's keys directory, and make another backup", what, path)
}

// FinishSandbox lets meridian up run the directory. admin is the login to which the token in keys/admin.token belongs.
func (d *Dir) FinishSandbox(admin string) error {
	s, err := config.PeekCentral(d.path(centreConfig), nil)
	if err != nil {
		return err
	}
	s.BootstrapLogin = admin
	if err := d.write(centreConfig, s.Describe()); err != nil {
		return err
	}
	d.Prepared, d.Restoring = true, false
	return d.save()
}

// CheckpointCAFile holds the authorities of the nodes that have signed checkpoints. In a sandbox that was made from a
// backup they include production's, which nothing else there trusts.
func (d *Dir) CheckpointCAFile() string {
	if exists(d.path(earlierCAFile)) {
		return d.path(earlierCAFile)
	}
	return d.CAFile()
}
