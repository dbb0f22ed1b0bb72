package acceptance

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// smallDisk mounts a file system at dir. leave resizes it so that so many MiB are free, which takes no
// memory, where a filler file would.
func smallDisk(t *testing.T, dir string) (leave func(mib uint64)) {
	t.Helper()
	if err := errors.Join(os.Mkdir(dir, 0o755), unix.Mount("tmpfs", dir, "tmpfs", 0, "size=4g")); err != nil {
		t.Fatalf("mount a small file system: %v: run the tests as root, in a container with CAP_SYS_ADMIN", err)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(dir, unix.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
	return func(mib uint64) {
		t.Helper()
		eventually(t, patience, func() error { // it fails if the files have grown meanwhile
			var fs unix.Statfs_t
			if err := unix.Statfs(dir, &fs); err != nil {
				return err
			}
			used := (fs.Blocks - fs.Bfree) * uint64(fs.Bsize)
			return unix.Mount("tmpfs", dir, "tmpfs", unix.MS_REMOUNT, fmt.Sprint("size=", used+mib<<20))
		})
	}
}

// responds waits until a page on the host's loopback has a status and a text.
func (h *host) responds(port, path string, status int, text string) {
	h.t.Helper()
	eventually(h.t, patience, func() error {
		var conn net.Conn
		var err error
		h.inside(func() error {
			conn, err = new(net.Dialer).DialContext(h.t.Context(), "tcp", "127.0.0.1:"+port)
			return nil
		})
		if err != nil {
			return err
		}
		defer conn.Close()
		if _, err := fmt.Fprintf(conn, "GET %s HTTP/1.0\r\n\r\n", path); err != nil {
			return err
		}
		got, err := io.ReadAll(conn)
		if err == nil && (!strings.HasPrefix(string(got), fmt.Sprint("HTTP/1.0 ", status)) || !strings.Contains(string(got), text)) {
			err = fmt.Errorf("%s: want %d with %q, got %.3000s", path, status, text, got)
		}
		return err
	})
}

// TestFullDiskOfOneMachine takes an installation with default limits down to no free space, restarts
// it there, and gives the space back. Then its only node is revoked and certified again.
func TestFullDiskOfOneMachine(t *testing.T) {
	t.Parallel()
	const node, centre, start = "8090", "8080", "meridian up --dir disk/billing"
	h := newHost(t)
	leave := smallDisk(t, filepath.Join(h.dir, "disk"))
	up := h.serve(start)
	h.env = "export MERIDIAN_DIR=disk/billing"
	h.run("meridian catalog example flat-home | sed 's/session_limit: 3/session_limit: 1/' > flat.yaml")
	h.run(`meridian catalog example starter > starter.yaml; meridian ctl catalog publish starter.yaml; meridian ctl catalog publish flat.yaml
		printf 'name,login,password,offering,balance,paid_until\nAnna,anna,anna-password,starter,10,\n` +
		`Fay,fay,fay-password,flat-home,30,2020-01-31\n' | meridian ctl import subscribers -
		echo my-radius-secret | meridian ctl nas create --id nas1 --address 127.0.0.1 --vendor generic`)
	send := func(attributes, to string) error {
		_, err := h.try(fmt.Sprintf("echo '%s' | radclient -r 1 -t 1 127.0.0.1:%s my-radius-secret", attributes, to))
		return err
	}
	port := 0
	flatRateLogsIn := func() { // on a new port, while her only slot is taken
		t.Helper()
		port++
		eventually(t, patience, func() error {
			return send(fmt.Sprint("User-Name=fay, User-Password=fay-password, NAS-Port=", port), "1812 auth")
		})
	}
	const stop = "User-Name=anna, Acct-Session-Id=s2, NAS-Port=1, Acct-Status-Type=Stop, Acct-Session-Time=60, Acct-Output-Octets=10000000"
	takesOnlyFlatRate := func() {
		t.Helper()
		h.responds(node, "/readyz", http.StatusServiceUnavailable, "free space")
		flatRateLogsIn()
		if send(stop, "1813 acct") == nil || send("User-Name=anna, User-Password=anna-password", "1812 auth") == nil {
			t.Error("accounting was acknowledged, or a metered login accepted, without disk space")
		}
	}
	flatRateLogsIn()
	h.session("anna", "127.0.0.1", "s1")

	leave(1500)
	h.responds(node, "/status", http.StatusOK, "below 512 MiB, accounting and metered logins stop")
	h.responds(node, "/readyz", http.StatusOK, "")
	leave(450)
	takesOnlyFlatRate()
	leave(0)
	h.responds(node, "/readyz", http.StatusServiceUnavailable, " 0 MiB of")
	takesOnlyFlatRate()
	h.responds(centre, "/readyz", http.StatusServiceUnavailable, "")

	up.signal(syscall.SIGTERM)
	select {
	case <-up.done:
	case <-time.After(patience):
		t.Fatal("meridian up does not stop on a full disk")
	}
	leave(0) // the database has removed its lock files
	up = h.start(start)
	up.prints(t, "the disk is nearly full", patience)
	takesOnlyFlatRate()

	leave(3000)
	up.prints(t, "Meridian is ready", patience)
	h.responds(node, "/readyz", http.StatusOK, "")
	h.responds(centre, "/readyz", http.StatusOK, "")
	h.session("anna", "127.0.0.1", "s2")
	h.statementIs("anna", "0.20", "9.80")

	h.run("meridian ctl region revoke-certificate --region main --node all --reason 'a backup of the node was stolen'")
	h.responds(node, "/status", http.StatusOK, "give each node of the region a new certificate")
	h.session("anna", "127.0.0.1", "s3") // offline
	h.run("meridian certify --dir disk/billing --region main --node main-1 --out disk/billing/keys")
	up.stop(t, patience)
	h.serve(start)
	h.statementIs("anna", "0.30", "9.70")
	h.run("meridian verify --dir disk/billing")
}
