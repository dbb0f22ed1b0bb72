package edge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"path/filepath"

	"meridian/edge/aaa"
	"meridian/radius"
	"meridian/radius/coa"
	"meridian/replication/seal"
)

// opener opens credentials that the centre sealed with the region's ring.
type opener struct{ ring *seal.Ring }

// Open implements aaa.Opener.
func (o opener) Open(sealed []byte, aad string) ([]byte, error) {
	return o.ring.Open(nil, sealed, []byte(aad))
}

// inlinePackets is radius.Config.Inline: half of the largest batch.
const inlinePackets = 32

func (n *Node) openRADIUS() error {
	hc := aaa.DefaultConfig()
	hc.Addr = n.cfg.RadiusAuth.Addr()
	hc.Full = func() bool { return n.memoryFull() != nil }
	hc.ShortOfDisk = func() bool { return n.store.ShortOfDisk() != nil }
	hc.Node, hc.StaleAfter, hc.RegionTime = n.cfg.Node, n.cfg.StaleAfter, n.regionTime.at
	hc.CRLFile = cmp.Or(n.cfg.EAPCRLFile, filepath.Join(n.cfg.Dir, "eap.crl"))
	hc.Sandbox = n.cfg.Sandbox != nil
	hc.Record = n.openRecord()
	var err error
	if n.aaa, err = aaa.New(hc, n.store, opener{n.cfg.Ring}, n.logger); err != nil {
		return err
	}
	n.diameter = n.newDiameter()
	cc := coa.DefaultConfig()
	cc.Local = netip.AddrPortFrom(n.cfg.RadiusAuth.Addr(), 0)
	if n.coa, err = coa.New(cc, n.logger); err != nil {
		return err
	}
	ec := aaa.DefaultEffectsConfig()
	ec.Changed = n.store.Changed
	if n.effects, err = aaa.NewEffects(ec, n.store, n.aaa, n.coa, n.logger); err != nil {
		return err
	}
	rc := radius.DefaultConfig()
	rc.AuthAddr, rc.AcctAddr, rc.Ready = n.cfg.RadiusAuth, n.cfg.RadiusAcct, n.aaa.Ready
	rc.OnDrop, rc.Inline = n.aaa.NoteDrop, inlinePackets
	n.radiusLimits = rc
	if n.radius, err = radius.New(rc, n.aaa, n.aaa, n.logger); err != nil {
		return fmt.Errorf("edge: %w", err)
	}
	return nil
}

// closeRADIUS stops taking packets, then what answers them. What it finds is told to
// the first caller.
func (n *Node) closeRADIUS() (err error) {
	n.radiusOnce.Do(func() {
		if n.radius != nil {
			err = n.radius.Close()
		}
		if n.diameter != nil {
			n.diameter.Close()
		}
		if n.effects != nil {
			err = errors.Join(err, n.effects.Close())
		}
		if n.coa != nil {
			err = errors.Join(err, n.coa.Close())
		}
		if n.aaa != nil {
			err = errors.Join(err, n.aaa.Close())
		}
		n.record.Load().Close()
	})
	return err
}

// refresh rebuilds what RADIUS keeps of the registry whenever the feed moved.
func (n *Node) refresh(ctx context.Context) {
	var seen uint64
	for {
		changed := n.store.Changed()
		if now := n.store.FeedChanges(); now != seen {
			seen = now
			n.aaa.Refresh()
			n.diameter.Refresh()
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}
