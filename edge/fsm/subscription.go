package fsm

import (
	"slices"
	"strings"

	"meridian/edge/command"
	"meridian/internal/pure/canon"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/tariff"
)

// row is a subscription as the feed brought it, but for its offering: see sold.
type row struct {
	ID      string
	Account string
	Login   string
	secrets string // the sealed password, and behind it the sealed NT hash
	Row     uint64 // version of the row
}

// seldom is what few subscriptions have.
type seldom struct {
	sold    string     // offering by the row, where another is in force
	former  []former   // oldest first
	open    []*Session // where there were several at once
	aside   []string   // services of the unadopted reservations that are not of the main one
	fired   []string   // thresholds of money, and of what a session has used, that were crossed; sorted
	counted []counted
	had     []string // allowances that epochs before this one gave: what is given once is not given again
	quiet   int64    // until when a session that the NAS did not end may report, Unix seconds
	turbo   int64    // until when it was bought, Unix seconds
	over    uint64   // terminated or moving, and nothing is under way since this entry; 0 = not yet
	gifts   []gift
	moving  string // region that becomes its home, by the row
	move    *move  // under way, nil = none
	address string // fixed, by the row
	arrived int64  // when another home released it, Unix seconds by that one's time; 0 = none did
	overdue int64  // when the oldest unpaid invoice was due, by the row, Unix seconds; 0 = all are paid
	pauses  []feed.Pause
	excess  excess

	speedCap int64 // by the row, bits per second; 0 = none
}

// seldom is what the subscription has of it, to be read.
func (sub *Subscription) seldom() seldom {
	if sub.rare == nil {
		return seldom{}
	}
	return *sub.rare
}

// keeps is the subscription's own, to be changed.
func (sub *Subscription) keeps() *seldom {
	if sub.rare == nil {
		sub.rare = &seldom{}
	}
	return sub.rare
}

func (x *seldom) none() bool {
	return x.quiet == 0 && x.over == 0 && x.turbo == 0 && x.moving == "" && x.address == "" && x.move == nil && x.arrived == 0 && x.overdue == 0 && x.speedCap == 0 && x.excess.amount == 0 && len(x.pauses)+len(x.fired)+len(x.counted)+len(x.had)+len(x.gifts)+len(x.former) == 0
}

// setRow takes a row of the feed over.
func (s *State) setRow(sub *Subscription, f *feed.Subscription, version uint64) {
	for _, t := range [...]struct {
		field *string
		value string
	}{{&sub.ID, f.ID}, {&sub.Account, f.Account}, {&sub.Login, f.Login}} {
		if *t.field != t.value {
			*t.field = s.words.keep(t.value)
		}
	}
	sub.secrets, sub.password = joined(f.Password, f.NTHash), uint32(len(f.Password))
	sub.Row, sub.ended = version, f.Terminated
	sub.setSold(s.words.one(f.Offering))
	if f.Moving != "" || f.OverdueSince != 0 || f.Address != "" || sub.rare != nil {
		x := sub.keeps()
		x.moving, x.overdue, x.address = f.Moving, f.OverdueSince, f.Address
	}
	month, day, _ := tariff.MonthDay(f.Birthday)
	sub.birthday = uint16(month*100 + day)
	if sub.Contract.Activated == 0 && f.Since != 0 {
		sub.Contract.Since = f.Since
	}
	if s.Level >= command.LevelCutOver {
		sub.cutOver = uint32(f.CutOver)
	}
	s.setSpeedCap(sub, f.SpeedCap)
	s.fixedAddressSet(sub)
}

// fixed is the address that a session of a service is given, "" = one of a pool. It is the
// main service's, and never of two sessions: where an offering has room for several there is
// none.
func (sub *Subscription) fixed(o *version) string {
	if o.serves != o.Service || o.own.SessionLimit != 1 {
		return ""
	}
	return sub.seldom().address
}

// sold is the offering by the row; another may be in force.
func (sub *Subscription) sold() string {
	if sub.rare != nil && sub.rare.sold != "" {
		return sub.rare.sold
	}
	return sub.Offering
}

func (sub *Subscription) setSold(offering string) {
	switch {
	case offering != sub.Offering:
		sub.keeps().sold = offering
	case sub.rare != nil:
		sub.rare.sold = ""
	}
}

// serve puts another offering in force; what the row says stays.
func (sub *Subscription) serve(offering string) {
	sold := sub.sold()
	sub.Offering = offering
	sub.setSold(sold)
}

// sealed returns the sealed password and NT hash.
func (sub *Subscription) sealed() (password, hash []byte) {
	return []byte(sub.secrets[:sub.password]), []byte(sub.secrets[sub.password:])
}

// readSecrets reads what a dump has of them.
func (sub *Subscription) readSecrets(r *canon.Reader, hash bool) {
	password, behind := r.View(), []byte(nil)
	if hash {
		behind = r.View()
	}
	sub.secrets, sub.password = joined(password, behind), uint32(len(password))
}

// joined allocates once.
func joined(a, b []byte) string {
	var t strings.Builder
	t.Grow(len(a) + len(b))
	t.Write(a)
	t.Write(b)
	return t.String()
}

// open are the open sessions, ascending by key.
func (sub *Subscription) open() []*Session {
	switch {
	case sub.session[0] != nil:
		return sub.session[:]
	case sub.rare != nil:
		return sub.rare.open
	}
	return nil
}

func (sub *Subscription) addOpen(sess *Session) {
	list := sub.open()
	if len(list) == 0 && (sub.rare == nil || sub.rare.open == nil) {
		sub.session[0] = sess
		return
	}
	at, _ := slices.BinarySearchFunc(list, sess, func(a, b *Session) int { return compareSession(a.Key, b.Key) })
	sub.keeps().open = slices.Insert(slices.Clip(list), at, sess)
	sub.session[0] = nil
}

func (sub *Subscription) removeOpen(sess *Session) {
	if sub.session[0] == sess {
		sub.session[0] = nil
	} else if sub.rare != nil {
		sub.rare.open = slices.DeleteFunc(sub.rare.open, func(o *Session) bool { return o == sess })
	}
}
