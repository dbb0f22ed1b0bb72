package aaa

import (
	"hash/maphash"
	"strconv"
	"time"

	"meridian/edge/command"
	"meridian/edge/fsm"
	"meridian/edge/packets"
	"meridian/edge/session"
	"meridian/internal/pure/canon"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
	"meridian/internal/setting/packetlog"
)

// A follower may answer a request before its own replica has applied the command. So what the command did is an entry of
// its own, a receipt, and a search joins the two by their tag.

// tagSeed differs after a restart, so a command that is applied again from the log matches no request.
var tagSeed = maphash.MakeSeed()

func tagOf(c *command.Accounting) uint64 {
	type report struct {
		nas, session string
		status       command.Status
		at, seconds  int64
		in, out      uint64
	}
	return maphash.Comparable(tagSeed, report{c.NAS, c.SessionID, c.Status, c.At, c.Seconds, c.In, c.Out}) | 1
}

// RecordReceipt keeps what an accounting command did.
func RecordReceipt(record *packets.Record, c *command.Accounting, res command.Result, r *fsm.Receipt) {
	if record == nil || res.Code == command.Overloaded || res.Code == command.NotConfigured {
		return
	}
	var space [128]byte
	w := canon.Writer{B: space[:0]}
	w.Varint(r.Start)
	w.Uvarint(r.Added.In)
	w.Uvarint(r.Added.Out)
	w.Varint(r.Added.Seconds)
	switch {
	case r.Note != "":
		w.String(r.Note)
	case r.Added.Outcome == session.Implausible:
		w.String("its counters contradict earlier ones")
	case res.Code == command.Repeated && c.Status != command.Start:
		w.String("it repeats what was counted before")
	default:
		w.String("")
	}
	for _, x := range r.Charges {
		w.String(string(x.Unit))
		w.Varint(x.Amount)
		w.Bool(x.Unpaid)
	}
	record.Add(packets.Accounting, &packets.Entry{Tag: tagOf(c), Receipt: w.B})
}

func readReceipt(b []byte) *packetlog.PacketUsage {
	r := canon.NewReader(b)
	start := r.Varint()
	u := &packetlog.PacketUsage{In: r.Uvarint(), Out: r.Uvarint(), Seconds: r.Varint(), Note: r.String()}
	if start != 0 {
		u.Since = time.Unix(start, 0).UTC()
	}
	for r.Len() > 0 && r.Err() == nil {
		unit, amount := journal.Unit(r.String()), r.Varint()
		charge := packetlog.PacketCharge{Unit: string(unit), Amount: strconv.FormatInt(amount, 10), Unpaid: r.Bool()}
		if unit.IsMoney() {
			charge.Amount = money.Amount(amount).String()
		}
		u.Charges = append(u.Charges, charge)
	}
	if r.Err() != nil {
		return nil
	}
	return u
}
