package feed

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"slices"
	"unicode/utf8"

	"meridian/internal/pure/journal"
)

// plain reads a body as Encode writes it: an object of texts without escapes, whole numbers,
// true and base64, without white space. Leases and subscriptions come to a new region by the
// million, and each of its nodes reads them. What is written otherwise is odd, and left to
// encoding/json, which takes many times as long.
type plain struct {
	rest []byte
	sep  byte // what stands before the next field
	odd  bool
	id   string // of the row
	in   *Reader
}

// decode reads a row's body as an entity, which is empty.
func (d *Reader) decode(r *Row, entity any) error {
	p := plain{rest: r.Body, sep: '{', id: r.ID, in: d}
	switch e := entity.(type) {
	case *Lease:
		if p.lease(e); !p.odd {
			return nil
		}
		*e = Lease{}
	case *Subscription:
		if p.subscription(e); !p.odd {
			return nil
		}
		*e = Subscription{}
	}
	return json.Unmarshal(r.Body, entity)
}

func (p *plain) lease(e *Lease) {
	for name, more := p.next(); more; name, more = p.next() {
		switch string(name) {
		case "bucket":
			e.Bucket = p.like(p.id)
		case "account":
			e.Account = p.text()
		case "unit":
			p.in.unit = p.like(p.in.unit)
			e.Unit = journal.Unit(p.in.unit)
		case "priority":
			e.Priority = int(p.number())
		case "expires_at":
			e.ExpiresAt = p.number()
		case "epoch":
			e.Epoch = p.count()
		case "granted":
			e.Granted = p.number()
		case "reclaim_to":
			e.ReclaimTo = p.number()
		case "allowance":
			e.Allowance = p.number()
		case "period":
			e.Period = p.number()
		case "low_water":
			e.LowWater = p.number()
		case "credit_limit":
			e.CreditLimit = p.number()
		case "postpaid":
			e.Postpaid = p.truth()
		case "usage_limit":
			e.UsageLimit = p.truth()
		case "fees_uncounted":
			e.FeesUncounted = p.number()
		case "in_suspense":
			e.InSuspense = p.number()
		case "debt":
			e.Debt = p.number()
		case "overdue":
			e.Overdue = p.truth()
		case "charges_uncounted":
			e.ChargesUncounted = p.number()
		case "fees_cleared":
			e.FeesCleared = p.number()
		default:
			p.odd = true
		}
	}
}

func (p *plain) subscription(e *Subscription) {
	for name, more := p.next(); more; name, more = p.next() {
		switch string(name) {
		case "id":
			e.ID = p.like(p.id)
		case "account":
			e.Account = p.text()
		case "login":
			e.Login = p.text()
		case "password":
			e.Password = p.octets()
		case "nt_hash":
			e.NTHash = p.octets()
		case "offering":
			p.in.offering = p.like(p.in.offering)
			e.Offering = p.in.offering
		case "terminated":
			e.Terminated = p.truth()
		case "moving":
			e.Moving = p.text()
		case "gone":
			e.Gone = p.truth()
		case "overdue_since":
			e.OverdueSince = p.number()
		case "address":
			e.Address = p.text()
		case "since":
			e.Since = p.number()
		case "first_day":
			e.FirstDay = p.number()
		case "entered":
			e.Entered = p.number()
		case "cut_over":
			e.CutOver = p.number()
		case "paid_until":
			e.PaidUntil = p.number()
		case "barred":
			e.Barred = p.truth()
		case "speed_cap":
			e.SpeedCap = p.number()
		case "promotion":
			e.Promotion = p.text()
		case "birthday":
			e.Birthday = p.text()
		default:
			p.odd = true
		}
	}
}

// next gives the name of the next field, if there is one.
func (p *plain) next() (name []byte, more bool) {
	if p.odd || string(p.rest) == "}" && p.sep == ',' {
		return nil, false
	}
	p.skip(p.sep)
	p.sep = ','
	name = p.quoted()
	p.skip(':')
	return name, !p.odd
}

func (p *plain) skip(c byte) {
	if len(p.rest) == 0 || p.rest[0] != c {
		p.odd = true
		return
	}
	p.rest = p.rest[1:]
}

func (p *plain) quoted() []byte {
	p.skip('"')
	ascii, i := true, 0
	for len(p.rest)-i >= 8 && !special(binary.LittleEndian.Uint64(p.rest[i:])) {
		i += 8
	}
	for ; i < len(p.rest); i++ {
		switch c := p.rest[i]; {
		case c == '"':
			text := p.rest[:i]
			p.rest = p.rest[i+1:]
			p.odd = p.odd || !ascii && !utf8.Valid(text)
			return text
		case c < ' ' || c == '\\':
			p.odd = true
			return nil
		case c >= utf8.RuneSelf:
			ascii = false
		}
	}
	p.odd = true
	return nil
}

// special tells whether one of eight octets is a quote, a backslash, a control character or beyond ASCII.
func special(x uint64) bool {
	const ones, tops = 0x0101010101010101, 0x8080808080808080
	return (x|(x-' '*ones)|((x^'"'*ones)-ones)|((x^'\\'*ones)-ones))&tops != 0
}

func (p *plain) text() string { return string(p.quoted()) }

// like reads a text that is likely to be one that is there already.
func (p *plain) like(known string) string {
	if text := p.quoted(); string(text) != known {
		return string(text)
	}
	return known
}

func (p *plain) octets() []byte {
	text, at := p.quoted(), len(p.in.octets)
	if len(text) == 0 {
		return []byte{} // and not nil, as encoding/json has it
	}
	var err error
	p.in.octets, err = base64.StdEncoding.AppendDecode(p.in.octets, text)
	p.odd = p.odd || err != nil
	return slices.Clip(p.in.octets[at:])
}

// truth reads true: what is false is not written.
func (p *plain) truth() bool {
	const yes = "true"
	if len(p.rest) < len(yes) || string(p.rest[:len(yes)]) != yes {
		p.odd = true
		return false
	}
	p.rest = p.rest[len(yes):]
	return true
}

func (p *plain) number() int64 {
	if len(p.rest) > 0 && p.rest[0] == '-' {
		p.rest = p.rest[1:]
		return -int64(p.count())
	}
	return int64(p.count())
}

// count reads up to 18 digits, which no type here is too small for.
func (p *plain) count() (n uint64) {
	i := 0
	for ; i < len(p.rest) && p.rest[i] >= '0' && p.rest[i] <= '9'; i++ {
		if i == 18 {
			p.odd = true
			return 0
		}
		n = 10*n + uint64(p.rest[i]-'0')
	}
	p.odd = p.odd || i == 0 || i > 1 && p.rest[0] == '0'
	p.rest = p.rest[i:]
	return n
}
