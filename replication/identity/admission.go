package identity

import (
	"fmt"
	"time"
)

// Admission is the centre's signed permission for one node to become a member of
// its region. The node presents it to the region's leader instead of an admin's
// token.
type Admission struct {
	Region   string `json:"region"`
	Node     string `json:"node"`
	Raft     string `json:"raft"`               // the node's Raft address
	Replaces string `json:"replaces,omitempty"` // a member to remove first
	Expires  int64  `json:"expires"`            // Unix seconds

	Certificate []byte `json:"certificate"` // the centre's, DER
	Signature   []byte `json:"signature"`
}

func (a *Admission) message() []byte {
	return fmt.Appendf(nil, "meridian admission 1 %q %q %q %q %d", a.Region, a.Node, a.Raft, a.Replaces, a.Expires)
}

// Sign fills in Certificate and Signature.
func (a *Admission) Sign(centre *Signer) (err error) {
	a.Certificate = centre.Certificate()
	a.Signature, err = centre.Sign(a.message())
	return err
}

// Verify checks that the centre signed the admission for this region and that it
// has not expired.
func (a *Admission) Verify(v *Verifier, region string, now time.Time) error {
	if err := v.Verify(a.Certificate, a.message(), a.Signature, Centre(), now); err != nil {
		return err
	}
	if a.Region != region {
		return fmt.Errorf("%w: the admission is for region %q, not %q", ErrWrongPeer, a.Region, region)
	}
	if now.Unix() > a.Expires {
		return fmt.Errorf("%w: the admission expired at %s", ErrUntrusted, time.Unix(a.Expires, 0).UTC().Format(time.RFC3339))
	}
	return nil
}
