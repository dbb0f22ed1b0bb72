package buckets

// GiveUp has a region return all that it has of the bucket, now and whenever something
// becomes free there; nothing is granted to it until TakeUp.
func (l *Lease) GiveUp() { l.ReclaimTo = MaxTotal }

// GivenUp tells whether the lease is being given up.
func (l *Lease) GivenUp() bool { return l.ReclaimTo == MaxTotal }

// TakeUp lets a lease be granted again, and tells whether it was given up.
func (l *Lease) TakeUp() bool {
	up := l.GivenUp()
	if up {
		l.ReclaimTo = l.Totals.X
	}
	return up
}
