package eap

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
)

// Flags of a TLS fragment (RFC 5216 §3.1). The low bits hold the version of PEAP or TTLS, which is 0 here.
const (
	flagLength  = 0x80
	flagMore    = 0x40
	flagStart   = 0x20
	versionMask = 0x07
)

// Limits of what a peer sends at once, in octets. The largest flight has its certificates.
const (
	maxFlight = 16 << 10
	maxInner  = 2 << 10
)

const recordAlert = 21 // a TLS content type

// fragment is the data of a PEAP, TTLS or EAP-TLS packet.
type fragment struct {
	more  bool
	total int // of the whole message; 0 if not given
	data  []byte
}

func parseFragment(p []byte) (fragment, error) {
	if len(p) == 0 || p[0]&versionMask != 0 {
		return fragment{}, fmt.Errorf("%w: the flags are missing, or the method's version is not 0", ErrMalformed)
	}
	f := fragment{more: p[0]&flagMore != 0, data: p[1:]}
	if p[0]&flagLength == 0 {
		return f, nil
	}
	if len(f.data) < 4 {
		return fragment{}, fmt.Errorf("%w: the TLS message length is missing", ErrMalformed)
	}
	total := binary.BigEndian.Uint32(f.data)
	if total > maxFlight {
		return fragment{}, fmt.Errorf("%w: a TLS message of %d octets, the most is %d", ErrLimit, total, maxFlight)
	}
	f.total, f.data = int(total), f.data[4:]
	return f, nil
}

// tunnel is TLS carried in EAP packets.
type tunnel struct {
	c        *conversation
	method   Method
	tls      *tls.Conn
	in, out  []byte  // TLS records that are not read, and not sent, yet
	secrets  secrets // of EAP-TLS
	alerted  bool    // the peer's last message is an alert record
	draining bool    // reading must not wait for the peer
	err      error   // of EAP, as opposed to TLS
}

// openTunnel runs the TLS handshake that begins with r.
func (c *conversation) openTunnel(r response) (*tunnel, error) {
	t, config := &tunnel{c: c, method: c.method}, c.policy.tls
	if err := t.receive(r); err != nil {
		return nil, err
	}
	if c.method == TLS && c.policy.clients != nil {
		config = config.Clone()
		// The handshake proves that the peer holds the key. Clients.verify judges the certificate.
		config.ClientAuth, config.ClientCAs = tls.RequestClientCert, c.policy.clients.roots
		config.KeyLogWriter = &t.secrets
	}
	t.tls = tls.Server(transport{t: t}, config)
	return t, t.failure(t.tls.Handshake()) //nolint:noctx // the conversation's time-outs end it
}

func (t *tunnel) fragmentOf(r response) (fragment, error) {
	if r.method != t.method {
		return fragment{}, fmt.Errorf("%w: type %d in a conversation of type %d", ErrMalformed, r.method, t.method)
	}
	return parseFragment(r.data)
}

// receive collects the message that begins with r, acknowledging each fragment.
func (t *tunnel) receive(r response) error {
	for size, total := 0, 0; ; {
		f, err := t.fragmentOf(r)
		if err != nil {
			return err
		}
		if size == 0 {
			total = f.total
		}
		if size += len(f.data); len(t.in)+len(f.data) > maxFlight {
			return fmt.Errorf("%w: a TLS message of more than %d octets", ErrLimit, maxFlight)
		}
		t.in = append(t.in, f.data...)
		if !f.more {
			if total != 0 && size != total {
				return fmt.Errorf("%w: a TLS message of %d octets was announced as %d", ErrMalformed, size, total)
			}
			t.alerted = len(t.in) > 0 && t.in[0] == recordAlert
			return nil
		}
		if r, err = t.c.ask(t.method, 0); err != nil {
			return err
		}
	}
}

// exchange sends what TLS has written, in fragments, and receives the peer's next message, which may be empty.
func (t *tunnel) exchange() error {
	const overhead = headerSize + 1 + 1 + 4 // type, flags, length
	for first := true; ; first = false {
		n := min(len(t.out), t.c.packetSize()-overhead)
		head := []byte{0}
		if n < len(t.out) {
			head[0] = flagMore
			if first {
				head = binary.BigEndian.AppendUint32([]byte{flagMore | flagLength}, uint32(len(t.out)))
			}
		}
		r, err := t.c.ask(t.method, append(head, t.out[:n]...)...)
		if err != nil {
			return err
		}
		if t.out = t.out[n:]; len(t.out) == 0 {
			return t.receive(r)
		}
		if f, err := t.fragmentOf(r); err != nil || len(f.data) > 0 {
			return fmt.Errorf("%w: a fragment was not acknowledged", ErrMalformed)
		}
	}
}

// failure says which layer an error of crypto/tls comes from and, where it can, why.
func (t *tunnel) failure(err error) error {
	if err == nil || t.err != nil {
		return t.err
	}
	if cause := t.cause(err); cause != nil {
		return fmt.Errorf("%w: %w: %w", ErrTLS, cause, err)
	}
	return fmt.Errorf("%w: %w", ErrTLS, err)
}

// cause goes by the text, because crypto/tls exports neither its errors nor the alerts that it receives.
func (t *tunnel) cause(err error) error {
	says := func(parts ...string) bool {
		return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(err.Error(), part) })
	}
	switch {
	case says("Extended Master Secret"):
		return ErrNoEMS
	case says("unsupported versions", "protocol version", "no cipher suite", "no key exchanges", "signature algorithms", "insufficient security"):
		return ErrTLSVersion
	case t.c.user != "": // the peer had accepted the server
	// OpenSSL reports a wrong server name as an internal error, and on TLS 1.3 it sends its alert unencrypted.
	case says("remote error") && says("certificate", "access denied", "internal error"), says("bad record MAC") && t.alerted:
		if chain := t.c.policy.tls.Certificates[0].Certificate; len(chain) > 0 {
			if leaf, err := x509.ParseCertificate(chain[0]); err == nil && t.c.req.At.After(leaf.NotAfter) {
				return ErrServerExpired
			}
		}
		return ErrDistrusted
	}
	return nil
}

// read returns all the application data of the peer's next message.
func (t *tunnel) read() ([]byte, error) {
	defer func() { t.draining = false }()
	buf := make([]byte, maxInner)
	for size := 0; size < len(buf); t.draining = true {
		n, err := t.tls.Read(buf[size:])
		size += n
		if errors.Is(err, os.ErrDeadlineExceeded) {
			return buf[:size], nil
		}
		if err != nil {
			return nil, t.failure(err)
		}
	}
	return nil, fmt.Errorf("%w: an inner message of %d octets or more", ErrLimit, maxInner)
}

// ask sends application data and returns the peer's.
func (t *tunnel) ask(data ...byte) ([]byte, error) {
	if _, err := t.tls.Write(data); err != nil {
		return nil, t.failure(err)
	}
	return t.read()
}

// tell sends the last application data, if any, and waits for the empty message by which the peer agrees.
func (t *tunnel) tell(data []byte) error {
	if _, err := t.tls.Write(data); err != nil {
		return t.failure(err)
	}
	if err := t.exchange(); err != nil || len(t.in) == 0 {
		return err
	}
	if _, err := t.read(); err != nil {
		return err
	}
	return fmt.Errorf("%w: the peer did not confirm the success", ErrMalformed)
}

// masterKey derives the MSK. On TLS 1.2 it follows RFC 5216 §2.3, or RFC 5281 §8 for TTLS; on TLS 1.3, RFC 9427 §2.1.
// On TLS 1.2, crypto/tls refuses unless the peer uses the extended master secret (RFC 7627), but see secrets.
func (t *tunnel) masterKey() ([64]byte, error) {
	state := t.tls.ConnectionState()
	label, context := "client EAP encryption", []byte(nil)
	switch {
	case state.Version >= tls.VersionTLS13:
		label, context = "EXPORTER_EAP_TLS_Key_Material", []byte{byte(t.method)}
	case t.method == TTLS:
		label = "ttls keying material"
	}
	if t.method == TLS && state.Version == tls.VersionTLS12 {
		return t.secrets.masterKey(label, state.CipherSuite)
	}
	material, err := state.ExportKeyingMaterial(label, context, 128) // on TLS 1.3 the length changes every octet
	if err != nil {
		return [64]byte{}, t.failure(err)
	}
	return [64]byte(material), nil
}

// transport is the connection under crypto/tls, which calls only Read and Write as long as nobody closes it or sets
// a deadline.
type transport struct {
	net.Conn
	t *tunnel
}

func (c transport) Read(p []byte) (int, error) {
	t := c.t
	for len(t.in) == 0 {
		if t.draining {
			return 0, os.ErrDeadlineExceeded // the one kind of error after which crypto/tls can continue
		}
		if t.err = t.exchange(); t.err != nil {
			return 0, t.err
		}
	}
	n := copy(p, t.in)
	t.in = t.in[n:]
	return n, nil
}

func (c transport) Write(p []byte) (int, error) {
	c.t.secrets.noteHello(p)
	c.t.out = append(c.t.out, p...)
	return len(p), nil
}
