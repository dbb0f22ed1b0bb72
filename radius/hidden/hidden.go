// Package hidden handles the attributes that RADIUS encrypts for one hop: User-Password (RFC 2865), Tunnel-Password
// (RFC 2868) and Microsoft's keys (RFC 2548).
package hidden

import (
	"crypto/md5" //nolint:gosec // RADIUS prescribes it
	"crypto/rand"
	"crypto/subtle"
	"encoding/binary"
	"fmt"
	"slices"

	"meridian/radius/attr"
)

const (
	tunnelPassword attr.Type = 69
	msCHAPMPPEKeys attr.Type = 12 // within attr.VendorMicrosoft
	saltSize                 = 2
	vendorSize               = 4
)

// Key is what the attributes of one exchange are encrypted with.
type Key struct {
	Secret        []byte
	Authenticator [16]byte // of the Access-Request
}

// crypt encrypts or decrypts whole blocks in place.
func (k Key) crypt(blocks, salt []byte, encrypt bool) {
	previous := slices.Concat(k.Authenticator[:], salt)
	for block := range slices.Chunk(blocks, md5.Size) {
		stream := md5.Sum(slices.Concat(k.Secret, previous)) //nolint:gosec // RADIUS prescribes it
		previous = slices.Clone(block)
		subtle.XORBytes(block, block, stream[:])
		if encrypt {
			previous = block
		}
	}
}

// Rekey returns a copy of the list in which the encrypted attributes are encrypted for another hop. The error wraps
// attr.ErrValue if one of them has an impossible length.
func Rekey(l attr.List, from, to Key) (attr.List, error) {
	l = slices.Clone(l)
	var err error
	rekey := func(name string, v []byte, tag, salt int) {
		if len(v) <= tag+salt || (len(v)-tag-salt)%md5.Size != 0 {
			err = fmt.Errorf("%w: %s of %d octets does not consist of blocks of 16", attr.ErrValue, name, len(v))
			return
		}
		from.crypt(v[tag+salt:], v[tag:tag+salt], false)
		to.crypt(v[tag+salt:], v[tag:tag+salt], true)
	}
	for t, v := range l.All() {
		switch {
		case t == attr.UserPassword:
			rekey("User-Password", v, 0, 0)
		case t == tunnelPassword:
			rekey("Tunnel-Password", v, 1, saltSize)
		case isMicrosoft(t, v):
			for t, v := range attr.List(v[vendorSize:]).All() {
				switch t {
				case msCHAPMPPEKeys:
					rekey("MS-CHAP-MPPE-Keys", v, 0, 0)
				case attr.Type(attr.MSMPPESendKey), attr.Type(attr.MSMPPERecvKey):
					rekey("an MS-MPPE key", v, 0, saltSize)
				}
			}
		}
	}
	return l, err
}

func isMicrosoft(t attr.Type, v []byte) bool {
	return t == attr.VendorSpecific && len(v) >= vendorSize && binary.BigEndian.Uint32(v) == attr.VendorMicrosoft
}

// AppendMSK appends the halves of an EAP Master Session Key as MS-MPPE-Recv-Key and MS-MPPE-Send-Key (RFC 5216 §2.3).
func AppendMSK(b *attr.Builder, msk [64]byte, k Key) {
	var salt [saltSize]byte
	_, _ = rand.Read(salt[:]) // it does not fail
	salt[0] |= 0x80
	for i, t := range []uint8{attr.MSMPPERecvKey, attr.MSMPPESendKey} {
		salt[1] ^= byte(i) // the salts of a packet must differ
		v := make([]byte, saltSize+3*md5.Size)
		copy(v, salt[:])
		v[saltSize] = 32
		copy(v[saltSize+1:], msk[32*i:32*i+32])
		k.crypt(v[saltSize:], salt[:], true)
		b.VSA(attr.VendorMicrosoft, t, v)
	}
}

// Without returns a copy of the list without the given attributes and without Microsoft's, which belong to one
// MS-CHAP exchange. Microsoft's DNS and WINS servers are kept.
func Without(l attr.List, types ...attr.Type) attr.List {
	const firstServer, lastServer = 28, 31 // RFC 2548 §2.7.6 to §2.7.9
	var out attr.List
	for t, v := range l.All() {
		if slices.Contains(types, t) || isMicrosoft(t, v) && (len(v) == vendorSize || v[vendorSize] < firstServer || v[vendorSize] > lastServer) {
			continue
		}
		out = append(append(out, byte(t), byte(2+len(v))), v...)
	}
	return out
}
