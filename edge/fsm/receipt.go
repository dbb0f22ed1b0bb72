package fsm

import (
	"meridian/edge/balance"
	"meridian/edge/command"
	"meridian/edge/session"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/journal"
)

// Receipt says what one accounting request did. It is for people who look at the request: it is not replicated, and
// no rule reads it.
type Receipt struct {
	Start   int64 // of the session that took the request; 0 if none did
	Added   session.Delta
	Note    string // why it was not charged
	Charges []ReceiptCharge

	session *Session
	unrated string // why the session's last cut was not charged
}

// ReceiptCharge is the sum that a request took in one unit.
type ReceiptCharge struct {
	Unit   journal.Unit
	Amount int64
	Unpaid bool // overrun
}

// ApplyWithReceipt is Apply, and overwrites r.
func (s *State) ApplyWithReceipt(c *command.Accounting, r *Receipt) command.Result {
	*r = Receipt{Charges: r.Charges[:0]}
	s.receipt = r
	res := s.Apply(c)
	if sess := r.session; sess != nil && r.Note == "" && (sess.Subscription == "" || sess.Offering == "") {
		if r.Note = r.unrated; sess.Uncut != 0 {
			r.Note = s.unrated(sess)
		}
	}
	s.receipt, r.session = nil, nil
	return res
}

// The methods below do nothing on a nil receipt.

func (r *Receipt) counted(sess *Session, d session.Delta) {
	if r != nil {
		r.session, r.Start, r.Added = sess, sess.Key.Start, d
	}
}

func (r *Receipt) late(start int64, d session.Delta) {
	if r == nil {
		return
	}
	r.Start, r.Added = start, d
	if d.In != 0 || d.Out != 0 || d.Seconds != 0 {
		r.Note = "the session was closed too long ago"
	}
}

func (r *Receipt) cutUnrated(sess *Session, why string) {
	if r != nil && sess == r.session {
		r.unrated = why
	}
}

func (r *Receipt) uncharged(why string) {
	if r != nil {
		r.Note = why
	}
}

// paid leaves out budgets, which only limit what the other buckets pay.
func (r *Receipt) paid(sess *Session, b *balance.Bucket, amount int64) {
	if r != nil && b != nil && !feed.IsBudget(b.ID) {
		r.add(sess, ReceiptCharge{Unit: b.Unit, Amount: amount})
	}
}

func (r *Receipt) owed(sess *Session, o *version, amount int64) {
	if r != nil {
		r.add(sess, ReceiptCharge{Unit: journal.Unit(o.Currency), Amount: amount, Unpaid: true})
	}
}

func (r *Receipt) add(sess *Session, c ReceiptCharge) {
	if sess != r.session || c.Amount == 0 {
		return
	}
	for i := range r.Charges {
		if have := &r.Charges[i]; have.Unit == c.Unit && have.Unpaid == c.Unpaid {
			have.Amount += c.Amount
			return
		}
	}
	r.Charges = append(r.Charges, c)
}
