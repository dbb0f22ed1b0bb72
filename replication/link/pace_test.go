package link

import (
	"bytes"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"meridian/replication/memnet"
)

// startSlowLine leads from line:1 to the centre, at a rate in bytes a second.
func startSlowLine(v *virtual, rate int, delay time.Duration) {
	v.t.Helper()
	stop, err := v.net.SlowLine("line:1", "centre:1", rate, delay)
	if err != nil {
		v.t.Fatal(err)
	}
	v.t.Cleanup(stop)
}

// A line of 256 kbit/s and 800 ms round trip carries a backlog of which one full batch
// takes longer than the silence after which a stream is given up: on one stream, all of
// it, once.
func TestSlowLineCarriesTheBacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const rate = 256_000 / 8
		sink, l := newBooks(), newLedger(0)
		v := startVirtual(t, sink)
		startSlowLine(v, rate, 400*time.Millisecond)
		l.pad = 100
		l.add(6000)
		c, _ := v.leader("n1", l, func(c *ClientConfig) { c.Addresses, c.LineRate = []string{"line:1"}, rate })
		within(t, time.Minute, "all of the backlog acknowledged", func() bool { return l.ackedSeq() == 6000 })
		sink.check(t, 6000)
		if st := c.Stats(); st.Connects != 1 || st.Losses != 0 {
			t.Errorf("it took %d streams, %d were lost", st.Connects, st.Losses)
		}
	})
}

// A region that says nothing of its line of 256 kbit/s and 800 ms round trip: by the
// times that nodes and centres run with, a batch up and a row down that each take more than
// the silence of 3 s (150 000 octets: 4.7 s) arrive on one stream, once.
func TestMessagesLongerThanTheSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sink, l := newBooks(), newLedger(0)
		v := startVirtual(t, sink)
		startSlowLine(v, 256_000/8, 400*time.Millisecond)
		l.pad = 142
		l.add(1000)
		noise := make([]byte, 150_000)
		rand.NewChaCha8([32]byte{}).Read(noise)
		sink.publish(1, noise)
		c, _ := v.leader("n1", l, func(c *ClientConfig) { c.Addresses = []string{"line:1"} })
		within(t, time.Minute, "the batch acknowledged and the row applied", func() bool { return l.ackedSeq() == 1000 && l.feedLen() == 1 })
		sink.check(t, 1000)
		if st := c.Stats(); st.Connects != 1 || st.Losses != 0 || st.Batches != 1 {
			t.Errorf("it took %d streams and %d batches, %d streams were lost", st.Connects, st.Batches, st.Losses)
		}
	})
}

// A region is filled over a line of 256 kbit/s and 800 ms round trip. An entry that it
// writes meanwhile is acknowledged while most of the feed is still to come.
func TestAcknowledgementsPassTheFeed(t *testing.T) {
	for _, rate := range []int{0, 256_000 / 8} { // the region says nothing of its line, or does
		synctest.Test(t, func(t *testing.T) {
			const rows = 5000
			sink, l := newBooks(), newLedger(0)
			v := startVirtual(t, sink)
			startSlowLine(v, 256_000/8, 400*time.Millisecond)
			noise := rand.NewChaCha8([32]byte{})
			for range rows {
				body := make([]byte, 500)
				noise.Read(body)
				sink.publish(1, body)
			}
			v.leader("n1", l, func(c *ClientConfig) { c.Addresses, c.LineRate = []string{"line:1"}, rate })
			for n := 1; n <= 5; n++ {
				within(t, time.Minute, "rows come", func() bool { return l.feedLen() >= rows/10*n })
				before := l.feedLen()
				l.add(1)
				within(t, 5*time.Minute, "the entry acknowledged", func() bool { return l.ackedSeq() == uint64(n) })
				if first := l.feedLen() - before; first > 250 {
					t.Errorf("line said to carry %d: %d rows of 500 octets came before acknowledgement %d", rate, first, n)
				}
			}
			within(t, time.Minute, "the rest, by a line that is busy", func() bool { return l.feedLen() == rows })
		})
	}
}

func TestBatchesFitTheLine(t *testing.T) {
	for _, c := range []struct{ rate, most int }{{0, 1 << 20}, {32_000, 24_000}, {1000, 750}, {1 << 30, 1 << 20}} {
		cfg := DefaultClientConfig()
		cfg.LineRate = c.rate
		if got := cfg.batchBytes(); got != c.most {
			t.Errorf("line of %d bytes a second: batches of %d, want %d", c.rate, got, c.most)
		}
	}
}

// To who says what its line carries everything is sent compressed; the server answers by the
// compressor of the call.
func TestASlowLineIsSentLess(t *testing.T) {
	const octets = 400_000
	for _, rate := range []int{0, 256_000 / 8} {
		synctest.Test(t, func(t *testing.T) {
			sink, l := newBooks(), newLedger(0)
			v := startVirtual(t, sink)
			var conn *memnet.Conn
			v.net.OnDial(func(c *memnet.Conn) { conn = c })
			sink.publish(1, bytes.Repeat([]byte("price "), octets/6))
			v.leader("n1", l, func(c *ClientConfig) { c.LineRate = rate })
			within(t, time.Minute, "the row applied", func() bool { return l.feedLen() == 1 })
			if _, received := conn.Passed(); (received < octets/10) != (rate != 0) {
				t.Errorf("line said to carry %d: %d octets came for a row of %d", rate, received, octets)
			}
		})
	}
}

// A region takes no more of a line than it was told to, however fast that is. Time is virtual.
func TestARegionKeepsToItsRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const rate, size = 256_000 / 8, 100
		sink, l := newBooks(), newLedger(0)
		l.pad = size
		l.add(6000)
		startVirtual(t, sink).leader("n1", l, func(c *ClientConfig) { c.LineRate = rate })
		time.Sleep(10 * time.Second)
		if sent := l.ackedSeq() * size; sent > 11*rate || sent < 5*rate {
			t.Errorf("%d octets in 10 s at %d a second", sent, rate)
		}
	})
}
