package radsec

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"net/netip"
	"slices"
	"time"

	"meridian/radius"
)

const (
	// maxInFlight is how many requests of a connection may wait for a reply: one for each Identifier. At the limit the
	// connection is not read.
	maxInFlight = 256
	headerSize  = 20
)

var errTooMany = errors.New("too many TLS handshakes at once")

type connection struct {
	*Server
	conn    *tls.Conn
	from    netip.AddrPort
	cert    *x509.Certificate
	hangUp  context.CancelFunc
	slots   chan struct{} // one for each request that is not answered yet
	replies chan []byte   // as large as slots, so that a handler never blocks; nil stands for no reply
}

func (s *Server) serve(ctx context.Context, raw net.Conn) {
	ctx, hangUp := context.WithCancel(ctx)
	defer hangUp()
	context.AfterFunc(ctx, func() { _ = raw.Close() })
	c := &connection{Server: s, conn: tls.Server(raw, s.tls), from: addrOf(raw.RemoteAddr()), hangUp: hangUp}
	client, err := c.handshake(ctx)
	if err != nil {
		if !errors.Is(err, io.EOF) && ctx.Err() == nil { // a health check only connects
			s.refused.Add(1)
			s.cfg.OnRefuse(c.from, err)
		}
		return
	}
	defer c.register(client.ID)()
	c.slots, c.replies = make(chan struct{}, maxInFlight), make(chan []byte, maxInFlight)
	s.wait.Go(func() { c.write(ctx) })
	for in := bufio.NewReader(c.conn); ; {
		if c.conn.SetReadDeadline(time.Now().Add(s.cfg.IdleTimeout)) != nil {
			return
		}
		packet, err := readPacket(in)
		if err != nil {
			return
		}
		select {
		case c.slots <- struct{}{}:
			c.handle(packet)
		case <-ctx.Done():
			return
		}
	}
}

func (c *connection) handshake(ctx context.Context) (*radius.Client, error) {
	defer c.countHandshake(-1)
	if !c.countHandshake(1) {
		return nil, errTooMany
	}
	ctx, cancel := context.WithTimeout(ctx, c.cfg.HandshakeTimeout)
	defer cancel()
	if err := c.conn.HandshakeContext(ctx); err != nil {
		return nil, err
	}
	c.cert = c.conn.ConnectionState().PeerCertificates[0]
	return c.identify(c.cert, time.Now())
}

// countHandshake reports whether the handshakes are within their limits.
func (c *connection) countHandshake(change int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	addr := c.from.Addr()
	c.handshakes += change
	if c.byAddress[addr] += change; c.byAddress[addr] == 0 {
		delete(c.byAddress, addr)
	}
	return c.handshakes <= c.cfg.MaxHandshakes && c.byAddress[addr] <= c.cfg.MaxPerAddress
}

// register counts the connection for its client. At the limit the oldest is closed: a NAS that restarts leaves dead ones.
func (c *connection) register(client string) (unregister func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	list := append(c.byClient[client], c)
	if len(list) > c.cfg.MaxPerClient {
		list[0].hangUp()
		list = list[1:]
	}
	c.byClient[client] = list
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.byClient[client] = slices.DeleteFunc(c.byClient[client], func(other *connection) bool { return other == c }); len(c.byClient[client]) == 0 {
			delete(c.byClient, client)
		}
	}
}

// readPacket frames by the Length field. After an error the stream cannot be followed (RFC 6613 §2.6.4).
func readPacket(in *bufio.Reader) (radius.Packet, error) {
	head, err := in.Peek(4)
	if err != nil {
		return radius.Packet{}, err
	}
	size := int(binary.BigEndian.Uint16(head[2:]))
	if size < headerSize || size > radius.MaxPacket {
		return radius.Packet{}, radius.ErrPacket
	}
	raw := make([]byte, size)
	if _, err := io.ReadFull(in, raw); err != nil {
		return radius.Packet{}, err
	}
	return radius.Parse(raw)
}

// handle leads to one entry in replies, now or later.
func (c *connection) handle(packet radius.Packet) {
	now, acct := time.Now(), packet.Code() == radius.CodeAccountingRequest
	c.requests.Add(1)
	client, err := c.identify(c.cert, now)
	done := func(a radius.Answer) {
		if a.Dropped {
			c.dropped.Add(1)
			c.cfg.OnDrop(radius.DroppedPacket(packet, a.Reason, c.from, client))
			if slices.Contains([]radius.DropReason{radius.DropAuthenticator, radius.DropMA, radius.DropMAMultiple}, a.Reason) {
				c.hangUp() // RFC 6613 §2.6.4
			}
		}
		c.replies <- a.Packet
	}
	switch {
	case err != nil:
		c.refused.Add(1)
		c.cfg.OnRefuse(c.from, err)
		c.hangUp()
	case packet.Code() == radius.CodeStatusServer:
		radius.Direct(radius.HandlerFunc(c.status), client, false, c.from, packet.Bytes(), now, done)
	default:
		radius.Direct(c.handler, client, acct, c.from, packet.Bytes(), now, done)
	}
}

func (c *connection) status(_ *radius.Request, w *radius.Responder) {
	if !c.cfg.Ready() {
		w.Drop(radius.DropNotReady)
		return
	}
	_ = w.Reply(radius.CodeAccessAccept, nil) // a failure is counted as a drop
}

func (c *connection) write(ctx context.Context) {
	defer c.hangUp()
	for {
		select {
		case <-ctx.Done():
			return
		case reply := <-c.replies:
			if c.conn.SetWriteDeadline(time.Now().Add(c.cfg.WriteTimeout)) != nil {
				return
			}
			if _, err := c.conn.Write(reply); err != nil {
				return
			}
			<-c.slots
		}
	}
}
