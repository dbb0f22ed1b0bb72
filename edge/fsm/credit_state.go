package fsm

import (
	"slices"
	"strings"

	"meridian/edge/command"
	"meridian/internal/pure/canon"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/money"
)

// Each group of a credit-control session is a Session with its own meter and hold. The first group's session is the
// head: it has the client's session id, and keeps what the groups have in common.

// credit is what a Session keeps that a command.Credit has made.
type credit struct {
	group      uint64
	granted    command.Units
	validUntil int64 // of the grant, Unix seconds; 0 = there is none
	reported   int64 // region time of the group's last report
	slotUntil  int64
	slot       bool // it has the session's slot in its service
	short      bool // its last grant was final, or was refused for money

	head  *creditHead // nil in other groups
	debit *debited    // of a sale, which has nothing else
}

// keptAnswers is how many of its last answers a session can repeat. A client has one request outstanding.
const keptAnswers = 4

type creditHead struct {
	number  uint32 // the highest that has come
	seen    uint64 // bit i: number − i has come
	answers []numberedAnswer
	others  []journal.SessionKey

	nas, node, origin string // of the newest request
	effect            uint64 // that waits, if it is still queued
	abortAt           int64  // when a session that was refused is aborted; 0 = it was not
	aborted           bool
	vacant            bool // no group has taken the head's session yet
}

type numberedAnswer struct {
	number uint32
	code   command.Code
	reason command.Reason
	answer string
}

// debited is what a refund needs to know of a debit.
type debited struct {
	paid   []paidPart
	cost   money.Amount
	undone bool
	back   money.Amount // what the refund returned
	free   int64        // units that cost nothing; 0 below command.LevelOneTime
}

// Flags of a debited in a dump.
const (
	debitUndone = 1 << iota
	debitFree
)

type paidPart struct {
	bucket string
	amount int64
	period int64 // of an allowance, when it paid
}

func (h *creditHead) isVacant() bool { return h != nil && h.vacant }

// has reports whether a request has come before. One that is too old to tell counts as such, so it is never charged twice.
func (h *creditHead) has(number uint32) bool {
	return number <= h.number && (h.number-number >= 64 || h.seen>>(h.number-number)&1 != 0)
}

// note marks a request as come, and reports whether it is the newest.
func (h *creditHead) note(number uint32) bool {
	if number > h.number {
		h.seen, h.number = h.seen<<(number-h.number), number
	}
	h.seen |= 1 << (h.number - number)
	return number == h.number
}

func (h *creditHead) remember(number uint32, res command.Result) {
	if len(h.answers) == keptAnswers {
		h.answers = slices.Delete(h.answers, 0, 1)
	}
	h.answers = append(h.answers, numberedAnswer{number, res.Code, res.Reason, res.Credit})
}

func (h *creditHead) answerTo(number uint32) command.Result {
	res := command.Result{Code: command.Repeated}
	for _, a := range h.answers {
		if a.number != number {
			continue
		}
		if res.Reason, res.Credit = a.reason, a.answer; a.code != command.OK {
			res.Code = a.code
		}
	}
	return res
}

// headOf returns the head of a group's session, or nil if only its tombstone is left.
func (s *State) headOf(sess *Session) *Session {
	if sess.credit.head != nil {
		return sess
	}
	return s.heads[sess.Key.ID[:max(strings.LastIndexByte(sess.Key.ID, '#'), 0)]]
}

func (x *credit) append(w *canon.Writer) {
	w.Uvarint(x.group)
	for _, v := range [...]int64{x.granted.Seconds, x.granted.Bytes, x.validUntil, x.reported, x.slotUntil} {
		w.Varint(v)
	}
	for _, v := range [...]bool{x.slot, x.short, x.head != nil, x.debit != nil} {
		w.Bool(v)
	}
	if x.head != nil {
		x.head.append(w)
	}
	if x.debit != nil {
		x.debit.append(w)
	}
}

func readCredit(r *canon.Reader, t *texts) *credit {
	x := &credit{group: r.Uvarint(), granted: command.Units{Seconds: r.Varint(), Bytes: r.Varint()},
		validUntil: r.Varint(), reported: r.Varint(), slotUntil: r.Varint(), slot: r.Bool(), short: r.Bool()}
	head, debit := r.Bool(), r.Bool()
	if head {
		x.head = readCreditHead(r, t)
	}
	if debit {
		x.debit = readDebited(r)
	}
	return x
}

func (h *creditHead) append(w *canon.Writer) {
	w.Uvarint(uint64(h.number))
	w.Uvarint(h.seen)
	w.String(h.nas)
	w.String(h.node)
	w.String(h.origin)
	w.Uvarint(h.effect)
	w.Varint(h.abortAt)
	w.Bool(h.aborted)
	w.Bool(h.vacant)
	w.Uvarint(uint64(len(h.answers)))
	for _, a := range h.answers {
		w.Uvarint(uint64(a.number))
		w.Byte(byte(a.code))
		w.Byte(byte(a.reason))
		w.String(a.answer)
	}
	w.Uvarint(uint64(len(h.others)))
	for _, key := range h.others {
		key.Append(w)
	}
}

func readCreditHead(r *canon.Reader, t *texts) *creditHead {
	h := &creditHead{number: r.Uint32(), seen: r.Uvarint(), nas: t.read(r), node: t.read(r), origin: r.String(),
		effect: r.Uvarint(), abortAt: r.Varint(), aborted: r.Bool(), vacant: r.Bool()}
	for n := r.Count(4); n > 0; n-- {
		h.answers = append(h.answers, numberedAnswer{r.Uint32(), command.Code(r.Byte()), command.Reason(r.Byte()), r.String()})
	}
	for n := r.Count(3); n > 0; n-- {
		h.others = append(h.others, journal.ReadSessionKey(r))
	}
	return h
}

func (d *debited) append(w *canon.Writer) {
	w.Varint(int64(d.cost))
	var flags byte
	if d.undone {
		flags |= debitUndone
	}
	if d.free != 0 {
		flags |= debitFree
	}
	w.Byte(flags)
	if d.free != 0 {
		w.Varint(d.free)
	}
	w.Varint(int64(d.back))
	w.Uvarint(uint64(len(d.paid)))
	for _, p := range d.paid {
		w.String(p.bucket)
		w.Varint(p.amount)
		w.Varint(p.period)
	}
}

func readDebited(r *canon.Reader) *debited {
	d := &debited{cost: money.Amount(r.Varint())}
	flags := r.Byte()
	if flags&debitFree != 0 {
		d.free = r.Varint()
	}
	if flags > debitUndone|debitFree || flags&debitFree != 0 && d.free <= 0 {
		r.Fail("a debit has the flags %d and %d free units", flags, d.free)
	}
	d.undone, d.back = flags&debitUndone != 0, money.Amount(r.Varint())
	for n := r.Count(3); n > 0; n-- {
		d.paid = append(d.paid, paidPart{r.String(), r.Varint(), r.Varint()})
	}
	return d
}
