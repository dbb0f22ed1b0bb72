package acceptance

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

const (
	// buildPatience covers a build with an empty cache on a busy machine.
	buildPatience = 15 * time.Minute
	// installPatience covers one command on the installed system.
	installPatience = 3 * time.Minute
)

// isolate overlays the system's directories, so that packages and users are installed
// into memory. The empty /run hides the machine's own systemd.
const isolate = `
ip link set lo up
mount -t tmpfs tmpfs /run
for d in etc usr var; do
	mkdir -p /run/overlay/$d/upper /run/overlay/$d/work
	mount -t overlay overlay -o lowerdir=/$d,upperdir=/run/overlay/$d/upper,workdir=/run/overlay/$d/work /$d
done
rm -rf /var/lib/meridian /var/lib/meridian-central /var/lib/meridian-edge /etc/meridian /usr/local/bin/meridian
echo isolated
exec sleep infinity`

// sandbox is a throwaway copy of this machine, in private mount and network namespaces.
type sandbox struct {
	t   *testing.T
	pid string
}

func newSandbox(t *testing.T) *sandbox {
	t.Helper()
	holder := startBuild(t, "unshare", "--mount", "--propagation", "private", "--net", "sh", "-ec", "PATH=$PATH:/usr/sbin:/sbin"+isolate)
	holder.prints(t, "isolated", installPatience)
	return &sandbox{t, strconv.Itoa(holder.cmd.Process.Pid)}
}

// enter returns nsenter's arguments for a script that runs in / with a clean environment.
func (s *sandbox) enter(script string) []string {
	return []string{"-t", s.pid, "-m", "-n", "env", "-i", "PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "bash", "-e", "-o", "pipefail", "-c", script}
}

func (s *sandbox) run(script string) string {
	s.t.Helper()
	return mustRun(s.t, installPatience, "nsenter", s.enter(script)...)
}

func (s *sandbox) shows(script, want string) {
	s.t.Helper()
	if out := s.run(script); !strings.Contains(out, want) {
		s.t.Fatalf("%s: want %q in:\n%s", script, want, out)
	}
}

// up starts a command that runs meridian up, and waits until it is ready.
func (s *sandbox) up(command string) *process {
	s.t.Helper()
	p := startBuild(s.t, "nsenter", s.enter("exec "+command)...)
	s.t.Cleanup(func() { // a plain kill would leave the database running
		p.signal(syscall.SIGTERM)
		p.wait(s.t, installPatience)
	})
	p.prints(s.t, "Meridian is ready", installPatience)
	return p
}

func mustRun(t *testing.T, within time.Duration, name string, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.WaitDelay = time.Second
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
	return string(out)
}

// runMake runs make as a user would, without the flags of the make that runs the tests. GOGC speeds up the compiler.
func runMake(t *testing.T, dir string, args ...string) {
	t.Helper()
	mustRun(t, buildPatience, "env", append([]string{"-u", "MAKEFLAGS", "-u", "GOFLAGS", "GOGC=400", "make", "-C", dir}, args...)...)
}

// loginFirstSubscriber publishes the starter tariff, imports a subscriber and logs them in,
// with the meridian and MERIDIAN_DIR that prelude selects.
func (s *sandbox) loginFirstSubscriber(prelude string) {
	s.t.Helper()
	s.run(prelude + `
		cd /run
		meridian catalog example starter > starter.yaml
		meridian ctl catalog publish starter.yaml
		printf 'name,login,password,offering,balance\nAnna Weber,anna,anna-password,starter,10.00\n' > subscribers.csv
		meridian ctl import subscribers subscribers.csv
		echo a-long-shared-secret | meridian ctl nas create --id nas1 --address 127.0.0.1 --vendor generic`)
	login := s.enter(`echo User-Name=anna,User-Password=anna-password,Message-Authenticator=0x00 |
		radclient -r 1 -t 1 127.0.0.1:1812 auth a-long-shared-secret`)
	eventually(s.t, installPatience, func() error { return exec.CommandContext(s.t.Context(), "nsenter", login...).Run() })
}

// TestDebianPackage takes the package through install, use, upgrade, removal and purge.
func TestDebianPackage(t *testing.T) {
	t.Parallel()
	out := t.TempDir()
	runMake(t, "../../..", "deb", "DEB_DIR="+out)
	debs, err := filepath.Glob(filepath.Join(out, "meridian_*.deb"))
	if err != nil || len(debs) != 1 {
		t.Fatalf("make deb wrote %v: %v", debs, err)
	}
	s := newSandbox(t)
	// No systemd runs here: a stand-in for systemctl records what the package asks of it.
	s.run(`mkdir -p /run/systemd/system; touch /run/systemctl.log
		printf '#!/bin/sh\necho "$*" >> /run/systemctl.log\n' > /usr/local/bin/systemctl; chmod +x /usr/local/bin/systemctl`)
	// Container images are set to leave documentation out.
	install := "dpkg --path-include='/usr/share/*' --install '" + debs[0] + "'"
	s.shows(install, "installed but not started")
	s.shows("stat -c '%U %a' /var/lib/meridian", "meridian 700")
	s.run(`cd /usr/share
		ls doc/meridian/{copyright,docs/start/install.md,ops/runbooks/no_leader.md,ops/alerts/edge.yml}
		ls zsh/vendor-completions/_meridian fish/vendor_completions.d/meridian.fish
		source bash-completion/completions/meridian; complete -p meridian`)

	unit := s.run("cat /usr/lib/systemd/system/meridian.service")
	setting := func(name string) string {
		m := regexp.MustCompile(`(?m)^` + name + `=(.*)$`).FindStringSubmatch(unit)
		if m == nil {
			t.Fatalf("meridian.service has no %s", name)
		}
		return m[1]
	}
	user := setting("User")
	asService := "setpriv --no-new-privs --init-groups --reuid " + user + " --regid " + user + " "
	s.run(asService + "meridian up --dir /var/lib/meridian --no-start --currency EUR --zone Europe/Berlin; test -e " + setting("AssertPathExists"))
	// As under ProtectSystem=strict, only the state directory is writable.
	state := "/var/lib/" + setting("StateDirectory")
	service := "unshare --mount sh -ec 'mount --bind " + state + " " + state + "; for d in / /etc /usr /var; do mount -o remount,bind,ro $d; done; exec " +
		asService + setting("ExecStart") + "'"
	p := s.up(service)
	s.shows("stat -c %U /proc/"+strconv.Itoa(p.cmd.Process.Pid), "meridian")
	s.loginFirstSubscriber("export MERIDIAN_DIR=/var/lib/meridian")
	customers := asService + "meridian ctl customer list --dir /var/lib/meridian"

	s.shows(install, "was not restarted")
	s.shows(customers, "Anna Weber")
	if calls := s.run("sort -u /run/systemctl.log"); calls != "daemon-reload\n" {
		t.Errorf("installing and upgrading must not enable, start or stop a service; systemctl was called with:\n%s", calls)
	}
	p.stop(t, installPatience)

	s.shows("dpkg --purge meridian", "Kept /var/lib/meridian")
	s.shows("cat /run/systemctl.log", "stop meridian.service")
	s.run("test ! -e /usr/bin/meridian; id meridian")
	s.run(install)
	p = s.up(service)
	s.shows(customers, "Anna Weber")
	p.stop(t, installPatience)
}

// TestInstallFromClone installs the last commit from a git URL, and uses the result after
// the clone is gone.
func TestInstallFromClone(t *testing.T) {
	t.Parallel()
	checkout, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	tmp := t.TempDir()
	clone, prefix, staged := filepath.Join(tmp, "clone"), filepath.Join(tmp, "my prefix"), filepath.Join(tmp, "staged")
	config := filepath.Join(tmp, "gitconfig") // the checkout may belong to another user
	if err := os.WriteFile(config, []byte("[safe]\n\tdirectory = *\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	mustRun(t, buildPatience, "env", "GIT_CONFIG_GLOBAL="+config, "git", "clone", "--quiet", "--depth", "1", "file://"+checkout, clone)
	runMake(t, clone, "install", "PREFIX="+prefix)

	files := func() []string {
		return strings.Fields(mustRun(t, installPatience, "find", staged, "-type", "f", "-printf", "%P\n"))
	}
	runMake(t, clone, "install", "DESTDIR="+staged, "PREFIX=/usr")
	for _, want := range []string{"usr/bin/meridian", "usr/share/bash-completion/completions/meridian", "usr/share/doc/meridian/docs/start/install.md"} {
		if !slices.Contains(files(), want) {
			t.Errorf("make install DESTDIR=… did not write %s", want)
		}
	}
	runMake(t, clone, "uninstall", "DESTDIR="+staged, "PREFIX=/usr")
	if left := files(); len(left) > 0 {
		t.Errorf("make uninstall left %v", left)
	}
	if err := os.RemoveAll(clone); err != nil {
		t.Fatal(err)
	}

	s := newSandbox(t)
	p := s.up("env MERIDIAN_DIR=/run/billing '" + prefix + "/bin/meridian' up --dir /run/billing")
	s.loginFirstSubscriber("export MERIDIAN_DIR=/run/billing PATH='" + prefix + "/bin':$PATH")
	p.stop(t, installPatience)
}
