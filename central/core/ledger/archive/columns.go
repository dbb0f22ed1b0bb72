package archive

import (
	"bytes"
	"errors"
	"slices"
	"strings"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/journal"
	"meridian/internal/pure/rating"
)

// A file stores its entries by column, which compresses to a third of what whole entries do. The fields that vary are
// taken out of an entry, each stored as its difference from a prediction. The rest is a template in the ledger's own
// encoding, stored once. Changing a column or a prediction needs a new fileFormat.

// Columns, in the file's order.
const (
	colFlags = iota
	colTemplateNumber
	colTemplate // also entries that are stored whole
	colAt
	colAccount
	colSubscription
	colSession
	colSessionStart
	colCut
	colBucket
	colAmount
	colTimes
	colVolume
	colCounters
	colLine
	colTimeline
	colQuantity
	colPrice
	colJournal
	columnCount
)

// Flags of an item.
const (
	flagMoved = 1 << iota
	flagJournal
	flagWhole // the entry cannot be taken apart
)

// columns writes or reads the columns. One description of the fields serves both directions: a method stores the
// value that its pointer has, or sets it.
type columns struct {
	w [columnCount]canon.Writer
	r []*canon.Reader // nil while writing

	numbers   map[string]uint64 // of the templates, from 1, while writing
	templates [][]byte          // while reading
	previous  journal.Entry
	sessions  map[string]*journal.Entry // the last usage record of each account
}

func newColumns() *columns {
	return &columns{numbers: map[string]uint64{}, sessions: map[string]*journal.Entry{}}
}

func number[T ~int64 | ~uint64 | ~uint32](c *columns, column int, v *T, predicted T) {
	if c.r == nil {
		c.w[column].Varint(int64(*v) - int64(predicted))
	} else {
		*v = T(c.r[column].Varint() + int64(predicted))
	}
}

// text stores the number of the first prediction that is right, or else the text itself.
func (c *columns) text(column int, v *string, predicted ...string) {
	i := int64(slices.Index(predicted, *v))
	switch number(c, column, &i, 0); {
	case i >= 0 && i < int64(len(predicted)):
		*v = predicted[i]
	case c.r == nil:
		c.w[column].String(*v)
	default:
		*v = c.r[column].String()
	}
}

// template returns an entry without the fields that have columns, or nil if the entry must be stored whole.
func template(e journal.Entry, raw []byte, seq uint64) []byte {
	if e.Seq != seq || !bytes.Equal(e.Encode(), raw) {
		return nil
	}
	e.Seq, e.At, e.Account, e.Subscription, e.Session.ID, e.Session.Start, e.Cut, e.Bucket, e.Amount = 1, 0, "", "", "", 0, 0, "-", 0
	if u := e.Usage; u != nil {
		e.Usage = &journal.UsageRecord{Service: u.Service, TerminateCause: u.TerminateCause, Offering: u.Offering, OfferingVersion: u.OfferingVersion,
			TariffHash: u.TariffHash, CalledStation: u.CalledStation, Parts: u.Parts}
		for _, s := range u.Slices {
			e.Usage.Slices = append(e.Usage.Slices, rating.Slice{Rule: s.Rule})
		}
	}
	return e.Encode()
}

func price(u *journal.UsageRecord) (sum int64) {
	if u == nil {
		return 0
	}
	for _, s := range u.Slices {
		sum += int64(s.Amount)
	}
	for i := range u.Parts {
		for _, s := range u.Parts[i].Slices {
			sum += int64(s.Amount)
		}
	}
	return sum
}

// fields stores or sets the fields that template leaves out.
func (c *columns) fields(e *journal.Entry) {
	number(c, colAt, &e.At, c.previous.At)
	c.text(colAccount, &e.Account, c.previous.Account, "")
	last := c.sessions[e.Account]
	if last == nil {
		last = &journal.Entry{Usage: &journal.UsageRecord{}}
	}
	c.text(colSubscription, &e.Subscription, last.Subscription, "")
	c.text(colSession, &e.Session.ID, last.Session.ID, "")
	if e.Session.ID != last.Session.ID {
		last = &journal.Entry{Usage: &journal.UsageRecord{}}
	}
	number(c, colSessionStart, &e.Session.Start, last.Session.Start)
	number(c, colCut, &e.Cut, last.Cut)
	c.text(colBucket, &e.Bucket, "", e.Account+"/cash")
	number(c, colAmount, &e.Amount, price(c.previous.Usage))
	if c.previous = *e; e.Usage != nil {
		c.usage(e, last.Usage)
		c.sessions[e.Account] = e
	}
}

func (c *columns) usage(e *journal.Entry, last *journal.UsageRecord) {
	u := e.Usage
	number(c, colCut, &u.Number, e.Cut)
	number(c, colTimes, &u.To, e.At/1e6)
	number(c, colTimes, &u.Seconds, last.Seconds)
	number(c, colTimes, &u.From, u.To-u.Seconds)
	number(c, colTimes, &u.CumulativeSeconds, u.To-e.Session.Start)
	number(c, colVolume, &u.InOctets, 0)
	number(c, colVolume, &u.OutOctets, 0)
	number(c, colCounters, &u.CumulativeIn, last.CumulativeIn+u.InOctets)
	number(c, colCounters, &u.CumulativeOut, last.CumulativeOut+u.OutOctets)
	c.text(colLine, &u.FramedIP, last.FramedIP)
	c.text(colLine, &u.NASPort, last.NASPort)
	c.text(colLine, &u.CallingStation, last.CallingStation)
	timeline := string(u.Timeline)
	if c.text(colTimeline, &timeline, ""); timeline != "" {
		u.Timeline = journal.Timeline(timeline)
	}
	before := last.Before
	for _, s := range last.Slices {
		before = rating.State{Quantity: before.Quantity + s.Quantity, Charged: before.Charged + s.Amount}
	}
	number(c, colCounters, &u.Before.Quantity, before.Quantity)
	number(c, colCounters, &u.Before.Charged, before.Charged)
	left := int64(u.InOctets + u.OutOctets)
	for i := range u.Slices {
		number(c, colQuantity, &u.Slices[i].Quantity, left)
		number(c, colPrice, &u.Slices[i].Amount, 0)
		left -= u.Slices[i].Quantity
	}
}

// journal stores or sets the journal of the previous entry.
func (c *columns) journal(j *journal.Journal) error {
	const mostPostings = 1 << 15
	e, n := &c.previous, uint64(len(j.Postings))
	number(c, colJournal, &j.At, e.At)
	c.text(colJournal, &j.Kind)
	if number(c, colJournal, &n, 0); n > mostPostings {
		return errors.New("a journal has too many postings")
	}
	j.Postings = append(j.Postings, make([]journal.Posting, int(n)-len(j.Postings))...)
	for i, amount := 0, e.Amount; i < len(j.Postings); i, amount = i+1, -amount {
		p := &j.Postings[i]
		code, own := strings.CutSuffix(p.Account, e.Account)
		owner, unit := "", string(p.Unit)
		if own {
			owner = e.Account
		}
		c.text(colJournal, &code)
		c.text(colJournal, &owner, "", e.Account)
		c.text(colJournal, &unit, string(e.Unit))
		number(c, colJournal, &p.Amount, amount)
		p.Account, p.Unit = code+owner, journal.Unit(unit)
	}
	return nil
}

func (c *columns) writeItem(it *Item, seq uint64) error {
	var flags byte
	var rest []byte
	e, unreadable := journal.DecodeEntry(it.Raw)
	if unreadable == nil {
		rest = template(e, it.Raw, seq)
	}
	for flag, set := range map[byte]bool{flagMoved: it.Moved, flagJournal: it.Journal != nil, flagWhole: rest == nil} {
		if set {
			flags |= flag
		}
	}
	if c.w[colFlags].Byte(flags); rest == nil {
		c.w[colTemplate].Bytes(it.Raw)
	} else {
		n := c.numbers[string(rest)]
		if c.w[colTemplateNumber].Uvarint(n); n == 0 {
			c.numbers[string(rest)] = uint64(len(c.numbers) + 1)
			c.w[colTemplate].Bytes(rest)
		}
		c.fields(&e)
	}
	if it.Journal == nil {
		return nil
	}
	return c.journal(it.Journal)
}

func (c *columns) readItem(it *Item, seq uint64) error {
	flags := c.r[colFlags].Byte()
	if it.Moved = flags&flagMoved != 0; flags&flagWhole != 0 {
		it.Raw = c.r[colTemplate].View()
	} else {
		n := c.r[colTemplateNumber].Uvarint()
		if n == 0 {
			c.templates = append(c.templates, c.r[colTemplate].View())
			n = uint64(len(c.templates))
		}
		if n > uint64(len(c.templates)) {
			return errors.New("an entry names a template that does not exist")
		}
		e, err := journal.DecodeEntry(c.templates[n-1])
		if err != nil {
			return err
		}
		e.Seq = seq
		c.fields(&e)
		it.Raw = e.Encode()
	}
	if flags&flagJournal == 0 {
		return nil
	}
	it.Journal = &journal.Journal{}
	return c.journal(it.Journal)
}
