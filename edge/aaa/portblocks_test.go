package aaa

import (
	"fmt"
	"strings"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/journal"
	"meridian/radius"
	"meridian/radius/attr"
)

func huaweiBlock(first, last uint32, update ...uint32) func(*attr.Builder) {
	return func(b *attr.Builder) {
		b.VSA(2011, 161, []byte{203, 0, 113, 5})
		b.VSAUint32(2011, 162, first)
		b.VSAUint32(2011, 163, last)
		for _, u := range update {
			b.VSAUint32(2011, 165, u)
		}
	}
}

// portRange is an IP-Port-Range with these TLVs.
func portRange(tlvs string) func(*attr.Builder) {
	return func(b *attr.Builder) { b.String(241, "\x06"+tlvs) }
}

const (
	tlvAllocate   = "\x08\x06\x00\x00\x00\x01"
	tlvDeallocate = "\x08\x06\x00\x00\x00\x02"
	tlvPorts      = "\x03\x06\xcb\x00\x71\x05\x09\x06\x00\x00\x08\x00\x0a\x06\x00\x00\x09\xff"
)

func TestPortBlocksOfAccounting(t *testing.T) {
	h, r := fuzzHandler(t)
	const block = " 100.64.0.7 203.0.113.5:2048-2559"
	for i, c := range []struct {
		status  attr.AcctStatus
		seconds int64
		fill    func(*attr.Builder)
		want    string
	}{
		{attr.AcctStart, 0, huaweiBlock(2048, 2559), "allocated" + block},
		{attr.AcctInterim, 60, huaweiBlock(2048, 2559), "held" + block},
		{attr.AcctInterim, 120, huaweiBlock(2048, 2559), ""},
		{attr.AcctInterim, 60 + heldEvery, huaweiBlock(2048, 2559), "held" + block},
		{attr.AcctInterim, 1000, huaweiBlock(2048, 2559, 1), "released" + block},
		{attr.AcctInterim, 1001, huaweiBlock(2048, 2559, 0), "allocated" + block},
		{attr.AcctInterim, 1002, huaweiBlock(2048, 1<<16), "held  203.0.113.5:0-0"}, // a mark
		{attr.AcctInterim, 1003, huaweiBlock(0, 0, 1), ""},
		{attr.AcctInterim, 1004, portRange(tlvAllocate + tlvPorts), "allocated" + block},
		{attr.AcctInterim, 1005, portRange(tlvPorts + tlvDeallocate), "released" + block},
		{attr.AcctInterim, 1006, portRange(tlvDeallocate), "released 100.64.0.7 :0-0"},
		{attr.AcctInterim, 1007, portRange(tlvDeallocate + "\x09\x04\x08\x00"), "held  :0-0"},
		{attr.AcctInterim, 2008, portRange(tlvDeallocate + "\x09\x06\x00"), "held  :0-0"},
		{attr.AcctInterim, 2009, portRange(tlvPorts), "held  203.0.113.5:0-0"},
		{attr.AcctStop, 2010, huaweiBlock(2048, 2559), "released" + block},
	} {
		r.set(func(r *region) { r.proposed = nil })
		answer := answers(t, h, radius.CodeAccountingRequest, attributes(t, func(b *attr.Builder) {
			b.Uint32(attr.AcctStatusType, uint32(c.status))
			b.String(attr.AcctSessionID, "s1")
			b.String(attr.UserName, "good")
			b.Bytes(attr.FramedIPAddress, []byte{100, 64, 0, 7})
			b.Time(attr.EventTimestamp, at(c.seconds))
			c.fill(b)
		}))
		var got []string
		for _, cmd := range r.proposed {
			if p, ok := cmd.(*command.PortBlocks); ok {
				for _, x := range p.Blocks.Events {
					got = append(got, fmt.Sprintf("%s %s %s:%d-%d", []string{"", "allocated", "released", "held"}[x.Op], x.Private, x.Public, x.First, x.Last))
				}
			}
		}
		if answer.Dropped || strings.Join(got, ", ") != c.want {
			t.Errorf("request %d: %q, dropped %v; want %q", i, got, answer.Dropped, c.want)
		}
	}
}

// noBlocks is a Log that loses port blocks.
type noBlocks struct{ inline }

func (l noBlocks) Propose(c command.Command, done func(command.Result, error)) {
	if _, ok := c.(*command.PortBlocks); ok {
		done(command.Result{}, errNoLeader)
		return
	}
	l.inline.Propose(c, done)
}

func TestUnrecordedPortBlockIsNotAcknowledged(t *testing.T) {
	h, r := fuzzHandler(t)
	h.log = noBlocks{inline{r}}
	request := attributes(t, func(b *attr.Builder) {
		b.Uint32(attr.AcctStatusType, uint32(attr.AcctInterim))
		b.String(attr.AcctSessionID, "s1")
		huaweiBlock(2048, 2559)(b)
	})
	for range 2 {
		if !answers(t, h, radius.CodeAccountingRequest, request).Dropped {
			t.Error("the request was acknowledged")
		}
	}
}

func FuzzPortBlocks(f *testing.F) {
	for _, fill := range []func(*attr.Builder){huaweiBlock(2048, 2559, 1), portRange(tlvAllocate + tlvPorts), portRange(tlvDeallocate)} {
		f.Add(attributes(f, fill))
	}
	f.Fuzz(func(t *testing.T, list []byte) {
		for _, x := range portBlocksOf(list, &command.Accounting{SessionID: "s1", FramedIP: "100.64.0.7", Status: command.Interim}) {
			if x == (journal.BlockEvent{Op: journal.MarkUnread, Public: x.Public}) {
				continue
			}
			all := x.Op == journal.BlockReleased && x.First == 0 && x.Last == 0
			if !all && (x.Public == "" || x.First == 0 || x.Last < x.First) || x.Private == "" {
				t.Errorf("%x gives %+v", list, x)
			}
		}
	})
}
