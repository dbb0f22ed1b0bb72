package enrolment

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"meridian/central/base/fault"
	"meridian/replication/identity"
)

// The paths of the enrolment listener. All take POST.
const (
	JoinPath      = "/v1/join"
	AdmissionPath = "/v1/admission"
	RenewPath     = "/v1/renew"
)

const maxResponse = 1 << 20

// ErrWrongAuthority means that the server's CA is not the one that the token pins.
var ErrWrongAuthority = errors.New("the server is not the centre that issued this invitation")

// Join redeems a token at the centre. It sends the secret only to a server whose
// certificate names the centre and chains to the pinned CA.
func Join(ctx context.Context, t Token, publicKey []byte, at Addresses) (Joined, error) {
	var out Joined
	if err := Post(ctx, t.pinned(), "https://"+t.Address+JoinPath, JoinRequest{Secret: t.Secret, PublicKey: publicKey, Addresses: at}, &out); err != nil {
		return Joined{}, err
	}
	if block, _ := pem.Decode(out.Authority); block == nil || identity.Fingerprint(block.Bytes) != t.Authority {
		return Joined{}, ErrWrongAuthority
	}
	return out, nil
}

func (t Token) pinned() *tls.Config {
	return &tls.Config{
		MinVersion:         tls.VersionTLS13,
		InsecureSkipVerify: true, //nolint:gosec // VerifyConnection checks the pinned CA instead of the system's
		VerifyConnection:   func(s tls.ConnectionState) error { return verifyPinned(s.PeerCertificates, t.Authority) },
	}
}

// verifyPinned checks a chain of the centre's certificate and its CA.
func verifyPinned(chain []*x509.Certificate, fingerprint string) error {
	if len(chain) != 2 || identity.Fingerprint(chain[1].Raw) != fingerprint {
		return ErrWrongAuthority
	}
	roots := x509.NewCertPool()
	roots.AddCert(chain[1])
	if _, err := chain[0].Verify(x509.VerifyOptions{Roots: roots}); err != nil {
		return fmt.Errorf("%w (or this machine's clock is wrong): %w", ErrWrongAuthority, err)
	}
	if id, err := identity.FromCertificate(chain[0]); err != nil || !id.Centre {
		return ErrWrongAuthority
	}
	return nil
}

// Post sends one JSON request and decodes the response into out. A refusal is
// returned as a *fault.Error.
func Post(ctx context.Context, config *tls.Config, url string, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	client := &http.Client{Timeout: 20 * time.Second, Transport: &http.Transport{TLSClientConfig: config, DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }() // the body was only read
	decoder := json.NewDecoder(io.LimitReader(resp.Body, maxResponse))
	if resp.StatusCode == http.StatusOK {
		return decoder.Decode(out)
	}
	refusal := &fault.Error{}
	if err := decoder.Decode(refusal); err != nil || refusal.Message == "" {
		return fmt.Errorf("%s responded with %s", url, resp.Status)
	}
	return refusal
}
