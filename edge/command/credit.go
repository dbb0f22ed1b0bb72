package command

import (
	"meridian/internal/pure/canon"
	"meridian/internal/pure/money"
)

// CreditKind is what a credit-control request asks for.
type CreditKind uint8

// The first three are of a session. The others are single requests with one group.
const (
	CreditInitial CreditKind = iota + 1
	CreditUpdate
	CreditTerminate
	CreditDebit  // sells events, all or none
	CreditRefund // undoes a debit
	CreditPrice  // tells what units would cost
	CreditCheck  // tells whether they could be paid
)

// Limits of a Credit. A request beyond them is refused with ReasonMalformed.
const (
	MaxCreditGroups = 32  // of a request, and of a session
	MaxCreditText   = 400 // bytes of a text
)

// IdentityKind is how a request names its subscriber.
type IdentityKind uint8

// Kinds of identities. A name is a login, an alias, or a SIP or tel URI whose user is one of these or an MSISDN.
const (
	ByIMSI IdentityKind = iota + 1
	ByMSISDN
	ByName
)

// Identity is one name of a subscriber, as it was sent.
type Identity struct {
	Kind  IdentityKind
	Value string
}

// Units are amounts that a request asks for.
type Units struct {
	Seconds, Bytes, Events int64
}

// CreditGroup is the part of a request that is about one service.
type CreditGroup struct {
	ID      uint64 // the same in every request of the session, such as a rating group
	Service string // of the offering; "" = the one that the NAS gives. The group's first request decides

	Wants bool  // a grant is asked for; otherwise what is held for the group is released
	Want  Units // zero = the offering's quota, or one event

	Seconds int64  // used since the group's last report
	In, Out uint64 // the same, in bytes; In is from the subscriber
}

// Credit is one whole credit-control request. It needs LevelCredit. SessionID and Number identify it at every node and
// through every NAS, so it may be proposed any number of times.
//
// The result is OK; Repeated, with the first answer; Quarantined for the end of an unknown session that has usage;
// Refused with a reason; OutOfOrder if the id is another request's; or Overloaded or NotConfigured if the peer should
// try again. Result.Answer has the rest, also after a refusal.
type Credit struct {
	Meta
	NAS        string // registry id of the peer
	SessionID  string
	Number     uint32
	Kind       CreditKind
	Identities []Identity // the first that is known counts
	Groups     []CreditGroup

	Called, Calling string // numbers
	FramedIP        string
	Origin          string // what the server needs to address the client; returned with effects
	Cause           uint32 // of a CreditTerminate, as an Acct-Terminate-Cause; 0 = 1, user request
	Receipt         string // of a CreditRefund: Answer.Receipt of the debit; "" = the debit had this SessionID and number 0

	// These need LevelBearers.
	Bearer      Bearer
	OriginState uint32 // rises when the client restarts; 0 = not known
}

// Bearer is what a mobile core says about a data session.
type Bearer struct {
	Present bool
	APN     string // in lower case, without the operator's suffix
	Network string // MCC and MNC of the serving network
	Prefix  string // IPv6
}

func (c *Credit) kind() kind {
	if c.Bearer != (Bearer{}) || c.OriginState != 0 {
		return kindBearerCredit
	}
	return kindCredit
}

func (c *Credit) texts() [7]*string {
	return [...]*string{&c.NAS, &c.SessionID, &c.Called, &c.Calling, &c.FramedIP, &c.Origin, &c.Receipt}
}

// Valid reports whether the request is within the limits, and has only text that the ledger can hold.
func (c *Credit) Valid() bool {
	ok := c.Kind >= CreditInitial && c.Kind <= CreditCheck && c.NAS != "" && c.SessionID != "" &&
		len(c.Groups) <= MaxCreditGroups && (c.Kind < CreditDebit || c.Kind == CreditRefund || len(c.Groups) == 1)
	for _, text := range c.texts() {
		ok = ok && isText(*text, MaxCreditText)
	}
	for _, text := range [...]string{c.Bearer.APN, c.Bearer.Network, c.Bearer.Prefix} {
		ok = ok && isText(text, MaxCreditText)
	}
	for i := 0; ok && i < len(c.Groups); i++ {
		g := &c.Groups[i]
		ok = isText(g.Service, MaxCreditText) && min(g.Seconds, g.Want.Seconds, g.Want.Bytes, g.Want.Events) >= 0
		for k := range i {
			ok = ok && c.Groups[k].ID != g.ID
		}
	}
	return ok
}

func (c *Credit) append(w *canon.Writer) {
	c.Meta.append(w)
	for _, text := range c.texts() {
		w.String(*text)
	}
	w.Uvarint(uint64(c.Number))
	w.Byte(byte(c.Kind))
	w.Uvarint(uint64(c.Cause))
	w.Uvarint(uint64(len(c.Identities)))
	for _, id := range c.Identities {
		w.Byte(byte(id.Kind))
		w.String(id.Value)
	}
	w.Uvarint(uint64(len(c.Groups)))
	for i := range c.Groups {
		g := &c.Groups[i]
		w.Uvarint(g.ID)
		w.String(g.Service)
		w.Bool(g.Wants)
		g.Want.append(w)
		w.Varint(g.Seconds)
		w.Uvarint(g.In)
		w.Uvarint(g.Out)
	}
	if c.kind() == kindBearerCredit {
		w.Bool(c.Bearer.Present)
		w.String(c.Bearer.APN)
		w.String(c.Bearer.Network)
		w.String(c.Bearer.Prefix)
		w.Uvarint(uint64(c.OriginState))
	}
}

func readBearerCredit(r *canon.Reader) *Credit {
	c := readCredit(r)
	c.Bearer = Bearer{Present: r.Bool(), APN: r.String(), Network: r.String(), Prefix: r.String()}
	if c.OriginState = r.Uint32(); c.kind() != kindBearerCredit {
		r.Fail("a credit-control request lacks its bearer")
	}
	return c
}

func readCredit(r *canon.Reader) *Credit {
	c := &Credit{Meta: readMeta(r)}
	for _, text := range c.texts() {
		*text = r.String()
	}
	c.Number, c.Kind, c.Cause = r.Uint32(), CreditKind(r.Byte()), r.Uint32()
	for n := r.Count(2); n > 0; n-- {
		c.Identities = append(c.Identities, Identity{IdentityKind(r.Byte()), r.String()})
	}
	for n := r.Count(9); n > 0; n-- {
		c.Groups = append(c.Groups, CreditGroup{
			ID: r.Uvarint(), Service: r.String(), Wants: r.Bool(), Want: readUnits(r), Seconds: r.Varint(),
			In: r.Uvarint(), Out: r.Uvarint(),
		})
	}
	return c
}

func (u Units) append(w *canon.Writer) {
	w.Varint(u.Seconds)
	w.Varint(u.Bytes)
	w.Varint(u.Events)
}

func readUnits(r *canon.Reader) Units { return Units{r.Varint(), r.Varint(), r.Varint()} }

// Grant is the answer for one group.
type Grant struct {
	ID     uint64
	Reason Reason // why nothing is granted; ReasonNone also if nothing was asked for
	Units         // counted from now; zero = none
	Final  bool   // the money ends with these units

	Validity  int64 // seconds after which the client must report
	Threshold int64 // it should report when so many of the units remain; 0 = none
}

// Answer is what a Credit is answered beyond its code.
type Answer struct {
	Grants []Grant // in the order of the request's groups; none if the whole request was refused before they were read

	Cost     money.Amount // of a debit, refund or price enquiry
	Currency money.Currency
	Enough   bool   // of a balance check or price enquiry: the units could be paid
	Receipt  string // of a debit: names it in a refund
}

// Encode returns the value of Result.Credit.
func (a *Answer) Encode() string {
	var room [64]byte
	w := canon.Writer{B: room[:0]}
	w.Uvarint(uint64(len(a.Grants)))
	for i := range a.Grants {
		g := &a.Grants[i]
		w.Uvarint(g.ID)
		w.Byte(byte(g.Reason))
		g.append(&w)
		w.Bool(g.Final)
		w.Varint(g.Validity)
		w.Varint(g.Threshold)
	}
	w.Varint(int64(a.Cost))
	w.String(string(a.Currency))
	w.Bool(a.Enough)
	w.String(a.Receipt)
	return string(w.B)
}

// Answer decodes the result of a Credit. It is zero if the result has none, or a damaged one.
func (r Result) Answer() (a Answer) {
	if r.Credit == "" {
		return a
	}
	in := canon.NewReader([]byte(r.Credit))
	for n := in.Count(8); n > 0; n-- {
		a.Grants = append(a.Grants, Grant{
			ID: in.Uvarint(), Reason: Reason(in.Byte()), Units: readUnits(in), Final: in.Bool(), Validity: in.Varint(),
			Threshold: in.Varint(),
		})
	}
	a.Cost, a.Currency, a.Enough, a.Receipt = money.Amount(in.Varint()), money.Currency(in.String()), in.Bool(), in.String()
	if in.Close() != nil {
		return Answer{}
	}
	return a
}

// OfEvents reports whether an event request with these units is about events. One that names no units is about one.
func (u Units) OfEvents() bool { return u.Events > 0 || u.Seconds == 0 && u.Bytes == 0 }
