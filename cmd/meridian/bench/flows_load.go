package bench

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"syscall"
	"time"

	"meridian/internal/setting/flowrule"
	"meridian/internal/testkit/flowtest"
)

const flowsInDatagram = 28 // fill an Ethernet frame

// flowLoad is datagrams that are sent in turn, each time with a new number and the present time.
type flowLoad struct {
	datagrams [][]byte
	next      int
	sequence  uint32
}

func newFlowLoad(random *rand.Rand, lines int, far []netip.Addr) *flowLoad {
	l := &flowLoad{}
	for range 10 * lines / flowsInDatagram {
		flows := make([]flowtest.Flow, flowsInDatagram)
		for i := range flows {
			f := flowtest.Flow{From: far[random.IntN(len(far))].Next(), To: lineAddress(random.IntN(lines)), Bytes: 100 + random.Uint64N(100_000)}
			if flows[i] = f; i%2 == 1 {
				flows[i].From, flows[i].To = f.To, f.From
			}
		}
		l.datagrams = append(l.datagrams, flowtest.IPFIX(time.Time{}, 0, flowtest.Data(flows...)))
	}
	return l
}

func (l *flowLoad) stamp(b []byte, now time.Time) []byte {
	const first, times = 20, 8 // the offsets of the first record, and of the times in a record
	binary.BigEndian.PutUint32(b[4:], uint32(now.Unix()))
	binary.BigEndian.PutUint32(b[8:], l.sequence)
	for at := first + times; at < len(b); at += (len(b) - first) / flowsInDatagram {
		binary.BigEndian.PutUint64(b[at:], uint64(now.UnixMilli()-15_000))
		binary.BigEndian.PutUint64(b[at+8:], uint64(now.UnixMilli()))
	}
	l.sequence += flowsInDatagram
	return b
}

// send offers flowsPerS records a second for a time.
func (l *flowLoad) send(ctx context.Context, from netip.Addr, to netip.AddrPort, length time.Duration) error {
	conn, err := net.DialUDP("udp4", net.UDPAddrFromAddrPort(netip.AddrPortFrom(from, 0)), net.UDPAddrFromAddrPort(to))
	if err != nil {
		return err
	}
	began := time.Now()
	_, err = conn.Write(flowtest.IPFIX(began, l.sequence, flowtest.Templates(10)))
	for sent, now := 0, began; err == nil && now.Sub(began) < length; now = time.Now() {
		for ; err == nil && float64(sent) < now.Sub(began).Seconds()*flowsPerS; sent += flowsInDatagram {
			l.next = (l.next + 1) % len(l.datagrams)
			_, err = conn.Write(l.stamp(l.datagrams[l.next], now))
		}
		err = errors.Join(err, pauseFor(ctx, time.Millisecond))
	}
	return errors.Join(err, conn.Close())
}

var storedFlows = regexp.MustCompile(`Flows: (\d+)`)

// nfcapd offers nfdump's collector the same load, and returns the records that it stores for a second of CPU.
func (b *flowContest) nfcapd(ctx context.Context) (float64, error) {
	dir, err := os.MkdirTemp("", "meridian-nfcapd-")
	if err != nil {
		return 0, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary directory
	var said bytes.Buffer
	at := netip.AddrPortFrom(b.from.Next(), flowrule.DefaultPort)
	//nolint:gosec // its own arguments
	cmd := exec.CommandContext(ctx, "nfcapd", "-w", dir, "-b", at.Addr().String(), "-p", strconv.Itoa(int(at.Port())),
		"-B", "4000000")
	cmd.Stdout, cmd.Stderr = &said, &said
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	sequence := b.load.sequence // the node is to see no gap
	err = errors.Join(pauseFor(ctx, time.Second), b.load.send(ctx, b.from, at, b.cfg.duration()), pauseFor(ctx, time.Second/2))
	b.load.sequence = sequence
	if err := errors.Join(err, cmd.Process.Signal(syscall.SIGTERM), cmd.Wait()); err != nil {
		return 0, fmt.Errorf("nfcapd: %w: %.500s", err, &said)
	}
	var stored float64
	for _, found := range storedFlows.FindAllStringSubmatch(said.String(), -1) {
		n, _ := strconv.ParseFloat(found[1], 64) // it has only digits
		stored += n
	}
	if stored == 0 {
		return 0, fmt.Errorf("nfcapd has stored no flows: %.500s", &said)
	}
	return stored / (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(), nil
}

func pauseFor(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func scrape(ctx context.Context, url string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return "", err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", err
	}
	body, err := io.ReadAll(resp.Body)
	return string(body), errors.Join(err, resp.Body.Close())
}
