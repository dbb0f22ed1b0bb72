package mailin

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"

	"github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapclient"
)

// Account is a folder on an IMAP server. The connection is always encrypted.
type Account struct {
	Server                     string // host:port
	StartTLS                   bool   // otherwise TLS from the first byte
	CA                         string // PEM; default: the system's certificate authorities
	Username, Password, Folder string
	OAuth                      bool // Password is an OAuth 2 access token, and is sent by XOAUTH2
}

// Position is how far a folder has been read. UIDs mean nothing once the folder's validity has changed.
type Position struct{ Validity, Next uint32 }

// Folder is an open folder.
type Folder struct {
	End    Position // after the last message, when the folder was opened
	client *imapclient.Client
	stop   func() bool
}

// ErrUnreadable means that the server would not hand over one message. Others may still be fetched.
var ErrUnreadable = errors.New("the mail server did not return the message")

// Open signs in and selects the folder. The end of ctx closes the connection.
func Open(ctx context.Context, dialer *net.Dialer, a Account) (*Folder, error) {
	host, _, _ := net.SplitHostPort(a.Server)
	secure := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: host}
	if a.CA != "" {
		secure.RootCAs = x509.NewCertPool()
		secure.RootCAs.AppendCertsFromPEM([]byte(a.CA))
	}
	conn, err := dialer.DialContext(ctx, "tcp", a.Server)
	if err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	f := &Folder{stop: context.AfterFunc(ctx, func() { _ = conn.Close() })}
	if a.StartTLS {
		f.client, err = imapclient.NewStartTLS(conn, &imapclient.Options{TLSConfig: secure})
	} else {
		encrypted := tls.Client(conn, secure)
		if err = encrypted.HandshakeContext(ctx); err == nil {
			f.client = imapclient.New(encrypted, nil)
		}
	}
	if err != nil {
		f.stop()
		_ = conn.Close()
		return nil, fmt.Errorf("start TLS: %w", errors.Join(ctx.Err(), err))
	}
	if err := f.enter(a); err != nil {
		f.Close()
		return nil, errors.Join(ctx.Err(), err)
	}
	return f, nil
}

func (f *Folder) enter(a Account) error {
	if err := f.client.WaitGreeting(); err != nil {
		return fmt.Errorf("read the greeting: %w", err)
	}
	if err := f.signIn(a); err != nil {
		return fmt.Errorf("sign in: %w", err)
	}
	selected, err := f.client.Select(a.Folder, nil).Wait()
	if err != nil {
		return fmt.Errorf("open the folder %s: %w", a.Folder, err)
	}
	f.End = Position{selected.UIDValidity, uint32(selected.UIDNext)}
	return nil
}

func (f *Folder) signIn(a Account) error {
	if a.OAuth {
		return f.client.Authenticate(xoauth2("user=" + a.Username + "\x01auth=Bearer " + a.Password + "\x01\x01"))
	}
	return f.client.Login(a.Username, a.Password).Wait()
}

// xoauth2 is the one message of the SASL mechanism XOAUTH2.
type xoauth2 string

// Start returns the mechanism's name and the message.
func (x xoauth2) Start() (string, []byte, error) { return "XOAUTH2", []byte(x), nil }

// Next answers a challenge, which describes a failure, with nothing. The server then refuses the sign-in.
func (xoauth2) Next([]byte) ([]byte, error) { return nil, nil }

// Close signs out.
func (f *Folder) Close() {
	_ = f.client.Logout().Wait()
	_ = f.client.Close()
	f.stop()
}

// Waiting lists, oldest first, the messages that are unread or came after a position. So a person who looks into the
// folder hides nothing, and old mail is left alone.
func (f *Folder) Waiting(after Position) ([]uint32, error) {
	wanted := imap.SearchCriteria{NotFlag: []imap.Flag{imap.FlagSeen}}
	if after.Validity == f.End.Validity && after.Next > 0 && after.Next < f.End.Next {
		later := imap.SearchCriteria{UID: []imap.UIDSet{{{Start: imap.UID(after.Next), Stop: imap.UID(f.End.Next - 1)}}}}
		wanted = imap.SearchCriteria{Or: [][2]imap.SearchCriteria{{wanted, later}}}
	}
	found, err := f.client.UIDSearch(&wanted, nil).Wait()
	if err != nil {
		return nil, fmt.Errorf("list new messages: %w", err)
	}
	const most = 100_000 // a range in the response may stand for billions
	var uids []uint32
	ranges, _ := found.All.(imap.UIDSet)
	for _, r := range ranges {
		for uid := r.Start; uid != 0 && uid <= r.Stop && len(uids) < most; uid++ {
			uids = append(uids, uint32(uid))
		}
	}
	slices.Sort(uids)
	return uids, nil
}

// Fetch returns a message, cut one byte after MaxSize. It leaves the message unread.
func (f *Folder) Fetch(uid uint32) (raw []byte, err error) {
	command := f.client.Fetch(imap.UIDSetNum(imap.UID(uid)), &imap.FetchOptions{
		BodySection: []*imap.FetchItemBodySection{{Peek: true, Partial: &imap.SectionPartial{Size: MaxSize + 1}}},
	})
	for m := command.Next(); m != nil; m = command.Next() {
		for item := m.Next(); item != nil; item = m.Next() {
			if body, ok := item.(imapclient.FetchItemDataBodySection); ok && body.Literal != nil {
				raw, err = io.ReadAll(io.LimitReader(body.Literal, MaxSize+1))
			}
		}
	}
	err = errors.Join(err, command.Close())
	refusal, refused := errors.AsType[*imap.Error](err)
	if refused && refusal.Code != imap.ResponseCodeUnavailable || err == nil && len(raw) == 0 {
		return nil, ErrUnreadable
	} else if err != nil {
		return nil, fmt.Errorf("fetch message %d: %w", uid, err)
	}
	return raw, nil
}

// Done marks a message as read, and flags it if a person should look at the original.
func (f *Folder) Done(uid uint32, flag bool) error {
	change := imap.StoreFlags{Op: imap.StoreFlagsAdd, Silent: true, Flags: []imap.Flag{imap.FlagSeen}}
	if flag {
		change.Flags = append(change.Flags, imap.FlagFlagged)
	}
	if err := f.client.Store(imap.UIDSetNum(imap.UID(uid)), &change, nil).Close(); err != nil {
		return fmt.Errorf("mark message %d as read: %w", uid, err)
	}
	return nil
}
