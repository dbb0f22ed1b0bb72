package eap

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	maxCRLFile = 32 << 20
	// A list is reported in the last tenth of its life, but at most this long before its end.
	crlWarning = 14 * 24 * time.Hour
)

// CRLFile is a file of certificate revocation lists: any number in PEM, or one in DER. It is read again whenever it has
// changed. While it is missing or unreadable, the lists that were read last stay in force until they expire.
// It is safe for concurrent use.
type CRLFile struct {
	path string

	mu    sync.Mutex
	read  fs.FileInfo // of the file that was read last, even in vain
	lists []*revocations
	fault error
}

// revocations is one list.
type revocations struct {
	issuer      string
	from, until time.Time // until is zero if the list never expires
	delta       bool      // it has only the changes since a full list
	serials     map[string]bool
	verify      func(ca *x509.Certificate) error
	signers     sync.Map // by a CA's public key: the result of verify
}

// NewCRLFile does not read the file yet.
func NewCRLFile(path string) *CRLFile { return &CRLFile{path: path} }

// current returns the lists in force, and why the file does not give them.
func (f *CRLFile) current() ([]*revocations, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	info, err := os.Stat(f.path)
	if err == nil && (!info.Mode().IsRegular() || info.Size() > maxCRLFile) {
		err = fmt.Errorf("%s is not a file of at most %d MiB", f.path, maxCRLFile>>20)
	}
	if err != nil {
		return f.lists, err
	}
	if old := f.read; old != nil && os.SameFile(old, info) && old.Size() == info.Size() && old.ModTime().Equal(info.ModTime()) {
		return f.lists, f.fault
	}
	data, err := os.ReadFile(f.path)
	if err != nil {
		return f.lists, err
	}
	lists, err := parseCRLs(data)
	if f.read, f.fault = info, nil; err != nil {
		f.fault = fmt.Errorf("%s: %w", f.path, err)
	} else {
		f.lists = lists
	}
	return f.lists, f.fault
}

func parseCRLs(data []byte) (lists []*revocations, err error) {
	const kind = "X509 CRL"
	text := strings.TrimPrefix(string(data), "\ufeff")
	var ders [][]byte
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		if block.Type == kind {
			ders = append(ders, block.Bytes)
		}
	}
	if len(ders) != strings.Count(text, "-----BEGIN "+kind) {
		return nil, errors.New("a revocation list is cut off or damaged")
	}
	if len(ders) == 0 {
		ders = [][]byte{data}
	}
	for _, der := range ders {
		list, err := parseCRL(der)
		if err != nil {
			return nil, err
		}
		lists = append(lists, list)
	}
	return lists, nil
}

//nolint:staticcheck // x509.ParseRevocationList refuses version 1, which "openssl ca -gencrl" writes without a crlnumber file
func parseCRL(der []byte) (*revocations, error) {
	crl, err := x509.ParseDERCRL(der)
	if err != nil {
		return nil, errors.New("this is not a revocation list in PEM or DER")
	}
	body, deltaIndicator := &crl.TBSCertList, asn1.ObjectIdentifier{2, 5, 29, 27}
	list := &revocations{
		issuer: body.Issuer.String(), from: body.ThisUpdate, until: body.NextUpdate, serials: map[string]bool{},
		delta:  slices.ContainsFunc(body.Extensions, func(e pkix.Extension) bool { return e.Id.Equal(deltaIndicator) }),
		verify: func(ca *x509.Certificate) error { return ca.CheckCRLSignature(crl) },
	}
	for _, entry := range body.RevokedCertificates {
		list.serials[entry.SerialNumber.String()] = true
	}
	body.RevokedCertificates = nil // the signature is checked over the raw octets
	return list, nil
}

// signedBy remembers its results, which are few: every ca is part of a verified chain.
func (l *revocations) signedBy(ca *x509.Certificate) bool {
	key := string(ca.RawSubjectPublicKeyInfo)
	fault, known := l.signers.Load(key)
	if !known {
		fault = l.verify(ca)
		l.signers.Store(key, fault)
	}
	return fault == nil
}

// lasts reports whether this is a full list that has not expired by then.
func (l *revocations) lasts(then time.Time) bool {
	return !l.delta && (l.until.IsZero() || !then.After(l.until))
}

// check refuses a certificate if it, or a CA in any of its chains, is revoked, or if its issuer has no current list.
func (f *CRLFile) check(chains [][]*x509.Certificate, now time.Time) error {
	lists, fault := f.current()
	covered := false
	for _, chain := range chains {
		for i, cert := range chain[:len(chain)-1] {
			for _, l := range lists {
				if !l.signedBy(chain[i+1]) {
					continue
				}
				if l.serials[cert.SerialNumber.String()] {
					return fmt.Errorf("%w: serial %X of %s", ErrRevoked, cert.SerialNumber, cert.Issuer)
				}
				covered = covered || i == 0 && l.lasts(now)
			}
		}
	}
	if !covered {
		return errors.Join(fmt.Errorf("%w of %s in %s", ErrRevocationUnknown, chains[0][0].Issuer, f.path), fault)
	}
	return nil
}

// Problem tells whether the file cannot be read, or a CA's newest list has expired or soon will.
func (f *CRLFile) Problem(now time.Time) error {
	lists, fault := f.current()
	if fault != nil {
		return fault
	}
	for _, l := range lists {
		if !slices.ContainsFunc(lists, func(other *revocations) bool {
			return other.issuer == l.issuer && other.lasts(now.Add(min(other.until.Sub(other.from)/10, crlWarning)))
		}) {
			return fmt.Errorf("%s has no full list of %s that lasts beyond %s", f.path, l.issuer, l.until.UTC().Format(time.RFC3339))
		}
	}
	return nil
}
