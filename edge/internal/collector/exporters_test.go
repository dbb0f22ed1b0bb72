package collector

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/internal/setting/flowrule"
	"meridian/internal/testkit/flowtest"
	"meridian/internal/testkit/loopback"
)

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !done(); <-time.After(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("waited in vain for " + what)
		}
	}
}

func TestThePortIsOpenOnlyWhileThereIsAnExporter(t *testing.T) {
	r := newRegion(t, morning)
	r.set(flowrule.KindExporter, "bng", nil)
	cfg := r.node().cfg
	cfg.Addr, cfg.Round = netip.MustParseAddrPort(loopback.Free(t)), time.Hour
	c := New(cfg)
	c.Start(t.Context())
	other, err := open(cfg.Addr)
	r.must(err)
	r.set(flowrule.KindExporter, "bng", flowrule.Exporter{Charge: true})
	await(t, "the problem of a port in use", func() bool { return c.Status().Problem != nil })
	r.must(other.Close())
	await(t, "the port", func() bool { return c.Status().Problem == nil })
	for _, from := range []string{"127.0.0.2", "127.0.0.1"} {
		conn, err := net.DialUDP("udp4", &net.UDPAddr{IP: net.ParseIP(from)}, net.UDPAddrFromAddrPort(cfg.Addr))
		r.must(err)
		_, err = conn.Write(r.ipfix(0, known...))
		r.must(err)
		r.must(conn.Close())
	}
	await(t, "the datagrams", func() bool {
		return c.Status().Exporters["bng"].State.Records == 5 && c.Status().Stranger == "127.0.0.2"
	})
	r.paid("ann", 0)
	c.Close(time.Minute)
	r.paid("ann", 85)
}

// exported runs a real exporter on a capture of the known flows, and returns its datagrams. In the command, TO is where
// they go.
func exported(t *testing.T, start time.Time, datagrams int, line, configuration string) (all [][]byte) {
	conn, err := open(netip.AddrPortFrom(router, 0))
	equal(t, "listen", err, nil)
	defer func() { _ = conn.Close() }()
	dir, to := t.TempDir(), strings.NewReplacer("TO", conn.LocalAddr().String())
	equal(t, "write", os.WriteFile(filepath.Join(dir, "known.pcap"), flowtest.Capture(flowtest.Known(start)), 0o600), nil)
	equal(t, "write", os.WriteFile(filepath.Join(dir, "conf"), []byte(to.Replace(configuration)), 0o600), nil)
	words := strings.Fields(to.Replace(line))
	cmd := exec.CommandContext(t.Context(), words[0], words[1:]...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if _, ended := err.(*exec.ExitError); err != nil && !ended { //nolint:errorlint // it is not wrapped
		t.Fatalf("%v: run ops/setup.sh", err)
	}
	equal(t, "deadline", conn.SetReadDeadline(time.Now().Add(time.Minute)), nil)
	for range datagrams {
		b := make([]byte, maxDatagram)
		n, err := conn.Read(b)
		if all = append(all, b[:n]); err != nil {
			t.Fatalf("%v; the exporter said: %s", err, out)
		}
	}
	return all
}

//meridian:deep
//meridian:norace
func TestRealExportersGiveTheKnownCharges(t *testing.T) {
	const softflowd = "softflowd -d -r known.pcap -n TO -6 -c none -p pid "
	pmacct := func(version int) string {
		return fmt.Sprintf("daemonize: false\npcap_savefile: known.pcap\nplugins: nfprobe\nnfprobe_receiver: TO\nnfprobe_version: %d\n"+
			"aggregate: src_host,dst_host,src_port,dst_port,proto\n", version)
	}
	cases := []struct {
		line, configuration string
		datagrams           int
		cents               int64
	}{
		{softflowd + "-v 5", "", 1, 73}, {softflowd + "-v 9", "", 1, 85}, {softflowd + "-v 9 -A milli", "", 1, 85},
		{softflowd + "-v 10", "", 1, 85}, {softflowd + "-v 10 -A milli", "", 1, 85}, {softflowd + "-v 10 -A sec", "", 1, 85},
		{softflowd + "-v 10 -A micro", "", 1, 85}, {softflowd + "-v 10 -A milli -b", "", 1, 85},
		{softflowd + "-v 5 -s 10", "", 1, 0}, {softflowd + "-v 9 -s 10", "", 1, 0}, {softflowd + "-v 10 -s 10", "", 1, 0},
		{"pmacctd -f conf", pmacct(5), 1, 73}, {"pmacctd -f conf", pmacct(9), 2, 85}, {"pmacctd -f conf", pmacct(10), 2, 85},
	}
	for i, c := range cases {
		t.Run(fmt.Sprint(i, " ", strings.Replace(c.line, softflowd, "softflowd ", 1)), func(t *testing.T) {
			t.Parallel()
			start := time.Now().Add(-3 * time.Minute).Truncate(time.Second)
			datagrams := exported(t, start, c.datagrams, c.line, c.configuration)
			r := newRegion(t, time.Now())
			n := r.node().charge(datagrams...).charge(datagrams...)
			r.paid("ann", c.cents)
			equal(t, "lost", n.state().Lost+n.state().Damaged, 0)
			if equal(t, "alarm", n.Status().Exporters["bng"].Undeclared > 0, c.cents == 0); c.cents > 0 {
				if from := r.proposed[0].(*command.Flows).Usage[0].From; abs(from-start.Unix()) > 2 {
					t.Errorf("the first flow began at %d, want %d", from, start.Unix())
				}
			}
			if c.configuration == pmacct(10) { // its second datagram is lost, and a later one arrives
				r = newRegion(t, time.Now())
				r.node().charge(datagrams[0], r.ipfix(5))
				r.paid("ann", 73)
				equal(t, "lost", r.counts().LostRecords, 1)
			}
		})
	}
}
