package acceptance

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"
)

// ownNetwork moves the calling goroutine, and the processes that it starts, into an empty network namespace. hostapd
// needs an Ethernet interface, and listens on every address. Subtests and http.Client stay outside.
func ownNetwork(t *testing.T) {
	runtime.LockOSThread() // never unlocked, so that the thread is not used again
	if err := syscall.Unshare(syscall.CLONE_NEWNET); err != nil {
		t.Fatalf("create a network namespace: %v: run the tests as root", err)
	}
	const setUp = "PATH=$PATH:/usr/sbin:/sbin; ip link set lo up; ip link add port0 type veth peer name port1; ip link set port0 up; ip link set port1 up"
	if out, err := exec.CommandContext(t.Context(), "sh", "-ec", setUp).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// tryCtl runs a command whose arguments have no spaces.
func (s *realmSite) tryCtl(line, input string) (string, error) {
	cmd := exec.CommandContext(s.t.Context(), binary, strings.Fields("ctl "+line)...)
	cmd.Env, cmd.Stdin = append(os.Environ(), "MERIDIAN_DIR="+s.dir), strings.NewReader(input)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (s *realmSite) ctl(line, input string) {
	s.t.Helper()
	if out, err := s.tryCtl(line, input); err != nil {
		s.t.Fatalf("meridian ctl %s: %v\n%s", line, err, out)
	}
}

// shows waits until a command prints a text.
func (s *realmSite) shows(line, want string) {
	s.t.Helper()
	eventually(s.t, patience, func() error {
		if out, err := s.tryCtl(line, ""); err != nil || !strings.Contains(out, want) {
			return fmt.Errorf("meridian ctl %s: want %s in %s", line, want, out)
		}
		return nil
	})
}

// postHere posts to the centre from the goroutine's own network namespace.
func (s *realmSite) postHere(path, body string) {
	s.t.Helper()
	conn, err := new(net.Dialer).DialContext(s.t.Context(), "tcp", s.ip+":8080")
	if err != nil {
		s.t.Fatal(err)
	}
	defer conn.Close()
	req, _ := http.NewRequestWithContext(s.t.Context(), http.MethodPost, "http://"+s.ip+":8080"+path, strings.NewReader(body))
	req.Header = http.Header{"Authorization": {"Bearer " + readFile(s.t, s.dir, "keys", "admin.token")},
		"Content-Type": {"application/json"}, "Idempotency-Key": {fmt.Sprint(time.Now().UnixNano())}}
	transport := http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) { return conn, nil }}
	response, err := transport.RoundTrip(req)
	if err != nil {
		s.t.Fatal(err)
	}
	if response.Body.Close(); response.StatusCode >= http.StatusMultipleChoices {
		s.t.Fatalf("POST %s: %s", path, response.Status)
	}
}

// TestLoginRulesAndHostapd configures a real installation with ctl, and logs in with radclient and through hostapd.
func TestLoginRulesAndHostapd(t *testing.T) {
	const accept, reject, mac = "Received Access-Accept", "Received Access-Reject", "02:00:00:00:16:0A"
	const password, newSecret = "User-Password = anna-password", "the-next-shared-secret"
	ownNetwork(t)
	s := &realmSite{t: t, ip: "127.0.0.1", dir: filepath.Join(t.TempDir(), "billing")}
	s.start()
	s.meridian("ctl", "catalog", "publish", s.file("plan.yaml", realmsPlan))
	s.ctl("nas create --id nas --address 127.0.0.0/24 --coa :3799 --vendor generic", secret)
	s.subscribe("anna", "line", "wired", mac)
	s.answers(accept, "User-Name = anna", password)
	s.answers(reject, "User-Name = ANNA", password)

	s.ctl("nas security --nas nas --message-authenticator optional", "")
	s.ctl("nas rotate-secret --nas nas", newSecret)
	s.postHere(radiusAccess+"/certificate/generate", `{"server_name":"radius.example.net"}`)
	s.ctl("login-rules set --region main --ignore-case --realm isp.example --bind-mac", "")
	s.answers(accept, "User-Name = ANNA", password)             // case 14
	s.answers(accept, "User-Name = anna@isp.example", password) // case 15
	for _, key := range []string{newSecret, secret} {           // case 17, during a rotation
		eventually(t, patience, func() error {
			if out, ok := radclient(t, s.ip+":1812", "auth", key, "User-Name = anna", password); !ok {
				return fmt.Errorf("without Message-Authenticator, with %s: %s", key, out)
			}
			return nil
		})
	}

	s.answers(accept, "User-Name = anna", password, "Calling-Station-Id = 0200.0000.0001")
	s.answers(reject, "User-Name = anna", password, "Calling-Station-Id = 0200.0000.0002")
	s.shows("binding show --login anna", "02:00:00:00:00:01")
	s.ctl("binding reset --login anna", "")
	s.answers(accept, "User-Name = anna", password, "Calling-Station-Id = 0200.0000.0002")

	s.ctl("identifier add --login line --type circuit --value 0x000400070001 --within switch-1", "")
	s.ctl("identifier add --login line --type imsi --value 001010000000001", "")
	s.ctl("login-rules set --region main --nas nas --ignore-case --identify-by mac,circuit,imsi --no-password --authorize-only", "")
	s.answers(accept, "User-Name = "+mac) // case 16
	s.answers(accept, "User-Name = 0200.0000.160a", "User-Password = pw")
	s.answers(reject, "User-Name = anna")
	s.answers(accept, "User-Name = anna", "Service-Type = Authorize-Only")
	s.answers(accept, "User-Name = dhcp", "ADSL-Agent-Circuit-Id = 0x000400070001", `ADSL-Agent-Remote-Id = "switch-1"`)
	s.answers(accept, "User-Name = void", "3GPP-IMSI = 001010000000001")
	s.report(s.ip+":1813", "void", "mobile", "3GPP-IMSI = 001010000000001")
	s.charged("line", "0.10")

	if out, ok := radclient(t, s.ip+":1813", "acct", secret, "User-Name = line", "Acct-Status-Type = Start", "Acct-Session-Id = neighbour",
		"Packet-Src-IP-Address = 127.0.0.7", "Acct-Delay-Time = 30"); !ok {
		t.Fatal(out)
	}
	port := startHostapd(s, newSecret)
	port.logIn("WIRED", "wired-password")
	port.prints(t, "AP-STA-CONNECTED", patience)
	s.shows("edge sessions wired", "02-00-00-00-00-77")
	start(t, "ctl", "edge", "disconnect", "wired", "--dir", s.dir) // a busy machine may outlast its wait for the reply
	port.prints(t, "AP-STA-DISCONNECTED", patience)
	s.shows("edge sessions line", "neighbour") // hostapd's Accounting-On was of another device
}
