package mail_test

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"meridian/internal/send/mail"
)

// postfixRoot is where ops/setup.sh unpacks Debian's package.
const postfixRoot = "/usr/local/lib/meridian-postfix"

// The server has no queue manager, so it keeps what it takes and connects to nothing. It asks no DNS server either.
const (
	postfixMain = `compatibility_level = 3.6
daemon_directory = @ROOT@/usr/lib/postfix/sbin
shlib_directory = @ROOT@/usr/lib/postfix
command_directory = @ROOT@/usr/sbin
meta_directory = @DIR@
queue_directory = @DIR@/queue
data_directory = @DIR@/data
maillog_file = /dev/stdout
import_environment = MAIL_CONFIG LD_LIBRARY_PATH
mail_owner = daemon
setgid_group = mail
myhostname = mx.example.org
mydestination = example.org
inet_interfaces = 127.0.0.1
inet_protocols = ipv4
mynetworks = 127.0.0.1/32
alias_maps =
local_recipient_maps = inline:{anna=yes, billing=yes}
message_size_limit = 20000
queue_minfree = 0
in_flow_delay = 0
smtpd_peername_lookup = no
smtpd_helo_restrictions = reject_non_fqdn_helo_hostname
smtpd_relay_restrictions = reject_unauth_destination
smtpd_reject_unlisted_sender = yes
`
	postfixMaster = `@ADDRESS@ inet n - n - - smtpd
cleanup unix n - n - 0 cleanup
rewrite unix - - n - - trivial-rewrite
postlog unix-dgram n - n - 1 postlogd
`
)

// startPostfix starts a server for the users anna and billing of example.org. It returns its address and its folder.
func startPostfix(t *testing.T) (address, dir string) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("start Postfix, which needs root and ops/setup.sh: %v", err)
		}
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	address, dir = l.Addr().String(), t.TempDir()
	must(os.Chmod(filepath.Dir(dir), 0o755))
	must(os.Chmod(dir, 0o755))
	must(os.MkdirAll(dir+"/queue/pid", 0o755))
	for _, name := range []string{"data", "queue/incoming", "queue/private", "queue/public"} {
		must(os.Mkdir(filepath.Join(dir, name), 0o700))
		must(os.Chown(filepath.Join(dir, name), 1, 1)) // Debian's user daemon
	}
	fill := strings.NewReplacer("@ROOT@", postfixRoot, "@DIR@", dir, "@ADDRESS@", address)
	for name, text := range map[string]string{"main.cf": postfixMain, "master.cf": postfixMaster, "dynamicmaps.cf": ""} {
		must(os.WriteFile(filepath.Join(dir, name), []byte(fill.Replace(text)), 0o644))
		must(os.Chtimes(filepath.Join(dir, name), time.Time{}, time.Now().Add(-time.Hour))) // Postfix waits while a file is new
	}
	master := postfixCommand(dir, "usr/lib/postfix/sbin/master", "-s")
	master.Stdout, master.Stderr, master.WaitDelay = t.Output(), t.Output(), time.Second
	master.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGTERM}
	must(l.Close())
	must(master.Start())
	t.Cleanup(func() {
		syscall.Kill(-master.Process.Pid, syscall.SIGKILL)
		master.Wait()
	})
	for end := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		conn, err := net.Dial("tcp", address)
		if err == nil {
			conn.Close()
			return address, dir
		} else if time.Now().After(end) {
			must(err)
		}
	}
}

func postfixCommand(dir, program string, args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(postfixRoot, program), args...)
	cmd.Env = []string{"MAIL_CONFIG=" + dir, "LD_LIBRARY_PATH=" + postfixRoot + "/usr/lib/postfix"}
	return cmd
}

//meridian:deep
//meridian:norace
func TestAgainstPostfix(t *testing.T) {
	address, dir := startPostfix(t)
	for _, c := range []struct {
		from, to, hello string
		size            int
		kind, reply     string
	}{
		{"billing", "anna@example.org", "", 100, "<nil>", ""},
		{"billing", "nobody@example.org", "", 100, "rejected", "5.1.1"},
		{"billing", "anna@example.net", "", 100, "channel", "Relay access denied"},
		{"billing", "anna@example.org", "container", 100, "channel", "need fully-qualified hostname"},
		{"typo", "anna@example.org", "", 100, "channel", "5.1.0"},
		{"billing", "anna@example.org", "", 30000, "deferred", "5.3.4"},
	} {
		err := mail.Send(t.Context(), mail.Config{Server: address, Security: mail.None, From: "Счета <" + c.from + "@example.org>", Hello: c.hello},
			mail.Message{To: []string{c.to}, Subject: "Счёт", Text: "first\n.\nlast\n", ID: "m1",
				Attachments: []mail.Attachment{{Name: "INV-1.pdf", ContentType: "application/pdf", Data: make([]byte, c.size)}}})
		if errors.Is(err, mail.ErrBadAddress) != (c.kind == "rejected") {
			t.Errorf("%+v: only an unknown user is a bad address, got %v", c, err)
		}
		if kindOf(err) != c.kind || !strings.Contains(fmt.Sprint(err), c.reply) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
	var queued []byte
	err := filepath.WalkDir(dir+"/queue/incoming", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		if info, gone := d.Info(); gone == nil && info.Mode()&0o100 != 0 { // the mark of a complete message
			text, _ := postfixCommand(dir, "usr/sbin/postcat", "-bh", path).CombinedOutput()
			queued = append(queued, text...)
		}
		return nil
	})
	for _, want := range []string{"<m1@example.org>", "first\n.\nlast\n", `filename="INV-1.pdf"`} {
		if err != nil || strings.Count(string(queued), want) != 1 {
			t.Errorf("the queue should have %q once: %v\n%s", want, err, queued)
		}
	}
}
