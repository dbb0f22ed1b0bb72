package bench

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"meridian/central/database/cockroach/peersql"
	"meridian/central/database/embedded"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/local/plant"
)

//go:embed freeradius.conf
var freeRADIUSConfig string

// Where Debian's packages put FreeRADIUS. Only root may read the queries.
const (
	freeRADIUSProgram = "/usr/sbin/freeradius"
	freeRADIUSDriver  = "/usr/lib/freeradius/rlm_sql_postgresql.so"
	freeRADIUSQueries = "/etc/freeradius/3.0/mods-config/sql"
)

// Ports of freeradius.conf.
const (
	peerAuthPort = 1812
	peerAcctPort = 1813
	peerPoolPort = 1814
)

// freeRADIUS is a server with a PostgreSQL of its own.
type freeRADIUS struct {
	addr    netip.Addr
	store   *embedded.Store
	process *plant.Process
}

func checkFreeRADIUS() error {
	for _, path := range []string{freeRADIUSProgram, freeRADIUSDriver, freeRADIUSQueries, radclient} {
		if _, err := os.Stat(path); err != nil {
			return exitcode.Missing("%w: run make bench-peer as root, which installs Debian's freeradius and freeradius-postgresql", err)
		}
	}
	return nil
}

// start serves the first subscribers of a plant. The caller closes it, also after an error.
func (f *freeRADIUS) start(ctx context.Context, dir string, subscribers int) (err error) {
	cfg := embedded.DefaultConfig()
	cfg.Dir, cfg.Prefer = filepath.Join(dir, "store"), embedded.Postgres
	if f.store, err = embedded.Start(ctx, cfg); err != nil {
		return err
	}
	psql := exec.CommandContext(ctx, "psql", "-q", "-v", "ON_ERROR_STOP=1", "-f", freeRADIUSQueries+"/main/postgresql/schema.sql",
		"-f", freeRADIUSQueries+"/ippool/postgresql/schema.sql", "-f", "-", f.store.URL())
	psql.Stdin = strings.NewReader(peersql.SetUp)
	if out, err := psql.CombinedOutput(); err != nil {
		return fmt.Errorf("create the tables of FreeRADIUS: %w: %s", err, out)
	}
	if err := f.writeFiles(dir, subscribers); err != nil {
		return err
	}
	log := filepath.Join(dir, "freeradius.log")
	if f.process, err = plant.Launch(freeRADIUSProgram, "freeradius", log, "-f", "-l", "stdout", "-d", dir); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return apiclient.Await(ctx, func(context.Context) error {
		text, err := os.ReadFile(log)
		if f.process.Exited() {
			cancel()
			return f.process.ExitError()
		}
		if err == nil && !strings.Contains(string(text), "Ready to process requests") {
			err = errors.New("FreeRADIUS is starting")
		}
		return err
	})
}

func (f *freeRADIUS) writeFiles(dir string, subscribers int) error {
	queries, err := os.ReadFile(freeRADIUSQueries + "/ippool/postgresql/queries.conf")
	if err != nil {
		return err
	}
	var users strings.Builder
	for n := plant.Person(1); n <= plant.Person(subscribers); n++ {
		fmt.Fprintf(&users, "%s Cleartext-Password := %q\n\tAcct-Interim-Interval = 300, Class = %q\n\n", n.Login(), n.Password(), n.Subscription())
	}
	for name, text := range map[string]string{
		"radiusd.conf": strings.NewReplacer("@SECRET@", plant.Secret, "@DATABASE@", f.store.URL(), "@ADDRESS@", f.addr.String()).Replace(freeRADIUSConfig),
		"users":        users.String(),
		// The file advises this for PostgreSQL 9.5 and later.
		"pool-queries.conf": strings.Replace(string(queries), "\nskip_locked = \"\"", "\nskip_locked = \"SKIP LOCKED\"", 1),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// cpu is what the server and its database have used so far.
func (f *freeRADIUS) cpu() (time.Duration, error) {
	server, err := processCPU(f.process.PID)
	if err != nil {
		return 0, err
	}
	database, err := familyCPU(f.store.PID())
	return server + database, err
}

func (f *freeRADIUS) close() (err error) {
	if f.process != nil {
		err = f.process.Kill()
	}
	if f.store != nil {
		err = errors.Join(err, f.store.Close())
	}
	return err
}
