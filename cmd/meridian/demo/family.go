package demo

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"meridian/cmd/meridian/client/apiclient"
	"meridian/cmd/meridian/local/plant"
	"meridian/cmd/meridian/local/traffic"
	"meridian/edge/fsm"
	"meridian/internal/pure/verify"
	"meridian/radius/attr"
	"meridian/radius/radtest"
	"meridian/radius/vendor"
)

// What the family pays in, and its offering's figures, which the story holds the
// region to.
const (
	familyDeposit = "20.00"
	familyFee     = 5_000_000 // micro-units: half of the price of one line
	familyBundle  = 10_000_000
	familyPool    = 4_000_000
	familyShare   = 2_000_000 // of the pool, at most, of one line
	slowBps       = 1_000_000
	slowOctets    = 2 * slowBps / 8 // both directions, in a second
)

// familyLine is one of the family's lines and what it counts, octets in all, a second
// after the other at full speed.
type familyLine struct {
	subscription string
	octets       []uint64
	throttled    time.Time
	counted      uint64
}

// family is an account with two lines.
type family struct {
	account string
	lines   []*familyLine
}

// familyJoins makes the family while the centre is there, one anew for each run.
func (d *demo) familyJoins(ctx context.Context) error {
	run := strconv.FormatInt(d.began.UnixMilli(), 36)
	f := &family{account: "family-" + run, lines: []*familyLine{
		{subscription: "parent-" + run, octets: []uint64{4_000_000, 8_000_000, 12_500_000}},
		{subscription: "child-" + run, octets: []uint64{4_000_000, 8_000_000, 11_000_000}},
	}}
	d.family = f
	for i, l := range f.lines {
		s := apiclient.Subscriber{
			CustomerID: f.account, Name: "Nadia Whitfield", AccountID: f.account, Currency: plant.Currency, SubscriptionID: l.subscription,
			Home: plant.Region, Login: l.subscription, Password: "pw-" + l.subscription, Offering: plant.OfferingFamily,
		}
		err := plant.Resend(ctx, func(ctx context.Context) error {
			if i > 0 {
				return d.plant.Centre.AddSubscription(ctx, "demo-"+l.subscription, s)
			}
			s.Deposit = familyDeposit
			return d.plant.Centre.Subscribe(ctx, "demo-"+f.account, s)
		})
		if err != nil {
			return err
		}
	}
	return await(ctx, func(ctx context.Context) error {
		views, err := d.edgeAccount(ctx, d.family.account)
		if err != nil {
			return err
		}
		given, spent, bundles := int64(0), int64(0), 0
		for _, v := range views {
			switch {
			case v.Allowance == "":
				spent += v.Spent
			case v.Subscription != "" && v.Available == familyBundle:
				bundles++
			default:
				given += v.Available
			}
		}
		if bundles != 2 || given != familyPool || spent != 2*familyFee {
			return fmt.Errorf("the region allocated %d bundles and a pool of %d bytes to the family and charged %d micro-units: the offering requires 2, %d and %d", bundles, given, spent, familyPool, 2*familyFee)
		}
		d.out.line("  a family with two lines: each has a 10 MB bundle, and they share a 4 MB pool (at most 2 MB each); a promotion halves both fees from 10.00 to 5.00")
		return nil
	})
}

// familyThrottled lets both lines use up their bundles while the region is cut off.
func (d *demo) familyThrottled(ctx context.Context) (err error) {
	slowed := make(chan vendor.Profile, 4)
	nas, err := d.familyNAS(slowed)
	if err != nil {
		return err
	}
	if err := nas.Start(ctx); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, nas.Close()) }()
	for _, l := range d.family.lines {
		if err := d.familyVisit(ctx, nas, l, slowed); err != nil {
			return fmt.Errorf("line %s: %w", l.subscription, err)
		}
	}
	return await(ctx, d.familyPaid)
}

// storyNAS configures the NAS of the subscribers whom the story follows.
func (d *demo) storyNAS() radtest.NASConfig {
	p := d.plant
	n := p.State.Nodes + 1
	c := radtest.DefaultNASConfig()
	c.Identifier, c.Addr, c.DynAuth, c.Secret = p.NASID(n), p.NASCoA(n).Addr(), p.NASCoA(n), []byte(plant.Secret)
	for k := 1; k <= p.State.Nodes; k++ {
		c.Auth, c.Acct = append(c.Auth, p.Auth(k)), append(c.Acct, p.Acct(k))
	}
	c.Rounds = int(stepTimeout / (c.Timeout * time.Duration(c.Tries*p.State.Nodes)))
	c.OnSent = func(r radtest.Record) { d.witness.Note(verify.WitnessRecord{Sent: traffic.Line(r)}) }
	return c
}

func (d *demo) familyNAS(slowed chan<- vendor.Profile) (*radtest.NAS, error) {
	c := d.storyNAS()
	var changed sync.Map // by session: every CoA repeats the speeds, so only the first with other speeds counts
	c.OnCoA = func(s *radtest.Session, l attr.List) {
		if got, err := vendor.Decode(vendor.Generic, l); err == nil && got.UpBps > 0 && got.UpBps != s.Profile.UpBps {
			if _, repeated := changed.LoadOrStore(s.ID, true); repeated {
				return
			}
			select {
			case slowed <- got:
			default: // more than were asked for: the story looks at the first
			}
		}
	}
	return radtest.NewNAS(c, d.cfg.Logger)
}

// familyVisit is one session: at full speed until the bundle is used up, then,
// when the NAS has been told, for a second at the slow speed.
func (d *demo) familyVisit(ctx context.Context, nas *radtest.NAS, l *familyLine, slowed <-chan vendor.Profile) error {
	s, err := nas.Login(ctx, radtest.Login{User: l.subscription, Password: "pw-" + l.subscription, SessionID: l.subscription})
	if err != nil {
		return err
	}
	start := time.Now().Truncate(time.Second)
	send := func(status attr.AcctStatus, second int, octets uint64) error {
		return d.account(ctx, nas, s, status, start, second, octets)
	}
	if err := send(attr.AcctStart, 0, 0); err != nil {
		return err
	}
	for i, octets := range l.octets {
		if err := send(attr.AcctInterim, i+1, octets); err != nil {
			return err
		}
	}
	wait, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	select {
	case got := <-slowed:
		if got.UpBps != slowBps || got.DownBps != slowBps {
			return fmt.Errorf("the NAS was sent %d bit/s up and %d down, but the slow profile has %d", got.UpBps, got.DownBps, slowBps)
		}
	case <-wait.Done():
		return fmt.Errorf("the bundle is used up, but the NAS was not sent a new speed: %w", wait.Err())
	}
	l.throttled = time.Now()
	l.counted = l.octets[len(l.octets)-1] + slowOctets
	d.out.line("  %s: %s logged in at %s/%s Mbit/s; its bundle is used up, and the NAS acknowledged a CoA to 1/1 Mbit/s",
		l.throttled.UTC().Format("15:04:05"), l.subscription, megabits(s.Profile.UpBps), megabits(s.Profile.DownBps))
	return send(attr.AcctStop, int(time.Since(start)/time.Second)+1, l.counted)
}

func megabits(bps int64) string { return strconv.FormatInt(bps/1_000_000, 10) }

// familyPaid tells what paid for the family's usage: bundles first, then the pool,
// for each line up to its share.
func (d *demo) familyPaid(ctx context.Context) error {
	views, err := d.edgeAccount(ctx, d.family.account)
	if err != nil {
		return err
	}
	want, total := map[string]int64{}, int64(0)
	for _, l := range d.family.lines {
		want[l.subscription] = min(int64(l.counted)-familyBundle, familyShare)
		total += want[l.subscription]
	}
	var pool fsm.AccountView
	for _, v := range views {
		switch {
		case v.Allowance == "":
		case v.Subscription == "":
			pool = v
		case v.Available != 0:
			return fmt.Errorf("%d bytes of the bundle of %s are left, but the pool may be used only after the bundle", v.Available, v.Subscription)
		}
	}
	if pool.Available != familyPool-total || len(pool.Children) != len(want) {
		return fmt.Errorf("%d bytes of the pool are left after %v, expected %d", pool.Available, pool.Children, familyPool-total)
	}
	for _, c := range pool.Children {
		if c.Used != want[c.Subscription] {
			return fmt.Errorf("the pool covered %d bytes for %s, expected %d", c.Used, c.Subscription, want[c.Subscription])
		}
	}
	for _, c := range pool.Children {
		d.out.line("  the family's pool covered %d bytes for %s", c.Used, c.Subscription)
	}
	d.out.line("  and has %d bytes left", pool.Available)
	return nil
}

// familyStatement prints the family's statement, with what the thresholds raised.
func (d *demo) familyStatement(ctx context.Context) error {
	s, err := d.statement(ctx, d.family.account)
	if err != nil {
		return err
	}
	notices := 0
	for _, l := range s.Lines {
		if l.Kind == "notice" {
			notices++
		}
	}
	if notices != len(d.family.lines) {
		return fmt.Errorf("the statement of %s has %d notices, but %d lines used four fifths of their bundles", s.Account, notices, len(d.family.lines))
	}
	return d.printStatement(&s)
}
