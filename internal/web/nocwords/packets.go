package nocwords

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/a-h/templ"

	"meridian/internal/setting/packetlog"
	"meridian/internal/web"
)

// PacketList is a page of recorded packets.
type PacketList struct {
	Packets []packetlog.Packet
	More    bool
	Charges bool // the user may see money
	// Link returns the address of a packet's session. It is nil on a session's own page.
	Link func(packetlog.Packet) string
}

// PacketTable shows the packets beside what each was charged. The parameter after leads to older ones.
func PacketTable(ctx context.Context, list PacketList) templ.Component {
	ctx = translating(ctx)
	next := ""
	if list.More && len(list.Packets) > 0 {
		next = list.Packets[len(list.Packets)-1].At.Format(time.RFC3339Nano)
	}
	table := web.Table(list.columns(ctx), list.Packets,
		web.T(ctx, "No such packet is recorded. Nodes keep packets for a limited time, and keep no unknown login: search for its MAC address."))
	return packetCard(table, next)
}

func (l PacketList) columns(ctx context.Context) []web.Column[packetlog.Packet] {
	type packet = packetlog.Packet
	added := func(bytes func(*packetlog.PacketUsage) uint64) func(packet) web.Cell {
		return func(p packet) web.Cell {
			if p.Usage == nil {
				return web.Cell{}
			}
			return web.Cell{Text: web.Bytes(ctx, bytes(p.Usage)), Title: web.Number(ctx, bytes(p.Usage)), NoWrap: true}
		}
	}
	return []web.Column[packet]{
		{Title: web.T(ctx, "Time"), Cell: func(p packet) web.Cell {
			return web.Cell{Text: web.Timestamp(ctx, p.At), NoWrap: true, Note: web.Join(ctx, cmp.Or(p.NAS, p.Source), p.Node)}
		}},
		{Title: web.T(ctx, "Packet"), Cell: func(p packet) web.Cell {
			id := fmt.Sprintf("packet-%s-%d-%d", p.Node, p.At.UnixNano(), p.Request.Identifier)
			return web.Custom(packetDetails(id, cmp.Or(p.Status, p.Request.Code), packetText(ctx, &p)))
		}},
		{Title: web.T(ctx, "Session"), Hide: l.Link == nil, Cell: func(p packet) web.Cell {
			if p.Session == "" || p.NAS == "" {
				return web.Cell{}
			}
			return web.Cell{Text: p.Session, Code: true, Href: l.Link(p)}
		}},
		{Title: web.T(ctx, "Result"), Cell: func(p packet) web.Cell { return packetResult(ctx, &p) }},
		{Title: web.T(ctx, "Download added"), Numeric: true, Cell: added(func(u *packetlog.PacketUsage) uint64 { return u.Out })},
		{Title: web.T(ctx, "Upload added"), Numeric: true, Cell: added(func(u *packetlog.PacketUsage) uint64 { return u.In })},
		{Title: web.T(ctx, "Time added"), Numeric: true, Cell: func(p packet) web.Cell {
			if p.Usage == nil {
				return web.Cell{}
			}
			return web.Cell{Text: web.Duration(ctx, time.Duration(p.Usage.Seconds)*time.Second), NoWrap: true}
		}},
		{Title: web.T(ctx, "Charged"), Numeric: true, Hide: !l.Charges, Cell: func(p packet) web.Cell { return packetCharges(ctx, p.Usage) }},
	}
}

// SessionStart returns the start of the session that took a packet, for a link, or "".
func SessionStart(p packetlog.Packet) string {
	if p.Usage == nil || p.Usage.Since.IsZero() {
		return ""
	}
	return p.Usage.Since.Format(time.RFC3339)
}

func packetResult(ctx context.Context, p *packetlog.Packet) web.Cell {
	c := Result(ctx, p.Result)
	switch p.Result {
	case packetlog.Acknowledged:
		c = web.Tag(web.OK, web.T(ctx, "Acknowledged"))
	case packetlog.Challenged:
		c = web.Tag(web.Neutral, web.T(ctx, "Challenged"))
	case packetlog.Resent:
		c = web.Tag(web.Neutral, web.T(ctx, "Reply sent again"))
	}
	if p.Reason != "" {
		c.Note, c.Title = Reason(ctx, p.Reason), p.Message
	}
	if p.Usage != nil && p.Usage.Note != "" {
		c.Note = web.T(ctx, "Not charged: {reason}", p.Usage.Note)
	}
	return c
}

func packetCharges(ctx context.Context, u *packetlog.PacketUsage) web.Cell {
	if u == nil {
		return web.Cell{}
	}
	var parts []string
	for _, c := range u.Charges {
		n, _ := strconv.ParseInt(c.Amount, 10, 64) // 0 for money, which does not use it
		var text string
		switch c.Unit {
		case "bytes":
			text = web.Bytes(ctx, n)
		case "seconds":
			text = web.Duration(ctx, time.Duration(n)*time.Second)
		default:
			text = web.Price(ctx, c.Amount, c.Unit)
		}
		if c.Unpaid {
			text = web.T(ctx, "{amount} of overrun", text)
		}
		parts = append(parts, text)
	}
	return web.Cell{Text: cmp.Or(web.Join(ctx, parts...), web.Number(ctx, 0))}
}

func packetText(ctx context.Context, p *packetlog.Packet) string {
	var b strings.Builder
	write := func(c *packetlog.PacketContent, more string) {
		fmt.Fprintf(&b, "%s Id %d%s\n", c.Code, c.Identifier, more)
		for _, a := range c.Attributes {
			if a.Hidden {
				a.Value = web.T(ctx, "(not recorded)")
			}
			fmt.Fprintf(&b, "  %s = %s\n", a.Name, a.Value)
		}
	}
	write(&p.Request, " from "+p.Source)
	if p.Reply != nil {
		write(p.Reply, "")
	}
	return b.String()
}
