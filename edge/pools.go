package edge

import (
	"encoding/json"
	"fmt"
	"iter"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"time"

	"meridian/edge/fsm"
	"meridian/internal/pure/region/pool"
)

// poolCountEvery is how old the figures behind the alarm and the metrics may be.
const poolCountEvery = 10 * time.Second

// poolCount is the last count of the address pools.
type poolCount struct {
	mu  sync.Mutex
	at  time.Time
	use []pool.Use
}

// poolUse returns figures that are no older than maxAge.
func (n *Node) poolUse(maxAge time.Duration) []pool.Use {
	n.pools.mu.Lock()
	defer n.pools.mu.Unlock()
	if time.Since(n.pools.at) < maxAge {
		return n.pools.use
	}
	var count iter.Seq[[]pool.Use]
	n.store.View(func(s *fsm.State) { count = s.PoolUse() })
	next, stop := iter.Pull(count)
	defer stop()
	var use []pool.Use
	for use == nil {
		n.store.View(func(*fsm.State) { use, _ = next() })
	}
	n.pools.at, n.pools.use = time.Now(), use
	return use
}

func (n *Node) poolHigh() error {
	var full []string
	for _, u := range n.poolUse(poolCountEvery) {
		if u.Alarm {
			full = append(full, fmt.Sprintf("%s (%s): %d of %d", u.Pool, u.Family, u.Used, u.Size))
		}
	}
	if len(full) == 0 {
		return nil
	}
	return fmt.Errorf("in use: %s", strings.Join(full, ", "))
}

func (n *Node) addressConflict() (err error) {
	n.store.View(func(s *fsm.State) {
		if prefix := s.AddressConflict(); prefix != "" {
			err = fmt.Errorf("the last shared address was %s", prefix)
		}
	})
	return err
}

func (n *Node) getPools(w http.ResponseWriter, _ *http.Request) {
	n.answer(w, map[string][]pool.Use{"pools": n.poolUse(0)})
}

// answerPools responds to pool.Query.
func (n *Node) answerPools() []byte {
	body, _ := json.Marshal(n.poolUse(0)) // the API encodes the same value
	return body
}

// answerPoolHolder responds to pool.HolderQuery.
func (n *Node) answerPoolHolder(subject string) (body []byte) {
	ip, err := netip.ParseAddr(subject)
	if err != nil {
		return nil
	}
	n.store.View(func(s *fsm.State) {
		if h, found := s.PoolHolder(ip); found {
			body, _ = json.Marshal(h) // numbers and strings always encode
		}
	})
	return body
}
