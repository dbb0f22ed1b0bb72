package edge

import (
	"testing"
	"time"

	"meridian/replication/identity"
)

func TestANodeStartsWithANewCertificateAfterItsOldOneExpired(t *testing.T) {
	r := bareRegion(t, 1)
	short, err := r.ca.Issue(identity.Node("north", "north-1"), time.Now(), time.Millisecond)
	if err != nil {
		t.Fatal(err)
	}
	r.cfgs[0].Identity = short
	r.begin()
	r.until("it signs after the expiry", func() bool {
		n := r.leader()
		own, _ := n.heads.book.Newest("north-1")
		return time.UnixMicro(own.At).After(n.certificateEnds().Add(time.Second))
	})
	r.stop(0)
	r.cfgs[0].Identity = r.issue("north-1")
	r.start(0)
	if a, bad := raised(r.leader(), "heads_differ"); bad {
		t.Errorf("it raises %+v", a)
	}
}
