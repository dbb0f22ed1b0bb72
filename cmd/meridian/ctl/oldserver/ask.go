package oldserver

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"meridian/central/office/takeover/branches"
	"meridian/internal/format/passhash"
	"meridian/internal/takeover/pack"
	"meridian/internal/takeover/shadow"
	"meridian/radius"
	"meridian/radius/attr"
	"meridian/radius/dictionary"
	"meridian/radius/proxy"
)

const (
	askTimeout = 6 * time.Second // FreeRADIUS delays a refusal by a second
	// maxSilent is how many logins in a row may get no reply. Then the server is not asked any more.
	maxSilent = 3
)

// Asker sends the old server one PAP login at a time, and no accounting.
type Asker struct {
	Server netip.AddrPort
	Secret string
	NAS    netip.Addr    // sent as NAS-IP-Address; the default is the package's first NAS
	Pause  time.Duration // the least time between two requests
}

// Ask logs in as each subscription of a package, and gives each answer to found. skipped counts those that it learned
// nothing about, such as the logins whose password is a hash.
func (a Asker) Ask(ctx context.Context, p *pack.Package, found func(branches.Answer) error) (skipped int, _ error) {
	pool, err := proxy.New(proxy.Config{Name: "meridian-ask", Timeout: askTimeout, AllowUnsigned: true,
		Homes: []proxy.Home{{Auth: a.Server, Acct: a.Server, Secret: []byte(a.Secret)}}})
	if err != nil {
		return 0, err
	}
	for nas := range pack.Rows[pack.NAS](ctx, p) {
		if !a.NAS.IsValid() {
			a.NAS, _ = netip.ParseAddr(nas.Address) // a network gives none
		}
	}
	if !a.NAS.IsValid() {
		a.NAS = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	}
	silent, pace := 0, time.NewTicker(a.Pause)
	defer pace.Stop()
	for sub, err := range pack.Rows[pack.Subscription](ctx, p) {
		if _, bad := errors.AsType[*pack.RowError](err); err != nil && !bad {
			return skipped, err
		}
		request, unfit := a.request(&sub)
		if err != nil || unfit != nil || sub.Password == "" || !passhash.IsClear(strings.ToLower(sub.PasswordType)) {
			skipped++
			continue
		}
		select {
		case <-pace.C:
		case <-ctx.Done():
			return skipped, ctx.Err()
		}
		reply, err := pool.Forward(ctx, request)
		if err == nil {
			silent = 0
		} else if silent++; silent == maxSilent {
			return skipped, fmt.Errorf("%w: check that %s runs, lists this machine as a client, and has this secret", err, a.Server)
		}
		got, ok := shadow.Read(reply.Code == radius.CodeAccessAccept, reply.Attributes)
		if err != nil || !ok || reply.Code == radius.CodeAccessChallenge {
			skipped++
			continue
		}
		answer := branches.Answer{Login: sub.Login, Answer: pack.Reject, At: time.Now(), DownKbps: got.DownKbps, UpKbps: got.UpKbps, Address: got.Address}
		if got.Accepted {
			answer.Answer, answer.Reply = pack.Accept, new(shadow.Describe(dictionary.Builtin(), reply.Attributes))
		}
		if err := found(answer); err != nil {
			return skipped, err
		}
	}
	return skipped, nil
}

func (a Asker) request(sub *pack.Subscription) (r proxy.Request, err error) {
	r = proxy.Request{Code: radius.CodeAccessRequest, Secret: []byte(a.Secret), Source: a.NAS}
	_, _ = rand.Read(r.Authenticator[:]) // it does not fail
	var b attr.Builder
	b.String(attr.UserName, sub.Login)
	b.UserPassword([]byte(sub.Password), r.Secret, r.Authenticator)
	b.Uint32(attr.FramedProtocol, attr.ProtocolPPP)
	b.String(attr.NASIdentifier, "meridian-ask")
	if sub.MAC != "" {
		b.String(attr.CallingStationID, sub.MAC)
	}
	r.Attributes, err = b.List()
	return r, err
}
