package bench

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"meridian/edge/command"
	"meridian/edge/store"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
)

// loadDimensions are the sizes of the region that is measured.
type loadDimensions struct {
	Subscribers int  `json:"subscribers"`      // each with two buckets
	Sessions    int  `json:"sessions"`         // open ones, of the first subscribers
	Tiered      bool `json:"tiered,omitempty"` // see addTiers
}

const (
	feedRows    = 1500 // in one command
	fillFlight  = 4096 // Starts on the way
	benchStart  = 1_700_000_000
	lateOpenMax = 65_536 // commands of an open loop on the way; more means that it fell behind for good
)

// commands makes the load: a region's rows, and interims of its sessions with
// rising counters.
type commands struct {
	dim   loadDimensions
	node  string
	next  atomic.Uint64
	texts []string // of each session that has reported: see textsOf
}

func newCommands(d loadDimensions, node string) *commands {
	return &commands{dim: d, node: node, texts: make([]string, d.Sessions)}
}

func (c *commands) meta() command.Meta {
	return command.Meta{At: time.Now().UnixMicro(), Node: c.node}
}

var benchNAS = [...]string{"nas-0", "nas-1", "nas-2", "nas-3", "nas-4", "nas-5", "nas-6", "nas-7", "nas-8", "nas-9", "nas-10", "nas-11", "nas-12", "nas-13", "nas-14", "nas-15"}

// scatter is a number that looks random, and is another for each n (the finalizer of SplitMix64).
// The log is compressed: what differs in real life has to differ here.
func scatter(n uint64) uint64 {
	n = (n ^ n>>30) * 0xbf58476d1ce4e5b9
	n = (n ^ n>>27) * 0x94d049bb133111eb
	return n ^ n>>31
}

// sealedOf is the size and look of the i-th subscriber's sealed password and NT hash.
func sealedOf(i int) (password, hash []byte) {
	b := make([]byte, 0, 96)
	for k := range 12 {
		b = binary.BigEndian.AppendUint64(b, scatter(uint64(12*i+k)))
	}
	return b[:48], b[48:]
}

func login(i int) string          { return fmt.Sprintf("user%09d", i) }
func subscriptionID(i int) string { return fmt.Sprintf("sub%09d", i) }
func accountID(i int) string      { return fmt.Sprintf("acc%09d", i) }

// commit executes a command. After a change of leader it may have been executed already.
func commit(ctx context.Context, s *store.Store, cmd command.Command) error {
	r, err := s.Do(ctx, cmd)
	if err == nil && r.Code > command.Repeated {
		return fmt.Errorf("%T was answered with %+v", cmd, r)
	}
	return err
}

// fill founds the region and brings its subscribers and sessions in.
func (c *commands) fill(ctx context.Context, s *store.Store) error {
	for _, cmd := range []command.Command{
		&command.Configure{Meta: c.meta(), Region: benchRegion, Policy: command.DefaultPolicy(), Level: command.Level},
		&command.OpenEpoch{Meta: c.meta(), Epoch: 1},
		&command.Tick{Meta: c.meta(), Clocks: []int64{benchStart * 1_000_000}},
	} {
		if err := commit(ctx, s, cmd); err != nil {
			return err
		}
	}
	if err := c.fillFeed(ctx, s); err != nil {
		return err
	}
	if c.dim.Tiered {
		if err := c.giveAllowances(ctx, s); err != nil {
			return err
		}
	}
	var failed atomic.Pointer[error]
	var wg sync.WaitGroup
	slots := make(chan struct{}, fillFlight)
	for i := range c.dim.Sessions {
		slots <- struct{}{}
		wg.Add(1)
		a := c.report(i, 0)
		a.Status = command.Start
		s.Propose(&a, func(r command.Result, err error) {
			if err == nil && r.Code > command.Repeated {
				err = fmt.Errorf("start of session %d: %+v", i, r)
			}
			if err != nil {
				failed.Store(&err)
			}
			<-slots
			wg.Done()
		})
	}
	wg.Wait()
	if err := failed.Load(); err != nil {
		return *err
	}
	return nil
}

// entities of the i-th step of the feed: an offering, then each subscriber's rows.
func (c *commands) entities(i int) (rows []feed.Row, err error) {
	add := func(kind feed.Kind, id string, entity any) {
		body, failed := feed.Encode(entity)
		if failed != nil {
			err = failed
		}
		rows = append(rows, feed.Row{Kind: kind, ID: id, Version: 1, Body: body})
	}
	if i == 0 {
		o := &tariff.Offering{ID: "prepaid", Version: 1, Name: "prepaid", Currency: "EUR", Service: "internet",
			Usage: tariff.PerUnit(tariff.Bytes, money.Micro, 1_000), Reservation: tariff.Reservation{Quota: 100_000_000, TTLSeconds: 3600},
			Profile: tariff.Profile{SessionLimit: 2, InterimSeconds: 300}, Overrun: tariff.Owed}
		if c.dim.Tiered {
			addTiers(o)
		}
		add(feed.KindOffering, "prepaid@1", o)
		return rows, err
	}
	password, hash := sealedOf(i)
	add(feed.KindSubscription, subscriptionID(i), &feed.Subscription{ID: subscriptionID(i), Account: accountID(i), Login: login(i),
		Offering: "prepaid", Password: password, NTHash: hash})
	for p, bucket := range []string{"/bonus", "/cash"} {
		id := accountID(i) + bucket
		add(feed.KindLease, id, &feed.Lease{Bucket: id, Account: accountID(i), Unit: "EUR", Priority: p, Epoch: 1, Granted: int64(1_000_000 * money.Micro)})
	}
	return rows, err
}

func (c *commands) fillFeed(ctx context.Context, s *store.Store) error {
	var number uint64
	rows := make([]feed.Row, 0, feedRows+3)
	for i := 0; i <= c.dim.Subscribers; i++ {
		more, err := c.entities(i)
		if err != nil {
			return err
		}
		for _, r := range more {
			number++
			r.Number = number
			rows = append(rows, r)
		}
		if len(rows) >= feedRows || i == c.dim.Subscribers {
			if err := commit(ctx, s, &command.Feed{Meta: c.meta(), Rows: rows}); err != nil {
				return fmt.Errorf("feed up to row %d: %w", number, err)
			}
			rows = rows[:0]
		}
	}
	return nil
}

// textsOf are a session's id, login, calling station, port and address, of 16, 13, 17, 7 and some
// octets. They are made once, to keep the load light.
func (c *commands) textsOf(session int) string {
	if c.texts[session] == "" {
		n := scatter(uint64(session))
		b := binary.BigEndian.AppendUint64(nil, scatter(n))
		c.texts[session] = fmt.Sprintf("%016x%s%s1/1/%03d10.%d.%d.%d", n, login(session+1), net.HardwareAddr(b[:6]), b[6], b[7], byte(n), byte(n>>8))
	}
	return c.texts[session]
}

// report is an interim of a session at a step of its life, a second each. At step 0 it begins.
func (c *commands) report(session int, step int64) command.Accounting {
	text := c.textsOf(session)
	a := command.Accounting{
		Meta: c.meta(), NAS: benchNAS[session%len(benchNAS)], SessionID: text[:16], Login: text[16:29], Status: command.Interim, Giga: true,
		CallingStation: text[29:46], NASPort: text[46:53], FramedIP: text[53:], Event: benchStart - int64(scatter(uint64(session))%3600),
	}
	a.Details = command.Details{Present: true, HasDelay: true, RaisesVolume: true, RaisesTime: true,
		Attributes: command.Attributes{NASIdentifier: a.NAS, NASIP: "192.0.2.1", NASPortID: a.NASPort}}
	if step > 0 {
		more := scatter(uint64(session)<<32 | uint64(step))
		a.Event, a.Seconds = benchStart+step, benchStart+step-a.Event
		a.In, a.Out = uint64(step)*1000+more%1000, uint64(step)*9000+more>>32%9000
	}
	return a
}

// upcoming is the next interim: each session in turn.
func (c *commands) upcoming() command.Accounting {
	n := c.next.Add(1)
	return c.report(int(n%uint64(c.dim.Sessions)), int64(n/uint64(c.dim.Sessions))+1)
}

// latencies are what the answers of one run took.
type latencies struct {
	mu    sync.Mutex
	all   []time.Duration
	last  time.Time
	gap   time.Duration
	fault error
}

func (l *latencies) add(began time.Time, r command.Result, err error) {
	now := time.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	if err == nil && r.Code != command.OK && r.Code != command.Repeated {
		err = fmt.Errorf("a report was answered with %+v", r)
	}
	if err != nil {
		l.fault = err
		return
	}
	l.all = append(l.all, now.Sub(began))
	l.gap = max(l.gap, now.Sub(l.last))
	l.last = now
}

func (l *latencies) reply(took time.Duration) (reply, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.fault != nil {
		return reply{}, l.fault
	}
	if len(l.all) == 0 {
		return reply{}, errors.New("no report was answered")
	}
	slices.Sort(l.all)
	at := func(q float64) float64 { return ms(l.all[int(q*float64(len(l.all)-1))]) }
	return reply{PerS: float64(len(l.all)) / took.Seconds(), P50MS: at(0.5), P99MS: at(0.99), GapMS: ms(l.gap)}, nil
}

func ms(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// closed keeps so many interims on the way.
func (c *commands) closed(s *store.Store, inFlight int, d time.Duration) (reply, error) {
	began := time.Now()
	l := &latencies{last: began}
	slots := make(chan struct{}, inFlight)
	var wg sync.WaitGroup
	var a command.Accounting // Propose keeps nothing of it
	for time.Since(began) < d {
		slots <- struct{}{}
		wg.Add(1)
		sent := time.Now()
		a = c.upcoming()
		s.Propose(&a, func(r command.Result, err error) {
			l.add(sent, r, err)
			<-slots
			wg.Done()
		})
	}
	wg.Wait()
	return l.reply(time.Since(began))
}

// open sends at a fixed rate, whatever the answers take, until d or until is
// over. Latency counts from when a report was due.
func (c *commands) open(s *store.Store, perS float64, d time.Duration, until <-chan struct{}) (reply, error) {
	began := time.Now()
	l := &latencies{last: began, all: make([]time.Duration, 0, int(perS*min(d, time.Minute).Seconds())+lateOpenMax)}
	var wg sync.WaitGroup
	slots := make(chan struct{}, lateOpenMax)
	var a command.Accounting // Propose keeps nothing of it
	over := false
	for n := 0; !over; {
		for due := int(time.Since(began).Seconds()*perS) + 1; n < due; n++ {
			slots <- struct{}{}
			wg.Add(1)
			at := began.Add(time.Duration(float64(n) / perS * float64(time.Second)))
			a = c.upcoming()
			s.Propose(&a, func(r command.Result, err error) {
				l.add(at, r, err)
				<-slots
				wg.Done()
			})
		}
		select {
		case <-until:
			over = true
		case <-time.After(200 * time.Microsecond):
			over = time.Since(began) >= d
		}
	}
	wg.Wait()
	return l.reply(time.Since(began))
}
