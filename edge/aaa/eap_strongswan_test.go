package aaa

import (
	"crypto/x509"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/setting/realm"
)

// IPsec runs in user space, so that the kernel need not have it.
const charonConf = `charon {
  load = random nonce openssl pem pkcs1 pkcs8 x509 pubkey revocation constraints hmac kdf md5 sha1 sha2 aes ` +
	`kernel-libipsec kernel-netlink socket-default vici eap-identity %[2]s
  install_routes = no
  install_virtual_ip = no
  filelog { stderr { default = 1 } }
  plugins {
    vici { socket = unix://%[1]s/vici }
    eap-radius {
      accounting = yes
      accounting_send_class = yes
      servers { meridian {
        address = 127.0.0.1
        auth_port = %[3]d
        acct_port = %[4]d
        secret = %[5]s
      } }
    }
  }
}
swanctl { load = openssl pem pkcs1 pkcs8 x509 }
`

const gatewayConf = `connections { vpn {
  version = 2
  proposals = aes128-sha256-x25519
  pools = clients
  local {
    certs = nas.test.pem
    id = nas.test
  }
  remote {
    auth = eap-radius
    eap_id = %any
  }
  children { net {
    local_ts = 10.90.0.0/24
    esp_proposals = aes128-sha256
  } }
} }
pools { clients { addrs = 10.91.0.0/24 } }
`

// charon is a strongSwan daemon with a directory of its own.
type charon struct {
	*eapSite
	home string
	pid  int
}

// startCharon runs a daemon in new namespaces, of the kinds that unshare's flags name.
func (s *eapSite) startCharon(name, namespaces, plugins string, files map[string]string) *charon {
	c := &charon{eapSite: s, home: filepath.Join(s.dir, name)}
	files["REGION-CA.pem"] = "x509ca"
	for file, folder := range files {
		s.must(os.MkdirAll(filepath.Join(c.home, folder), 0o700))
		s.must(os.Link(filepath.Join(s.dir, file), filepath.Join(c.home, folder, file)))
	}
	s.write(name+"/strongswan.conf", fmt.Appendf(nil, charonConf, c.home, plugins, s.server.AuthAddr().Port(), s.server.AcctAddr().Port(), secret))
	cmd := c.command("unshare", namespaces, "sh", "-ec", "mount -t tmpfs run /run; PATH=$PATH:/usr/lib/ipsec exec charon 2>log")
	s.must(cmd.Start())
	c.pid = cmd.Process.Pid
	s.t.Cleanup(func() {
		s.must(cmd.Process.Kill())
		if _ = cmd.Wait(); s.t.Failed() {
			log, _ := os.ReadFile(filepath.Join(c.home, "log"))
			s.t.Logf("%s:\n%s", name, log[max(0, len(log)-4000):])
		}
	})
	eventually(s.t, name+" listens", func() bool { _, err := os.Stat(filepath.Join(c.home, "vici")); return err == nil })
	return c
}

func (c *charon) command(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(name, args...)
	cmd.Dir, cmd.Env = c.home, append(os.Environ(), "PATH="+os.Getenv("PATH")+":/usr/sbin:/sbin",
		"STRONGSWAN_CONF="+c.home+"/strongswan.conf", "SWANCTL_DIR="+c.home)
	return cmd
}

func (c *charon) try(script string) error {
	if out, err := c.command("sh", "-ec", strings.ReplaceAll(script, "URI", "--uri unix://"+c.home+"/vici")).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", script, err, out[max(0, len(out)-1500):])
	}
	return nil
}

func (c *charon) load(conf string) {
	c.write(filepath.Base(c.home)+"/swanctl.conf", []byte(conf))
	c.must(c.try("swanctl --load-all --clear URI"))
}

// IKEv2 derives its AUTH payloads from the MSK, so a tunnel comes up only if the gateway got the right keys.
//
//meridian:deep
//meridian:norace
func TestStrongSwanLogsIn(t *testing.T) {
	runtime.LockOSThread() // the thread ends with the test; sockets and children made on it are in its namespace
	if err := syscall.Unshare(syscall.CLONE_NEWNET); err != nil {
		t.Fatal(err)
	}
	if err := (&charon{home: t.TempDir()}).try("ip link set lo up"); err != nil {
		t.Fatal(err)
	}
	s := newEAPSite(t)
	s.feed(s.subscriberWith("carol", "carolpw", "flat"))
	s.issueServer("nas.test", nil)
	carol := s.issue("carol", s.ca, func(c *x509.Certificate) { c.DNSNames = []string{"carol"} })
	gateway := s.startCharon("gateway", "-m", "eap-radius", map[string]string{"nas.test.pem": "x509", "nas.test.key": "private"})
	device := s.startCharon("device", "-mn", "eap-mschapv2 eap-tls", map[string]string{"carol.pem": "x509", "carol.key": "private"})
	s.must(gateway.try(fmt.Sprintf(`ip link add wan type veth peer name wan netns %[1]d; ip addr add 10.77.0.1/24 dev wan; ip addr add 10.90.0.1/24 dev lo
		ip link set wan up; nsenter -t %[1]d -n sh -ec 'ip addr add 10.77.0.2/24 dev wan; ip link set wan up'`, device.pid)))
	gateway.load(gatewayConf)

	connect := func(conf, outcome string) {
		t.Helper()
		device.load(conf)
		s.taken()
		err := device.try("swanctl --initiate --ike home --timeout 30 URI")
		if got := s.lastLogin(); (err == nil) != (outcome == accepted) || got != "carol "+outcome {
			t.Fatalf("the log has %q, want %s: %v", got, outcome, err)
		}
		if err != nil {
			return
		}
		s.must(device.try("swanctl --terminate --ike home --timeout 30 URI"))
		eventually(t, "the gateway's Stop for carol", func() bool {
			for _, c := range s.taken() {
				if a, ok := c.(*command.Accounting); ok && a.Status == command.Stop && a.Details.Subscription == "sub-carol" {
					return true
				}
			}
			return false
		})
	}
	password := s.sample("strongswan-eap-mschapv2.swanctl.conf")
	connect(password, accepted)
	connect(strings.Replace(password, "carolpw", "wrong", 1), "password")

	s.trust(s.ca, false)
	s.write("eap.crl", s.crl(s.ca, time.Hour))
	certificate := strings.Replace(password, "auth = eap-mschapv2", "auth = eap-tls\ncerts = carol.pem\naaa_id = radius.noc.test", 1)
	connect(certificate, accepted)
	s.write("eap.crl", s.crl(s.ca, time.Hour, carol))
	connect(certificate, "eap_revoked")

	s.putSetting(realm.KindCertificate, realm.Single, "")
	s.putSetting(realm.KindOptions, realm.Single, `{"mschapv2":"vpn"}`)
	connect(password, accepted)
}
