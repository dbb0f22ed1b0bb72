package collector

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"github.com/netsampler/goflow2/v2/decoders/netflow"
)

const (
	maxFields      = 256
	firstDataSet   = 256
	variableLength = 0xffff
	reversePEN     = 29305 // of the other direction's fields in a biflow, RFC 5103
	ixiaPEN        = 3054
	ixiaReverse    = 176 // its element for the bytes of the other direction
)

var errDamaged = errors.New("damaged datagram")

// role is a field that the collector reads.
type role uint8

const (
	unread role = iota
	source4
	source6
	destination4
	destination6
	natSource      // postNATSourceIPv4Address
	natDestination // postNATDestinationIPv4Address
	octets
	postOctets
	reverseOctets
	inputInterface
	outputInterface
	direction
	startUptime
	endUptime
	startSeconds
	endSeconds
	startMillis
	endMillis
	startNTP
	endNTP
	bootMillis
	samplingRate
	samplingSpace
	natEvent
	eventMillis
	firstPort
	lastPort
	portStep
	portCount
	initiatorOctets
	responderOctets
	biflowDirection
	forwardingStatus
	firewallEvent
	roles
)

// roleOf returns a field's role, and the least and most bytes that it can have. The numbers are IANA's, and from
// 40000 on those of older Cisco ASA.
func roleOf(f netflow.Field) (r role, least, most uint16) {
	if f.PenProvided {
		if f.Pen == reversePEN && f.Type == 1 || f.Pen == ixiaPEN && f.Type == ixiaReverse {
			return reverseOctets, 1, 8
		}
		return unread, 0, variableLength
	}
	switch f.Type {
	case 8:
		return source4, 4, 4
	case 27:
		return source6, 16, 16
	case 12:
		return destination4, 4, 4
	case 28:
		return destination6, 16, 16
	case 225, 40001:
		return natSource, 4, 4
	case 226, 40002:
		return natDestination, 4, 4
	}
	if r = (map[uint16]role{
		1: octets, 23: postOctets, 10: inputInterface, 14: outputInterface, 61: direction, 22: startUptime, 21: endUptime,
		150: startSeconds, 151: endSeconds, 152: startMillis, 153: endMillis, 154: startNTP, 155: endNTP, 156: startNTP, 157: endNTP,
		160: bootMillis, 34: samplingRate, 50: samplingRate, 306: samplingSpace, 230: natEvent, 323: eventMillis, 361: firstPort, 362: lastPort,
		363: portStep, 364: portCount, 231: initiatorOctets, 232: responderOctets, 239: biflowDirection,
		89: forwardingStatus, 233: firewallEvent, 40005: firewallEvent,
	})[f.Type]; r == unread {
		return unread, 0, variableLength
	}
	return r, 1, 8
}

type templateKey struct {
	Version uint16 `json:"Version"`
	Domain  uint32 `json:"Domain"`
	ID      uint16 `json:"ID"`
}

// template describes the records of a set.
type template struct {
	templateKey
	Fields  []netflow.Field `json:"Fields"`
	Scopes  []netflow.Field `json:"Scopes"`
	Options bool            `json:"Options"`

	heard    time.Time
	size     int // of a record; the least, if it is variable
	variable bool
	roles    []role
	at       layout // unless it is variable
}

// layout says where a record has each field. A field that it lacks is empty.
type layout [roles]struct{ from, to uint32 }

// compile prepares the template, and reports whether it is usable.
func (t *template) compile() bool {
	t.size = 0
	for _, f := range slices.Concat(t.Scopes, t.Fields) {
		r, least, most := roleOf(f)
		if f.Length < least || f.Length > most {
			r = unread
		}
		t.roles = append(t.roles, r)
		if f.Length == variableLength {
			t.variable, f.Length = true, 1
		}
		t.at[r].from = uint32(t.size)
		t.size += int(f.Length)
		t.at[r].to = uint32(t.size)
	}
	return t.ID >= firstDataSet && len(t.roles) <= maxFields && t.size > 0 && t.size >= len(t.roles)/2
}

// locate lays out a record with fields of variable length. It returns its size, or 0 if it is cut short.
func (t *template) locate(b []byte, at *layout) (size int) {
	for i, f := range t.Fields {
		n := int(f.Length)
		if n == variableLength {
			switch {
			case size < len(b) && b[size] < 255:
				n, size = int(b[size]), size+1
			case size+3 <= len(b):
				n, size = int(binary.BigEndian.Uint16(b[size+1:])), size+3
			default:
				return 0
			}
		}
		at[t.roles[i]].from, at[t.roles[i]].to = uint32(size), uint32(size+n)
		if size += n; size > len(b) {
			return 0
		}
	}
	return size
}

// readTemplates decodes a template set or an options template set.
func readTemplates(h *header, id uint16, body []byte) (list []*template, err error) {
	add := func(id uint16, scopes, fields []netflow.Field, options bool) {
		if len(scopes)+len(fields) == 0 { // padding, or a withdrawal, which has no meaning over UDP (RFC 7011 section 8.4)
			return
		}
		t := &template{templateKey: templateKey{h.version, h.domain, id}, Fields: fields, Scopes: scopes, Options: options}
		if list = append(list, t); !t.compile() {
			err = errDamaged
		}
	}
	var failed error
	switch payload := bytes.NewBuffer(body); {
	case h.version == 9 && id == 0, h.version == 10 && id == 2:
		var records []netflow.TemplateRecord
		records, failed = netflow.DecodeTemplateSet(h.version, payload)
		for _, r := range records {
			add(r.TemplateId, nil, r.Fields, false)
		}
	case h.version == 9 && id == 1:
		var records []netflow.NFv9OptionsTemplateRecord
		records, failed = netflow.DecodeNFv9OptionsTemplateSet(payload)
		for _, r := range records {
			add(r.TemplateId, r.Scopes, r.Options, true)
		}
	case h.version == 10 && id == 3:
		var records []netflow.IPFIXOptionsTemplateRecord
		records, failed = netflow.DecodeIPFIXOptionsTemplateSet(payload)
		for _, r := range records {
			add(r.TemplateId, r.Scopes, r.Options, true)
		}
	default:
		err = errDamaged
	}
	return list, errors.Join(err, failed)
}

// v5Template describes the fixed record of NetFlow v5.
func v5Template() *template {
	t := &template{}
	for _, f := range [...][2]uint16{{8, 4}, {12, 4}, {15, 4}, {10, 2}, {14, 2}, {2, 4}, {1, 4}, {22, 4}, {21, 4}, {210, 16}} {
		t.Fields = append(t.Fields, netflow.Field{Type: f[0], Length: f[1]})
	}
	t.compile()
	return t
}
