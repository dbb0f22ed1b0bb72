//meridian:norace

package addresses

import (
	"errors"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/addrlist"
	"meridian/internal/pure/tariff"
)

// region is a replica whose lines pay for their traffic.
type region struct {
	testing.TB
	Lists
	state  *fsm.State
	rows   uint64
	router addrlist.Settings
	now    time.Time
}

func newRegion(tb testing.TB, lines int) *region {
	r := &region{TB: tb, state: fsm.New(), router: addrlist.Settings{Redirect: true}, now: time.Unix(1_800_000_000, 0)}
	r.apply(&command.Configure{Region: "north", Policy: command.DefaultPolicy(), Level: command.Level})
	r.apply(&command.OpenEpoch{Epoch: 1})
	r.apply(&command.SetMode{Mode: command.Connected})
	r.apply(&command.Tick{Clocks: []int64{r.now.UnixMicro()}})
	r.put(feed.KindOffering, feed.OfferingKey("gb", 1), &tariff.Offering{
		ID: "gb", Version: 1, Name: "By volume", Currency: "EUR", Service: "internet", Overrun: tariff.Owed,
		Usage:       tariff.PerUnit(tariff.Bytes, money.Micro, 1_000_000_000),
		Reservation: tariff.Reservation{Quota: 100_000_000, TTLSeconds: 600},
		Profile:     tariff.Profile{SessionLimit: 1, InterimSeconds: 60},
	})
	ref := feed.SettingRef{Kind: addrlist.Kind, Region: "north", Key: "border"}
	r.put(feed.KindOperator, ref.ID(), ref.Row("{}"))
	for i := range lines {
		r.subscribe(i, false)
		r.pay(i, int64(min(i%10, 1))*money.Micro)
	}
	return r
}

func (r *region) apply(c command.Command) {
	if res := r.state.Apply(c); res.Code != command.OK {
		r.Fatalf("%T: %+v", c, res)
	}
}

func (r *region) put(kind feed.Kind, id string, entity any) {
	body, err := feed.Encode(entity)
	if err != nil {
		r.Fatal(err)
	}
	r.rows++
	r.apply(&command.Feed{Rows: []feed.Row{{Number: r.rows, Kind: kind, ID: id, Version: r.rows, Body: body}}})
}

func (r *region) subscribe(i int, terminated bool) {
	id, address := strconv.Itoa(i), netip.AddrFrom4([4]byte{10, byte(i >> 16), byte(i >> 8), byte(i)})
	r.put(feed.KindSubscription, id, &feed.Subscription{ID: id, Account: id, Login: "line" + id, Offering: "gb",
		Address: address.String(), Terminated: terminated})
}

func (r *region) pay(i int, total int64) {
	id := strconv.Itoa(i)
	r.put(feed.KindLease, id+"/cash", &feed.Lease{Bucket: id + "/cash", Account: id, Unit: "EUR", Epoch: 1, Granted: total})
}

func (r *region) view(read func(*fsm.State)) { read(r.state) }

func (r *region) get(format int) Document {
	d, err := r.Get(r.view, "border", &r.router, addrlist.Formats()[format], r.now)
	if err != nil {
		r.Fatal(err)
	}
	return d
}

func TestAListFollowsTheRegion(t *testing.T) {
	r := newRegion(t, 2)
	want := func(states string) {
		t.Helper()
		got := regexp.MustCompile(`line\d|active|redirected|blocked|no_money`).FindAllString(string(r.get(0).Body), -1)
		if strings.Join(got, " ") != states {
			t.Errorf("the list has %s, want %s", got, states)
		}
	}
	want("line0 redirected no_money line1 active")
	for address, want := range map[string]string{"10.0.0.0": "line0", "10.0.0.1": ""} {
		if login, _ := r.UnpaidAt(r.view, netip.MustParseAddr(address), r.now); login != want {
			t.Errorf("%s is recognised as %q", address, login)
		}
	}
	r.pay(0, money.Micro)
	want("line0 active line1 active")
	before := r.get(0)
	r.pay(0, 2*money.Micro)
	r.now = r.now.Add(time.Hour)
	if &r.get(0).Body[0] != &before.Body[0] {
		t.Error("an unchanged list was written again")
	}
	r.subscribe(0, true)
	r.subscribe(2, false)
	want("line1 active line2 redirected no_money")
	other := newRegion(t, 1)
	r.state, r.rows = other.state, other.rows // as after a snapshot
	want("line0 redirected no_money")
	r.subscribe(0, true)
	for _, refusal := range []error{ErrEmpty, ErrNotServing} {
		if _, err := r.Get(r.view, "border", &r.router, addrlist.Formats()[0], r.now); !errors.Is(err, refusal) {
			t.Errorf("got %v, want %v", err, refusal)
		}
		r.state.Gathering = true
	}
}

func TestTheLastLineStaysBlockedAfterItsEnd(t *testing.T) {
	r := newRegion(t, 1)
	ended := feed.SettingRef{Kind: addrlist.KindEnded, Region: "north", Key: "10.0.0.0/32"}
	for _, step := range []struct {
		do   func()
		want string
	}{
		{func() { r.put(feed.KindOperator, ended.ID(), ended.Row("{}")) }, `"up_bps":0}]}`}, // the order is still to come
		{func() { r.subscribe(0, true) }, `{"lines":[],"unknown":["10.0.0.0/32"]}`},
		{func() { r.put(feed.KindOperator, ended.ID(), ended.Row("")) }, `{"lines":[]}`},
	} {
		step.do()
		if got := string(r.get(0).Body); !strings.HasSuffix(got, step.want) {
			t.Errorf("the list is %s, want %s", got, step.want)
		}
	}
}

func BenchmarkPoll(b *testing.B) {
	r, paid := newRegion(b, 200_000), 0
	for _, c := range []struct {
		name   string
		before func()
	}{
		{"unchanged", func() {}},
		{"reread", func() { r.now = r.now.Add(rereadEvery) }},
		{"payment", func() { paid += 10; r.pay(paid, money.Micro) }},
	} {
		b.Run(c.name, func(b *testing.B) {
			r.get(1)
			for b.Loop() {
				c.before()
				r.get(1)
			}
		})
	}
}
