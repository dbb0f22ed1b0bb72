package apiclient

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
)

// Trust makes the client accept certificates of the authority in caPEM as well as those that the
// system trusts. Call it before the first request.
func (c *Client) Trust(caPEM []byte) error {
	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	if !roots.AppendCertsFromPEM(caPEM) {
		return errors.New("it holds no PEM certificate")
	}
	transport, ok := c.http.Transport.(*http.Transport)
	if !ok {
		return errors.New("the client's transport takes no TLS configuration")
	}
	transport.TLSClientConfig = &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}
	return nil
}

// Installation is the centre's default currency and time zone. Either may be empty.
type Installation struct {
	Currency string `json:"currency"`
	Zone     string `json:"zone"`
}

// Installation reads the centre's defaults.
func (c *Client) Installation(ctx context.Context) (Installation, error) {
	var out Installation
	err := c.get(ctx, "/v1/installation", &out)
	return out, err
}

// OpenRegions lists the names of the regions that are not closed.
func (c *Client) OpenRegions(ctx context.Context) ([]string, error) {
	var out struct {
		Regions []struct {
			Name    string `json:"name"`
			Revoked bool   `json:"revoked"`
		} `json:"regions"`
	}
	if err := c.get(ctx, "/v1/regions", &out); err != nil {
		return nil, err
	}
	var names []string
	for _, r := range out.Regions {
		if !r.Revoked {
			names = append(names, r.Name)
		}
	}
	return names, nil
}
