package aaa

import (
	"context"
	"slices"
	"strings"
	"time"

	"meridian/edge/packets"
	"meridian/internal/setting/packetlog"
	"meridian/radius/attr"
)

// PacketSearch selects packets of the record.
type PacketSearch struct {
	Keys    []packets.Key
	Session string // if set, it is the key
	Match   func(*packets.Entry) bool
	Limit   int // of each stream. It is exceeded by one, which shows that there are more.
}

// Packets searches this node's record. The result is in no order.
func (h *Handler) Packets(ctx context.Context, s PacketSearch) ([]packetlog.Packet, error) {
	if s.Session != "" {
		s.Keys = []packets.Key{packets.SessionKey(octets(s.Session))}
	}
	var found []packetlog.Packet
	tagged := map[uint64][]int{} // places in found, last first
	for _, stream := range [...]packets.Stream{packets.Accounting, packets.Accepted, packets.Refused, packets.Strays} {
		left := s.Limit + 1
		err := h.cfg.Record.Search(ctx, stream, s.Keys, func(e *packets.Entry) bool {
			if e.Code == 0 || !s.Match(e) || s.Session != "" && text(e.Request.Bytes(attr.AcctSessionID)) != s.Session {
				return true
			}
			if left--; left < 0 && e.At != found[len(found)-1].At.UnixNano() {
				return false
			}
			if e.Tag != 0 {
				tagged[e.Tag] = append(tagged[e.Tag], len(found))
			}
			found = append(found, h.describePacket(e))
			return true
		})
		if err != nil {
			return nil, err
		}
	}
	return found, h.joinReceipts(ctx, found, tagged)
}

// joinReceipts gives each request its receipt. Equal requests that arrive together have one tag, and a command may be
// applied twice, so the first request of a tag gets the first receipt.
func (h *Handler) joinReceipts(ctx context.Context, found []packetlog.Packet, tagged map[uint64][]int) error {
	if len(tagged) == 0 {
		return nil
	}
	var keys []packets.Key
	for tag := range tagged {
		keys = append(keys, packets.ReceiptKey(tag))
	}
	receipts := map[uint64][]*packetlog.PacketUsage{}
	err := h.cfg.Record.Search(ctx, packets.Accounting, keys, func(e *packets.Entry) bool {
		if len(e.Receipt) > 0 && tagged[e.Tag] != nil {
			receipts[e.Tag] = append(receipts[e.Tag], readReceipt(e.Receipt))
		}
		return true
	})
	for tag, list := range receipts {
		places := tagged[tag]
		slices.Reverse(places)
		slices.Reverse(list)
		for i := range min(len(places), len(list)) {
			found[places[i]].Usage = list[i]
		}
	}
	return err
}

func (h *Handler) describePacket(e *packets.Entry) packetlog.Packet {
	p := packetlog.Packet{
		At: time.Unix(0, e.At).UTC(), Node: h.cfg.Node, NAS: strings.Clone(e.NAS), Source: e.Source.String(),
		Login: strings.Clone(e.Login), Subscription: strings.Clone(e.Subscription), Session: text(e.Request.Bytes(attr.AcctSessionID)),
		Result: strings.Clone(e.Result), Reason: strings.Clone(e.Reason), Message: strings.Clone(e.Message),
		Request: packetlog.PacketContent{Code: e.Code.String(), Identifier: int(e.Identifier), Attributes: packets.Describe(e.Request)},
	}
	for _, a := range p.Request.Attributes {
		if a.Name == "Acct-Status-Type" {
			p.Status = a.Value
		}
	}
	if e.ReplyCode != 0 {
		p.Reply = &packetlog.PacketContent{Code: e.ReplyCode.String(), Identifier: int(e.Identifier), Attributes: packets.Describe(e.Reply)}
	}
	return p
}
