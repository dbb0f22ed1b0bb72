package fsm

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/pool"
	"meridian/internal/pure/region/routermove"
)

// movingPool is a router with 120 services and 64 addresses.
type movingPool struct {
	north, south *region
	home         map[int]*region
	online       map[int]poolSession
}

type poolSession struct {
	id, address string
	start       int64
}

const poolServices, poolAddresses = 120, 64

var smallPool = pool.Pool{NAS: []string{"nas"}, IPv4: []string{"10.0.0.1-10.0.0.64"}}

func poolService(i int) feed.Subscription {
	id := fmt.Sprint("u", i)
	return feed.Subscription{ID: id, Account: id, Login: id, Offering: "flat"}
}

func newMovingPool(t *testing.T) *movingPool {
	w := &movingPool{north: newRegion(t, 0, flat()), home: map[int]*region{}, online: map[int]poolSession{}}
	w.north.setPool("main", smallPool)
	w.south = w.north.beginRouterMove(smallPool)
	w.south.feed(feed.KindOffering, feed.OfferingKey("flat", 1), flat())
	for i := range poolServices {
		row := poolService(i)
		w.settle(i, w.north)
		w.north.feed(feed.KindSubscription, row.ID, &row)
	}
	w.north.tick(1)
	return w
}

func (w *movingPool) settle(i int, r *region) {
	id := poolService(i).Account
	r.feed(feed.KindLease, id+"/cash", &feed.Lease{Bucket: id + "/cash", Account: id, Unit: "EUR", Epoch: 1, Granted: int64(100 * eur)})
	w.home[i] = r
}

func (w *movingPool) move(i int) {
	w.settle(i, w.south)
	w.north.moveAccount(w.south, poolService(i))
}

// dial reports whether a line is admitted, and fails the test if another line has its address.
func (w *movingPool) dial(i int) bool {
	r, login := w.home[i], poolService(i).Login
	sess := poolSession{id: fmt.Sprint(login, "-", r.now), start: r.now}
	res := r.poolLogin(login, sess.id)
	if res.Code != command.OK {
		r.want("the reason", res.Reason, command.ReasonPoolFull)
		return false
	}
	sess.address, _, _ = strings.Cut(res.Addresses, "/")
	for other, x := range w.online {
		if x.address == sess.address {
			r.t.Fatalf("lines %d and %d have %s", other, i, x.address)
		}
	}
	w.online[i] = sess
	r.poolReport(command.Start, login, sess.id, sess.address, sess.start)
	return true
}

func (w *movingPool) hangUp(i int) {
	sess := w.online[i]
	delete(w.online, i)
	w.home[i].poolReport(command.Stop, poolService(i).Login, sess.id, sess.address, sess.start)
}

func (w *movingPool) wait(seconds int64) {
	w.north.tick(seconds)
	w.south.tick(w.north.now - w.south.now)
	for i, sess := range w.online {
		w.home[i].poolReport(command.Interim, poolService(i).Login, sess.id, sess.address, sess.start)
	}
}

func TestAPoolWithFewerAddressesThanServicesServesAllWhileItMoves(t *testing.T) {
	for name, step := range map[string]int{"a new pool": 0, "a used pool": 7, "the first to move have no address": 1} {
		t.Run(name, func(t *testing.T) {
			w := newMovingPool(t)
			for n := 0; step > 0 && n < poolServices; n++ {
				i := n * step % poolServices
				w.north.want("a login before the move", w.dial(i), true)
				w.hangUp(i)
				w.wait(addressEnded + 1)
			}
			for i := 0; i < poolServices; i += 4 {
				w.north.want("a line that stays online", w.dial(i), true)
			}
			for next := 0; next < poolServices; next += 20 {
				for i := next; i < next+20; i++ {
					w.move(i)
				}
				w.north.reloaded()
				w.south.reloaded()
				for i := range poolServices {
					before, was := w.online[i]
					if was {
						w.hangUp(i)
					}
					w.wait(1)
					if !w.dial(i) {
						t.Fatalf("line %d is refused when %d have moved", i, next+20)
					}
					if was {
						w.north.want("the address after a redial", w.online[i].address, before.address)
					} else {
						w.hangUp(i)
						w.wait(addressEnded + 1)
					}
				}
			}
		})
	}
}

func TestAMovingPoolGivesNoAddressTwice(t *testing.T) {
	w := newMovingPool(t)
	for i := 0; i < poolServices; i += 8 {
		w.dial(i)
	}
	for i := range poolServices / 4 {
		w.move(i)
	}
	dialAll := func() {
		w.wait(addressEnded + 1)
		for i := range poolServices {
			if _, online := w.online[i]; !online && w.home[i] != nil {
				w.dial(i)
			}
		}
	}
	dialAll()

	// The lines that stay behind keep their addresses, and the others become the new region's.
	done := routermove.Move{From: "north", To: "south", Done: true}
	for i := poolServices / 4; i < poolServices; i++ {
		if sess, online := w.online[i]; online && len(done.Held) < 3 {
			done.Held = append(done.Held, netip.MustParsePrefix(sess.address+"/32"))
			continue
		} else if online {
			w.hangUp(i)
		}
		row := poolService(i)
		w.settle(i, w.south)
		w.south.feed(feed.KindSubscription, row.ID, &row)
	}
	w.south.setRouterMove(done)
	dialAll()
	w.south.want("lines online", len(w.online), poolAddresses)
	for key := range w.south.s.records {
		w.south.want(key+" is left", strings.HasPrefix(key, arrivedRecord), false)
	}
}
