//go:build release

package acceptance

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"
)

var arches = flag.String("arches", "amd64 arm64", "the architectures that TestReleaseInstalls builds")

// releasePatience covers builds for several architectures with an empty cache.
const releasePatience = time.Hour

// workshop is a directory with its own podman storage, and base images that need no registry.
type workshop struct {
	t   *testing.T
	dir string
}

func (w workshop) run(script string) string {
	w.t.Helper()
	return mustRun(w.t, releasePatience, "bash", "-e", "-o", "pipefail", "-c", w.prelude()+script)
}

func (w workshop) prelude() string {
	return fmt.Sprintf("cd '%[1]s'\nexport CONTAINERS_CONF='%[1]s/containers.conf' CONTAINERS_STORAGE_CONF='%[1]s/storage.conf'\n", w.dir)
}

func newWorkshop(t *testing.T) workshop {
	w := workshop{t, t.TempDir()}
	t.Cleanup(func() { unmount(w.dir + "/storage/overlay") })
	w.run(`printf '[engine]\nruntime = "runc"\ncgroup_manager = "cgroupfs"\nevents_logger = "none"\ntmp_dir = "%s/tmp"\n' "$PWD" > containers.conf
		printf '[containers]\ndefault_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]\n' >> containers.conf
		printf '[storage]\ndriver = "overlay"\ngraphroot = "%s/storage"\nrunroot = "/run/meridian-test-%s"\n' "$PWD" $$ > storage.conf
		mirror=$(apt-get download --print-uris base-files | sed -E "s|^'(.*)/pool/.*|\1|")
		debootstrap --variant=minbase --include=systemd,dbus,sudo,make,git,ca-certificates bookworm root "$mirror"
		tar -C root -c . | podman import --quiet - localhost/base
		printf 'FROM localhost/base\nENV PATH=/usr/local/go/bin:/usr/bin:/bin GOMODCACHE=/modules GOCACHE=/cache GOPROXY=%s\n' "$(go env GOPROXY)" |
			podman build --quiet --isolation chroot --tag localhost/go -`)
	return w
}

// unmount undoes the mount that podman makes of its own storage, if it is there.
func unmount(path string) { _ = syscall.Unmount(path, syscall.MNT_DETACH) }

// TestReleaseInstalls builds a release. It installs the package under systemd and the image under podman, by the
// manual's commands, and charges a session in each.
func TestReleaseInstalls(t *testing.T) {
	w := newWorkshop(t)
	checkout, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	w.run("go -C '" + checkout + "' mod download") // the image is built from this machine's module cache
	w.run(fmt.Sprintf(`env -u MAKEFLAGS -u GOFLAGS make -C '%s' release RELEASE_DIR="$PWD/release" ARCHES='%s' \
		IMAGE_ARGS="--isolation chroot --build-arg GO_IMAGE=localhost/go --build-arg BASE_IMAGE=localhost/base \
			-v $(go env GOROOT):/usr/local/go:ro -v $(go env GOMODCACHE):/modules -v $(go env GOCACHE):/cache"
		cd release; sha256sum --check SHA256SUMS; grep go.etcd.io/bbolt components.txt`, checkout, *arches))
	for arch := range strings.FieldsSeq(*arches) {
		built := w.run(fmt.Sprintf(`mkdir %[1]s deb-%[1]s; tar -C %[1]s -xf release/*_linux_%[1]s.tar.gz
			dpkg-deb -x release/*_%[1]s.deb deb-%[1]s; go version -m %[1]s/bin/meridian deb-%[1]s/usr/bin/meridian`, arch))
		if strings.Count(built, "GOARCH="+arch) != 2 {
			t.Errorf("the archive and the package for %s hold:\n%s", arch, built)
		}
	}
	manual := shellBlocks(t, "docs/start/install.md")
	block := func(containing string) string {
		for _, b := range manual {
			if strings.Contains(b, containing) {
				return b
			}
		}
		t.Fatalf("the manual has no command with %q", containing)
		return ""
	}
	t.Run("package", func(t *testing.T) { installPackage(workshop{t, w.dir}, block) })
	t.Run("image", func(t *testing.T) { installImage(workshop{t, w.dir}, block) })
}

// chargeSession has a subscriber's session charged. inside runs a script beside Meridian, and nas is in its network.
func chargeSession(inside func(script string) string, nas *host) {
	inside(`cd /tmp; export MERIDIAN_DIR=/var/lib/meridian
		meridian catalog example starter > starter.yaml; meridian ctl catalog publish starter.yaml
		printf 'name,login,password,offering,balance\nAnna,anna,anna-password,starter,10\n' | meridian ctl import subscribers -
		echo my-radius-secret | meridian ctl nas create --id nas1 --address 127.0.0.1 --vendor generic`)
	wantCharged(inside, nas, "s1", "9.90")
}

// wantCharged runs a session that costs 0.10, and waits for the balance at the centre.
func wantCharged(inside func(script string) string, nas *host, session, balance string) {
	nas.session("anna", "127.0.0.1", session)
	eventually(nas.t, patience, func() error {
		statement := inside("meridian ctl account statement --login anna --dir /var/lib/meridian")
		if !regexp.MustCompile(`"closing": ?"` + balance + `"`).MatchString(statement) {
			return fmt.Errorf("the statement is %s", statement)
		}
		return nil
	})
}

func installPackage(w workshop, block func(string) string) {
	t := w.t
	w.run(`cp release/*_` + runtime.GOARCH + `.deb root/root/meridian.deb
		printf '#!/bin/sh\nexit 101\n' > root/usr/sbin/policy-rc.d; chmod +x root/usr/sbin/policy-rc.d
		chroot root sh -ec 'apt-get update -qq; DEBIAN_FRONTEND=noninteractive apt-get install -y -qq /root/meridian.deb'`)
	nas := newHost(t)
	machine := nas.start("systemd-nspawn -D '" + w.dir + "/root' --boot --register=no --keep-unit --console=passive")
	var pid string
	eventually(t, patience, func() (err error) {
		pid, err = nas.try(fmt.Sprintf(`pid=$(pgrep -P %d -x systemd); nsenter -t $pid -a test -S /run/systemd/private; echo -n $pid`, machine.cmd.Process.Pid))
		return err
	})
	inside := func(script string) string {
		t.Helper()
		return mustRun(t, installPatience, "nsenter", "-t", pid, "-a", "env", "-i", "PATH=/usr/sbin:/usr/bin", "bash", "-e", "-c", script)
	}
	const ready = `until [ "$(journalctl -u meridian | grep -c 'Meridian is ready')" = %d ]; do sleep 0.5; done`
	inside(block("--no-start --currency"))
	inside(strings.Split(block("systemctl enable"), "\n")[0])
	inside(fmt.Sprintf(ready, 1))
	chargeSession(inside, nas)
	inside("systemctl restart meridian; " + fmt.Sprintf(ready, 2))
	inside("sudo -u meridian meridian verify --dir /var/lib/meridian; systemctl stop meridian")
	if result := inside("systemctl show --value -p Result meridian"); result != "success\n" {
		t.Errorf("the service ended with %s", result)
	}
	inside(moveToManualUnits)
	nas.printsSoon("curl -s -o /dev/null -w '%{http_code} ' http://127.0.0.1:{8080,8090}/readyz -o /dev/null", "200 200")
	wantCharged(inside, nas, "s2", "9.80")
	const units = " meridian-edge meridian-central"
	if result := inside("systemctl stop" + units + "; systemctl show -p Result" + units); strings.Count(result, "=success") != 2 {
		t.Errorf("the manually configured services ended with %s", result)
	}
}

// moveToManualUnits continues a stopped installation under the units of a manual configuration.
const moveToManualUnits = `cd /var/lib/meridian
	systemd-run --uid meridian /usr/lib/postgresql/15/bin/postgres -D "$(dirname "$(find "$PWD/store" -name pg_hba.conf)")" \
		-k '' -p "$(sed -E 's|.*:([0-9]+)/.*|\1|' keys/store.url)"
	install -d -o meridian -g meridian /var/lib/meridian-central
	mv audit.checkpoint keys/regions /var/lib/meridian-central
	mv data /var/lib/meridian-edge
	cp -a keys /etc/meridian
	sed -E 's#: (keys/)?(regions|audit.checkpoint|erasures.jsonl)$#: /var/lib/meridian-central/\2#' centre.yaml > /etc/meridian/central.yaml
	sed 's#^dir: .*#dir: /var/lib/meridian-edge#' node.yaml > /etc/meridian/edge.yaml
	systemctl start meridian-central meridian-edge`

func installImage(w workshop, block func(string) string) {
	t := w.t
	nas := newHost(t)
	nas.env = w.prelude()
	w.run(`podman rmi --all --force; cp release/*_image.tar .`)
	t.Cleanup(func() { _, _ = nas.try("podman rm --force --time 60 meridian") })
	nas.run(block("podman run"))
	nas.printsSoon("podman logs meridian", "Meridian is ready")
	inside := func(script string) string {
		t.Helper()
		if err := os.WriteFile(filepath.Join(w.dir, "script"), []byte(script), 0o600); err != nil {
			t.Fatal(err)
		}
		return nas.run(`podman exec meridian bash -e -c "$(cat script)"`)
	}
	chargeSession(inside, nas)
	nas.run("podman stop meridian")
	if status := nas.run("podman inspect --format '{{.State.ExitCode}}' meridian"); status != "0\n" {
		t.Errorf("the container ended with status %s", status)
	}
	nas.run("podman start meridian")
	nas.printsSoon("podman logs meridian | grep -c 'Meridian is ready'", "2")
	inside("meridian verify --dir /var/lib/meridian")
}
