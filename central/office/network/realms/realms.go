// Package realms configures a region's EAP, RadSec and RADIUS proxying. It stores the settings of internal/setting/realm
// through regionsettings, with private keys and shared secrets sealed by the region's key.
package realms

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/pure/feed"
	"meridian/internal/setting/realm"
)

// Path is where the API has these settings.
const Path = "/v1/radius-access"

// RadiusAccess is a region's settings, without their secrets.
type RadiusAccess struct {
	Region      string             `json:"region"`
	Certificate *ServerCertificate `doc:"Without one, RadSec and the EAP methods that use TLS are off." json:"certificate,omitempty"`
	ClientCA    *ClientCA          `doc:"Without one, EAP-TLS is off." json:"client_ca,omitempty"`
	Options     realm.TLSOptions   `json:"options"`
	Clients     []RadSecClient     `json:"radsec_clients" nullable:"false"`
	Routes      []ProxyRoute       `json:"proxy_routes" nullable:"false"`
	Copies      []AccountingCopy   `json:"accounting_copies" nullable:"false"`
}

// ServerCertificate describes what the region's nodes show to EAP peers and RadSec clients.
type ServerCertificate struct {
	realm.CertificatePin
	CA string `doc:"The CA that Meridian created, in PEM. Devices must trust it." json:"ca,omitempty"`
}

// RadSecClient is a NAS that may connect by RadSec.
type RadSecClient struct {
	NAS          string                 `json:"nas"`
	Certificates []realm.CertificatePin `json:"certificates" nullable:"false"`
}

// InRegion names the region in a request's path.
type InRegion struct {
	Region string `json:"-" path:"region"`
}

type service struct{ env *feature.Env }

// Register adds the routes and pages.
func Register(env *feature.Env) {
	s := &service{env}
	regionsettings.MovesWithNAS(env, realm.KindClient, nil)
	regionsettings.HasSecrets(env, realm.KindCertificate, func(_ string, c *realm.Certificate) []regionsettings.Secret {
		return []regionsettings.Secret{{Sealed: &c.Key, AAD: realm.KeyAAD}}
	})
	regionsettings.HasSecrets(env, realm.KindRoute, func(name string, r *realm.Route) (secrets []regionsettings.Secret) {
		for i := range r.Servers {
			secrets = append(secrets, regionsettings.Secret{Sealed: &r.Servers[i].Secret, AAD: realm.SecretAAD(name)})
		}
		return secrets
	})
	regionsettings.HasSecrets(env, realm.KindCopy, func(name string, c *realm.Copy) []regionsettings.Secret {
		return []regionsettings.Secret{{Sealed: &c.Secret, AAD: realm.CopyAAD(name)}}
	})
	op := func(path, id, summary string) api.Op {
		return api.Op{Path: Path + "/{region}" + path, ID: id, Summary: summary, Tag: "Network",
			Permission: access.RadiusConfigure, Scope: api.ByRef, Refs: api.Refs{"region": api.RegionRef}}
	}
	readtx.Get(env, api.Op{Path: Path, ID: "list-radius-access", Summary: "List the regions' settings for EAP, RadSec and proxying",
		Tag: "Network", Permission: access.NetworkRead, Scope: api.Filtered}, s.list)
	get := op("", "get-radius-access", "Get a region's settings for EAP, RadSec and proxying")
	get.Permission = access.NetworkRead
	readtx.Get(env, get, s.get)
	api.Post(env.API, op("/certificate", "upload-radius-certificate", "Set the server certificate for EAP and RadSec"), write(s, s.upload))
	api.Post(env.API, op("/certificate/generate", "generate-radius-certificate", "Create a CA and a server certificate"), write(s, s.generate))
	api.Post(env.API, op("/client-ca", "set-eap-client-ca", "Set the CAs whose certificates may log in by EAP-TLS"), write(s, s.setClientCA))
	api.Post(env.API, op("/options", "set-radius-tls-options", "Choose the EAP methods and the RadSec port"), write(s, s.setOptions))
	api.Post(env.API, op("/radsec-clients", "set-radsec-client", "Set the certificates by which a NAS is known over RadSec"), write(s, s.setClient))
	api.Post(env.API, op("/proxy-routes", "set-proxy-route", "Create or replace a proxy route"), write(s, s.setRoute))
	api.Post(env.API, op("/proxy-routes/remove", "remove-proxy-route", "Remove a proxy route"), write(s, s.removeRoute))
	api.Post(env.API, op("/accounting-copies", "set-accounting-copy", "Copy the accounting to another RADIUS server"), write(s, s.setCopy))
	api.Post(env.API, op("/accounting-copies/remove", "remove-accounting-copy", "Stop copying the accounting to a server"), write(s, s.removeCopy))
	s.pages()
	s.watchCertificates()
}

func (in InRegion) region() string { return in.Region }

func (in InRegion) ref(kind feed.SettingKind, key string) regionsettings.Ref {
	return regionsettings.Ref{Kind: kind, Region: in.Region, Key: key}
}

// write makes a route of a change. It responds with the region's settings, and audits them before and after.
func write[In interface{ region() string }](s *service, change func(context.Context, store.Tx, In) error) api.Writer[In, RadiusAccess] {
	return func(ctx context.Context, tx store.Tx, c *api.Call, in In) (RadiusAccess, error) {
		before, err := s.read(ctx, tx, in.region())
		if err == nil {
			err = change(ctx, tx, in)
		}
		if err != nil {
			return RadiusAccess{}, err
		}
		c.Object, c.Before = "radius-access/"+in.region(), before
		return s.read(ctx, tx, in.region())
	}
}

func (s *service) get(ctx context.Context, tx store.Tx, _ *api.Call, in InRegion) (RadiusAccess, error) {
	return s.read(ctx, tx, in.Region)
}

func (s *service) list(ctx context.Context, tx store.Tx, c *api.Call, _ struct{}) (api.List[RadiusAccess], error) {
	out := api.List[RadiusAccess]{Items: []RadiusAccess{}}
	regions, err := s.env.Core.Registry.ListTx(ctx, tx)
	for _, r := range regions {
		if !c.User.InRegion(r.Name) {
			continue
		}
		item, err := s.read(ctx, tx, r.Name)
		if err != nil {
			return out, err
		}
		out.Items = append(out.Items, item)
	}
	return out, err
}

func (s *service) read(ctx context.Context, tx store.Tx, region string) (RadiusAccess, error) {
	in, out := InRegion{region}, RadiusAccess{Region: region, Options: realm.DefaultOptions(), Clients: []RadSecClient{}, Routes: []ProxyRoute{}}
	if _, err := s.env.Core.Registry.GetTx(ctx, tx, "region", region); err != nil {
		return out, err
	}
	cert, err := regionsettings.Get[realm.Certificate](ctx, tx, in.ref(realm.KindCertificate, realm.Single))
	if err == nil && cert != nil && len(cert.Chain) > 0 {
		out.Certificate, err = describe(cert)
	}
	if err != nil {
		return out, err
	}
	if out.ClientCA, err = readClientCA(ctx, tx, in); err != nil {
		return out, err
	}
	options, err := regionsettings.Get[realm.TLSOptions](ctx, tx, in.ref(realm.KindOptions, realm.Single))
	if err != nil {
		return out, err
	}
	if options != nil {
		out.Options = *options
	}
	clients, err := regionsettings.List[realm.Client](ctx, tx, realm.KindClient)
	if err != nil {
		return out, err
	}
	for _, c := range clients {
		if c.Region == region {
			out.Clients = append(out.Clients, RadSecClient{c.Key, c.Value.Certificates})
		}
	}
	if out.Copies, err = readCopies(ctx, tx, region); err != nil {
		return out, err
	}
	routes, err := regionsettings.List[realm.Route](ctx, tx, realm.KindRoute)
	for _, r := range routes {
		if r.Region == region {
			out.Routes = append(out.Routes, routeView(r.Key, r.Value))
		}
	}
	return out, err
}

func describe(stored *realm.Certificate) (*ServerCertificate, error) {
	leaf, err := x509.ParseCertificate(stored.Chain[0])
	if err != nil {
		return nil, fmt.Errorf("read the stored server certificate: %w", err)
	}
	out := &ServerCertificate{CertificatePin: pinOf(leaf)}
	if stored.CA != nil {
		out.CA = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: stored.CA}))
	}
	return out, nil
}

func pinOf(c *x509.Certificate) realm.CertificatePin {
	return realm.CertificatePin{Fingerprint: realm.Fingerprint(c.Raw), Subject: c.Subject.String(), ExpiresAt: c.NotAfter.In(time.UTC)}
}
