// Package mariadbtest starts a private MariaDB server on loopback for a test.
package mariadbtest

import (
	"crypto/rand"
	"database/sql"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"meridian/internal/testkit/loopback"
)

// Server runs until the test ends. Its root has a random password.
type Server struct {
	Address  string // host:port
	password string
}

// Start starts a server with no databases. Its time zone is +05:00, so that a reader that relies on UTC fails.
func Start(t testing.TB) *Server {
	t.Helper()
	program, err := exec.LookPath("mariadbd")
	if err != nil {
		program = "/usr/sbin/mariadbd"
	}
	dir, s := t.TempDir(), &Server{Address: loopback.Free(t), password: rand.Text()}
	flags := []string{"--no-defaults", "--datadir=" + filepath.Join(dir, "data"), "--tmpdir=" + dir, "--skip-name-resolve", "--innodb-log-file-size=8M",
		"--innodb-file-per-table=0", "--innodb-flush-log-at-trx-commit=0", "--innodb-use-native-aio=0", "--debug-no-sync"}
	if os.Geteuid() == 0 {
		flags = append(flags, "--user=root")
	}
	if out, err := exec.CommandContext(t.Context(), "mariadb-install-db",
		slices.Concat(flags, []string{"--skip-test-db", "--force"})...).CombinedOutput(); err != nil {
		t.Fatalf("mariadb-install-db: %v: run `make setup` to install MariaDB\n%s", err, out)
	}
	grant, log := filepath.Join(dir, "grant.sql"), filepath.Join(dir, "error.log")
	if err := os.WriteFile(grant, []byte("GRANT ALL ON *.* TO root@'127.%' IDENTIFIED BY '"+s.password+"' WITH GRANT OPTION;\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	host, port, _ := net.SplitHostPort(s.Address) // Free returns both
	server := exec.CommandContext(t.Context(), program, append(flags, "--bind-address="+host, "--port="+port, "--socket=socket", "--pid-file=pid",
		"--init-file="+grant, "--log-error="+log, "--default-time-zone=+05:00", "--max-allowed-packet=256M")...)
	server.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	ended := make(chan error, 1)
	go func() {
		runtime.LockOSThread() // the death signal follows the thread
		ended <- server.Run()
		close(ended)
	}()
	t.Cleanup(func() { <-ended })
	for deadline := time.Now().Add(3 * time.Minute); ; time.Sleep(50 * time.Millisecond) {
		if err = s.run(t, "", "DO 1"); err == nil {
			return s
		}
		if len(ended) > 0 || time.Now().After(deadline) {
			text, _ := os.ReadFile(log) // there may be none
			t.Fatalf("MariaDB did not start: %v\n%s", err, text)
		}
	}
}

func (s *Server) run(t testing.TB, database, script string) error {
	config := mysql.NewConfig()
	config.Net, config.Addr, config.User, config.Passwd, config.DBName = "tcp", s.Address, "root", s.password, database
	config.MultiStatements, config.Logger = true, &mysql.NopLogger{}
	connector, err := mysql.NewConnector(config)
	if err != nil {
		return err
	}
	db := sql.OpenDB(connector)
	_, err = db.ExecContext(t.Context(), script)
	return errors.Join(err, db.Close())
}

// Exec runs statements in a database.
func (s *Server) Exec(t testing.TB, database, script string) {
	t.Helper()
	if err := s.run(t, database, script); err != nil {
		t.Fatalf("database %s: %v", database, err)
	}
}

// Load creates or replaces a database, runs the script in it, and returns its URL.
func (s *Server) Load(t testing.TB, database string, script []byte) string {
	t.Helper()
	s.Exec(t, "", "CREATE OR REPLACE DATABASE `"+database+"`")
	s.Exec(t, database, string(script))
	return "mysql://root:" + s.password + "@" + s.Address + "/" + database
}
