package moneytest

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"meridian/internal/testkit/loopback"
)

// addNodes joins nodes to a region, each with an address of its own. The first one founds it.
func (s *sandbox) addNodes(region string, n int) (nodes []*sandbox) {
	for range n {
		host, _, _ := net.SplitHostPort(loopback.Free(s.t))
		node := &sandbox{t: s.t, dir: filepath.Join(s.t.TempDir(), "node"), host: host}
		join := s.program("join", "--dir", node.dir, "--host", node.host, "--no-start")
		join.Stdin = bytes.NewReader(s.run("ctl", "region", "invite", region))
		if out, err := join.CombinedOutput(); err != nil {
			s.t.Fatalf("meridian join: %v\n%s", err, out)
		}
		node.up()
		s.t.Cleanup(func() { node.stop() })
		nodes = append(nodes, node)
	}
	return nodes
}

// startMove starts a change that moves the router bng, and calls between after its preview.
func (w *routerWorld) startMove(between func()) (m massChange) {
	w.post("/v1/mass-changes", object{"action": "move_router", "nas": "bng", "to": otherRegion, "reason": "merger"}, &m)
	w.awaitMass(&m, func() bool { return m.State == "ready" })
	between()
	w.post("/v1/mass-changes/"+m.ID+"/start", object{}, nil)
	w.site.must(w.err)
	return m
}

// wantHeldBack has a line redial for long enough that its account could have moved, and wants all rows as they were.
func (w *routerWorld) wantHeldBack(why string, m massChange, l *movingLine, rows string) {
	for range 3 {
		time.Sleep(time.Second)
		w.site.must(errors.Join(l.report(acctStop, 1), l.dial()))
	}
	w.awaitMass(&m, func() bool { return true })
	w.want("the rows while "+why, m.Rows, rows)
}

// The lines are in use all the time. Each region has three nodes.
func TestARoutersMoveOutlastsFailures(t *testing.T) {
	t.Parallel()
	centre := newInstallation(t)
	old, next := append(centre.addNodes(mainRegion, 2), centre), centre.addNodes(otherRegion, 3)
	w := &routerWorld{customer: &customer{client: centre.client(), site: centre, t: t}, bng: newRouter(centre, old...)}
	centre.post("/v1/offerings", byVolume)
	centre.post("/v1/mass-changes/settings", object{"approval_above": 100_000})
	w.register("bng", mainRegion, w.bng)
	w.setPool(mainRegion, nil, "100.64.0.0/16")
	last := w.sell("last", "last", mainRegion, "192.0.2.77")
	var lines []*movingLine
	for i := range *routerLines {
		id := fmt.Sprint("line", i)
		lines = append(lines, w.sell(id, id, mainRegion, ""))
	}
	for _, l := range append(lines, last) {
		w.connects(l)
	}
	stop := surfAll(lines)

	m := w.startMove(func() {})
	w.wantHeldBack("the router lacks the new servers", m, last, fmt.Sprintf("map[ready:%d sent:2]", len(lines)+1))
	w.post("/v1/mass-changes/"+m.ID+"/cancel", object{}, nil)
	w.awaitMass(&m, func() bool { return m.Rows["cancelled"] == len(lines)+3 })
	var routers, pools struct{ NAS, Items []struct{ Region string } }
	w.get("/v1/nas", &routers)
	w.get("/v1/address-pools", &pools)
	w.want("the regions of the router and the pools after that", slices.Concat(routers.NAS, pools.Items), "[{main} {main}]")

	m = w.startMove(func() { w.sell("rival", "rival", otherRegion, "192.0.2.77") }) // so the last account cannot move
	w.bng.lists(next[2], old[0], next[1], old[1], next[0], old[2])
	w.awaitMass(&m, func() bool { return m.Rows["ready"] <= len(lines) })
	centre.stop() // with the old region's first node
	centre.up()
	w.try("/v1/mass-changes/"+m.ID+"/cancel", object{}, nil) // it may have ended already
	w.awaitMass(&m, func() bool { return m.Rows["ready"]+m.Rows["held"]+m.Rows["sent"] == 0 })
	centre.post("/v1/subscriptions/address", object{"subscription": "rival", "address": ""})

	left := 0
	m = w.startMove(func() {
		next[0].stop()
		next[1].stop()
		(&world{sandbox: centre}).awaitLinks(1)
		for _, l := range append(lines, last) {
			var sub struct{ Home string }
			w.get("/v1/subscriptions/"+l.account, &sub)
			left += count(sub.Home == mainRegion)
		}
	})
	w.wantHeldBack("the new region is offline", m, last, fmt.Sprintf("map[ready:%d sent:1]", left))
	next[1].up()
	w.awaitMass(&m, func() bool { return m.State == "done" })
	centre.must(errors.Join(stop(), w.err))
	w.want("the rows at the end", m.Rows, fmt.Sprintf("map[done:%d]", left+1))

	next[0].up()
	w.bng.lists(next...)
	lines = append(lines, last)
	w.wantOwnAddresses(lines)
	w.wantChargedOnce(lines)
	centre.run("verify")
}
