package fsm

import (
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
)

// The clock of a NAS is set while people are online. Two sessions of one id are never there
// at once, so theirs go on, and each octet is charged once: also when the Stop comes again, at
// once or when only a tombstone is left. Who began after a restart that nobody told of is another.
func TestClockOfANASIsSet(t *testing.T) {
	for _, by := range []int64{3600, 60, -60, -3600} {
		r := newRegion(t, 10*eur, perGigabyte())
		r.login("s")
		r.acct(command.Start, "s", t0, 0, 0)
		r.tick(7200)
		r.acct(command.Interim, "s", t0, 7200, 100e6)
		r.tick(60)
		r.want("an interim by the new clock", r.acct(command.Interim, "s", t0+by, 7260, 120e6).Code, command.OK)
		r.want("its Stop", r.acct(command.Stop, "s", t0+by, 7300, 140e6).Code, command.OK)
		r.want("once more", r.acct(command.Stop, "s", t0+by, 7300, 140e6).Code, command.Repeated)
		r.tick(3600)
		r.want("an hour later", r.acct(command.Stop, "s", t0+by, 7300, 140e6).Code, command.Repeated)
		r.want("charged", r.sum(journal.KindCharge), 700_000)

		r = newRegion(t, 10*eur, perGigabyte())
		r.login("young")
		r.acct(command.Start, "young", t0, 0, 0)
		r.tick(90)
		r.acct(command.Interim, "young", t0, 90, 100e6)
		r.tick(60)
		r.acct(command.Interim, "young", t0+24*by, 150, 140e6)
		r.tick(1)
		r.acct(command.Stop, "young", t0+24*by, 151, 140e6)
		r.want("a session younger than the step", r.sum(journal.KindCharge), 700_000)

		start := r.now
		r.acct(command.Interim, "s", start, 60, 20e6)
		r.acct(command.Stop, "s", start, 120, 40e6)
		r.tick(1)
		r.want("another session of the id", r.sum(journal.KindCharge), 900_000)
	}
}
