//go:build release

package acceptance

import (
	"fmt"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	amounts "meridian/internal/pure/money"
)

// serveMegabyte serves a million bytes, slowly enough for pppd's check of its limit once a second.
func (h *host) serveMegabyte(address string) {
	server := &http.Server{ReadHeaderTimeout: patience, Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		for range 50 {
			_, _ = w.Write(make([]byte, 20_000))
			time.Sleep(100 * time.Millisecond)
		}
	})}
	h.t.Cleanup(func() { _ = server.Close() })
	h.inside(func() error {
		listener, err := net.Listen("tcp", address)
		if err == nil {
			go func() { _ = server.Serve(listener) }()
		}
		return err
	})
}

// usedBy returns what a subscriber was charged for usage.
func (h *host) usedBy(login string) (amounts.Amount, error) {
	var s struct{ Charges string }
	if err := h.decode("meridian ctl account statement --login "+login, &s); err != nil {
		return 0, err
	}
	return amounts.Parse(s.Charges)
}

// TestReleasePPPoE follows the manual's page with Debian's pppd, in a virtual machine that is wired only to the host.
func TestReleasePPPoE(t *testing.T) {
	page, h := shellBlocks(t, "docs/network/pppoe.md"), newHost(t)
	h.write("server.sh", page[2]+"\n")
	script, _ := filepath.Abs("testdata/pppoe/image.sh")
	image := exec.CommandContext(t.Context(), "bash", script) //nolint:gosec // the test's own script
	image.Dir = h.dir
	if out, err := image.CombinedOutput(); err != nil {
		t.Fatalf("the guest's image: %v\n%s", err, out)
	}
	h.run("ip tuntap add tap0 mode tap; ip addr add 192.0.2.10/24 dev tap0; ip link set tap0 up; " +
		"ip route add 100.64.0.0/24 via 192.0.2.1")
	h.serveMegabyte("192.0.2.10:9000")
	h.serve(page[0])
	h.run(page[1])
	h.env = "export MERIDIAN_DIR=billing"
	h.write("more.csv", "name,login,password,offering,balance\n"+
		"B,chap,secret,pppoe,50.00\nC,mschap,secret,pppoe,50.00\nD,poor,secret,pppoe,0.30\n")
	h.run(`curl -sSf --noproxy '*' -H "Authorization: Bearer $(cat billing/keys/admin.token)" -H 'Idempotency-Key: pool' ` +
		`--json '{"region":"main","name":"pppoe","ipv4":["100.64.0.0/24"]}' 127.0.0.1:8080/v1/address-pools
		meridian ctl import subscribers more.csv`)
	h.printsSoon("meridian ctl test-login bras poor", "Session-Octets-Limit")

	h.run("mkfifo keyboard")
	guest := h.start("qemu-system-x86_64 -accel tcg -m 256 -nodefaults -display none -serial stdio -no-reboot " +
		"-kernel vmlinuz -initrd initrd -append 'console=ttyS0 quiet panic=-1 mitigations=off' " +
		"-netdev tap,id=lan,ifname=tap0,script=no,downscript=no -device virtio-net-pci,netdev=lan,romfile= <> keyboard")
	guest.prints(t, "== downloaded", 10*time.Minute)
	eventually(t, 3*time.Minute, func() error {
		for _, login := range []string{"anna", "chap", "mschap"} {
			out, err := h.try("meridian ctl edge sessions --login " + login)
			if err != nil || !regexp.MustCompile(`"(bytes_)?out\w*": ?\d{7}`).MatchString(out) {
				return fmt.Errorf("%s has no open session with its download: %s, %w", login, out, err)
			}
		}
		return nil
	})
	h.run(page[3] + "\necho > keyboard")
	guest.prints(t, "== done", 5*time.Minute)

	console := guest.output()
	for _, want := range []string{
		"wrong: Remote message: Login or password is wrong", "anna: PAP authentication succeeded",
		"chap: CHAP authentication succeeded", "mschap: CHAP authentication succeeded",
		"anna: local  IP address 100.64.0.1", "chap: local  IP address 100.64.0.2", "mschap: local  IP address 100.64.0.3",
		"anna got 1000000", "chap got 1000000", "mschap got 1000000",
		"server: Traffic limit reached. Limit: 300000", "unpaid: Remote message: The balance is used up",
		"server: No response to 3 echo-requests", "again: local  IP address 100.64.0.2",
	} {
		if !strings.Contains(console, "== "+want) {
			t.Errorf("the guest did not print %q", want)
		}
	}
	if strings.Contains(console, "== poor got 1000000") {
		t.Error("0.30 have bought the whole megabyte")
	}
	var counted amounts.Amount // a byte costs a micro-unit
	for _, found := range regexp.MustCompile(`== server: Sent (\d+) bytes, received (\d+) bytes`).FindAllStringSubmatch(console, -1) {
		sent, _ := strconv.Atoi(found[1])
		received, _ := strconv.Atoi(found[2])
		counted += amounts.Amount(sent + received)
	}
	// Bytes still pass while pppd ends the link, so the final counters are above those of the line about the limit.
	ended := regexp.MustCompile(`(?s)limit reached. Limit: (\d+).*?== server: Sent (\d+) bytes, received (\d+) bytes`)
	limit := ended.FindStringSubmatch(console)
	if limit == nil {
		t.Fatalf("no session ended at its limit:\n%s", console)
	}
	bought, _ := strconv.Atoi(limit[1])
	sent, _ := strconv.Atoi(limit[2])
	received, _ := strconv.Atoi(limit[3])
	used := sent + received
	overrun := amounts.Amount(used - bought) // a statement has it apart from the charges
	eventually(t, patience, func() error {
		var charged amounts.Amount
		for _, login := range []string{"anna", "chap", "mschap", "poor"} {
			used, err := h.usedBy(login)
			if err != nil {
				return err
			}
			charged += used
		}
		if charged+overrun != counted || counted < 3_300_000 {
			return fmt.Errorf("%s were charged and %s overrun, and pppd has counted %d bytes", charged, overrun, counted)
		}
		return nil
	})
	if out := h.run("meridian verify --dir billing"); !strings.Contains(out, fmt.Sprintf("overrun %d micro-units", used-bought)) {
		t.Errorf("verify does not have the overrun of %s:\n%s", overrun, out)
	}
	t.Log(console)
}
