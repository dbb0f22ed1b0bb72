package realms

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/kit/feature"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/realm"
)

const (
	defaultTimeoutMS = 2000
	defaultAuthPort  = 1812
	maxRoutes        = 100
)

var routeName = regexp.MustCompile(`^[a-z0-9][a-z0-9_-]*$`)

// ProxyRoute sends the logins that the region does not have to other RADIUS servers.
type ProxyRoute struct {
	Name          string       `json:"name" maxLength:"40" minLength:"1"`
	Realms        []string     `doc:"What follows the last @ of a user name. Case does not matter." json:"realms,omitempty" maxItems:"100"`
	Unknown       bool         `doc:"Also take every unknown login that is in no realm." json:"unknown,omitempty"`
	NAS           []string     `doc:"Also take the unknown logins of these NAS." json:"nas,omitempty" maxItems:"5000"`
	Servers       []HomeServer `doc:"They are asked in this order." json:"servers" maxItems:"4" minItems:"1" nullable:"false"`
	TimeoutMS     int          `doc:"How long one server may take. The default is 2000." json:"timeout_ms,omitempty" maximum:"10000" minimum:"100"`
	AllowUnsigned bool         `doc:"Accept replies without Message-Authenticator, from old servers." json:"allow_unsigned,omitempty"`
}

// HomeServer is a RADIUS server behind a ProxyRoute.
type HomeServer struct {
	Auth   string `doc:"IP address and port. The default port is 1812." json:"auth"`
	Acct   string `doc:"IP address and port. The default is the next port." json:"acct,omitempty"`
	Secret string `doc:"No route returns it. Leave it out to keep the one that this route has for the same addresses." json:"secret,omitempty" maxLength:"128"`
}

// ProxyRouteChange creates or replaces a route.
type ProxyRouteChange struct {
	InRegion
	ProxyRoute
}

// ProxyRouteRemoval names a route.
type ProxyRouteRemoval struct {
	InRegion
	Name string `json:"name" minLength:"1"`
}

func routeView(name string, r realm.Route) ProxyRoute {
	out := ProxyRoute{Name: name, Realms: r.Realms, Unknown: r.Unknown, NAS: r.NAS, TimeoutMS: r.TimeoutMS,
		AllowUnsigned: r.AllowUnsigned}
	for _, server := range r.Servers {
		out.Servers = append(out.Servers, HomeServer{Auth: server.Auth, Acct: server.Acct})
	}
	return out
}

// SetRoute creates or replaces a route for another feature.
func SetRoute(ctx context.Context, env *feature.Env, tx store.Tx, in ProxyRouteChange) error {
	return (&service{env}).setRoute(ctx, tx, in)
}

func (s *service) setRoute(ctx context.Context, tx store.Tx, in ProxyRouteChange) error {
	now, err := s.read(ctx, tx, in.Region)
	if err != nil {
		return err
	}
	route := realm.Route{Region: in.Region, Unknown: in.Unknown, NAS: in.NAS,
		TimeoutMS: cmp.Or(in.TimeoutMS, defaultTimeoutMS), AllowUnsigned: in.AllowUnsigned}
	for _, name := range in.Realms {
		route.Realms = append(route.Realms, strings.ToLower(strings.TrimPrefix(name, "@")))
	}
	if err := checkRoute(in.Name, route, slices.DeleteFunc(now.Routes, func(r ProxyRoute) bool { return r.Name == in.Name })); err != nil {
		return err
	}
	ref := in.ref(realm.KindRoute, in.Name)
	old, err := regionsettings.Get[realm.Route](ctx, tx, ref)
	if err != nil {
		return err
	}
	for i, given := range in.Servers {
		field := fmt.Sprintf("servers[%d]", i)
		server, err := addressesOf(field, given)
		if err != nil {
			return err
		}
		if given.Secret != "" {
			if server.Secret, err = s.env.Core.Accounts.Sealer.Seal(in.Region, []byte(given.Secret), []byte(realm.SecretAAD(in.Name))); err != nil {
				return fmt.Errorf("seal a home server's secret: %w", err)
			}
		} else if server.Secret = keptSecret(old, server); server.Secret == nil {
			return fault.Bad(field+".secret", "", "the server "+server.Auth+" has no shared secret yet", "give the secret that it has for this region's nodes")
		}
		route.Servers = append(route.Servers, server)
	}
	return regionsettings.Put(ctx, s.env, tx, ref, route)
}

func keptSecret(old *realm.Route, server realm.Server) []byte {
	if old == nil {
		return nil
	}
	for _, o := range old.Servers {
		if o.Auth == server.Auth && o.Acct == server.Acct {
			return o.Secret
		}
	}
	return nil
}

func checkRoute(name string, route realm.Route, others []ProxyRoute) error {
	var c fault.Collector
	c.Need(routeName.MatchString(name), "name", name, "this is not a route's name", "use lower-case letters, digits, - and _")
	c.Need(len(others) < maxRoutes, "name", name, "a region has at most 100 routes", "give one route several realms")
	c.Need(route.Unknown || len(route.Realms)+len(route.NAS) > 0, "realms", "", "the route would take no login",
		"name a realm, or let it take unknown logins")
	for _, suffix := range route.Realms {
		c.Need(len(suffix) <= 253 && dnsName.MatchString(suffix), "realms", suffix, "this is not a realm", "write it as branch.example.net")
	}
	for _, other := range others {
		c.Need(!route.Unknown || !other.Unknown, "unknown", "true", "the route "+other.Name+" takes the unknown logins", "change that route first")
		for _, nas := range route.NAS {
			c.Need(!slices.Contains(other.NAS, nas), "nas", nas, "the route "+other.Name+" has this NAS",
				"change that route first")
		}
		for _, suffix := range route.Realms {
			c.Need(!slices.Contains(other.Realms, suffix), "realms", suffix, "the route "+other.Name+" has this realm", "change that route first")
		}
	}
	return c.Err()
}

func addressesOf(field string, given HomeServer) (realm.Server, error) {
	auth, err := parseAddress(field+".auth", given.Auth, defaultAuthPort)
	if err != nil {
		return realm.Server{}, err
	}
	acct, err := parseAddress(field+".acct", cmp.Or(given.Acct, auth.Addr().String()), auth.Port()+1)
	return realm.Server{Auth: auth.String(), Acct: acct.String()}, err
}

func parseAddress(field, text string, port uint16) (netip.AddrPort, error) {
	at, err := netip.ParseAddrPort(text)
	if ip, plain := netip.ParseAddr(text); plain == nil {
		at, err = netip.AddrPortFrom(ip, port), nil
	}
	if err != nil || at.Port() == 0 || at.Addr().IsUnspecified() || at.Addr().IsMulticast() {
		return at, fault.Bad(field, text, "this is not a server's IP address", "write it as 192.0.2.10 or 192.0.2.10:1812")
	}
	return at, nil
}

func (s *service) removeRoute(ctx context.Context, tx store.Tx, in ProxyRouteRemoval) error {
	ref := in.ref(realm.KindRoute, in.Name)
	old, err := regionsettings.Get[realm.Route](ctx, tx, ref)
	if err != nil {
		return err
	}
	if old == nil {
		return fault.Missing("name", in.Name, "the proxy route", "check the name in the region's settings")
	}
	return regionsettings.Delete(ctx, s.env, tx, ref)
}
