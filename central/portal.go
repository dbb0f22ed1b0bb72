package central

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"

	"meridian/central/office/kit/feature"
	"meridian/central/office/selfcare/portal"
	"meridian/ops/apicert"
)

func validatePortal(p feature.Portal) error {
	if p.Listen == "" {
		return nil
	}
	switch _, _, err := net.SplitHostPort(p.Listen); {
	case err != nil:
		return fmt.Errorf("portal.http is %q: write host:port", p.Listen)
	case (p.CertFile == "") != (p.KeyFile == ""), p.CertFile == "" && !Loopback(p.Listen):
		return fmt.Errorf("portal.http is %q: set both portal.http_cert_file and portal.http_key_file, or neither on a loopback address", p.Listen)
	}
	return nil
}

// servePortal opens the listener for customers, if one is configured. It serves nothing that is meant for staff.
func (s *Server) servePortal(ctx context.Context) error {
	cfg := s.cfg.Portal
	if cfg.Listen == "" {
		return nil
	}
	cert, err := apicert.Open(cfg.CertFile, cfg.KeyFile)
	if err != nil {
		return fmt.Errorf("self-care: %w", err)
	}
	listener, err := s.listen(ctx, listenPortal, cfg.Listen)
	if err != nil {
		return fmt.Errorf("self-care: %w: free the address or change portal.http", err)
	}
	mux := http.NewServeMux()
	mux.Handle(portal.HomePath, s.office.Portal.Handler(s.cfg.RequestTimeout, portal.CustomersOnly))
	mux.Handle(feature.PublicPath, s.office.Env.PublicHandler(s.cfg.RequestTimeout))
	mux.Handle("GET /{$}", http.RedirectHandler(portal.HomePath, http.StatusFound))
	s.portalAddr, s.portalCert = listener.Addr().String(), cert
	s.serveOn(listener, "self-care", mux, cert)
	return nil
}

func (s *Server) certificateProblem() error {
	return errors.Join(s.apiCert.Problem(), s.portalCert.Problem())
}

// PortalAddr is where self-care alone is served, after Start. It is empty without Config.Portal.Listen.
func (s *Server) PortalAddr() string { return s.portalAddr }
