package seal

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/subtle"
	"sync/atomic"
)

const (
	formatOften     = 0x02
	nonceOftenBytes = 24

	// OverheadOften is Overhead of what SealOften seals.
	OverheadOften = headerBytes + nonceOftenBytes + tagBytes
)

// SealOften is Seal for records that come without end, like a log's: one key may seal 2^56
// of them. Each has a key that is made of the ring's and of half its nonce, and shares it with few others.
func (r *Ring) SealOften(dst, plain, additional []byte) []byte {
	return r.seal(dst, plain, additional, formatOften, nonceOftenBytes)
}

// SealLike seals as a record was that this one replaces, in the same length.
func (r *Ring) SealLike(sealed, dst, plain, additional []byte) []byte {
	if len(sealed) > 0 && sealed[0] == formatOften {
		return r.SealOften(dst, plain, additional)
	}
	return r.Seal(dst, plain, additional)
}

// deriving is a key from which others are made: XAES-256-GCM (c2sp.org/XAES-256-GCM), a KDF
// of NIST SP 800-108 with CMAC over one block.
type deriving struct {
	block  cipher.Block
	subkey [aes.BlockSize]byte

	sealing, opening atomic.Pointer[derived] // the last ones
}

// derived is the cipher of records whose nonces begin alike. To make it takes longer than to seal a small record.
type derived struct {
	cipher.AEAD
	half   [nonceBytes]byte
	sealed atomic.Int64
}

// recordsEach is how many records a derived key seals. The other halves of their nonces are random too.
const recordsEach = 256

func newDeriving(block cipher.Block) *deriving {
	d := &deriving{block: block}
	block.Encrypt(d.subkey[:], d.subkey[:])
	carry := d.subkey[0] >> 7
	for i := range d.subkey {
		d.subkey[i] <<= 1
		if i+1 < len(d.subkey) {
			d.subkey[i] |= d.subkey[i+1] >> 7
		}
	}
	d.subkey[aes.BlockSize-1] ^= carry * 0x87
	return d
}

// sealer is the cipher for the next record, whose random nonce it makes begin as that needs.
func (d *deriving) sealer(nonce []byte) cipher.AEAD {
	k := d.sealing.Load()
	if k == nil || k.sealed.Add(1) >= recordsEach {
		k = d.derive(nonce)
		d.sealing.Store(k)
	}
	copy(nonce, k.half[:])
	return k
}

// opener is the cipher of a record whose nonce begins so.
func (d *deriving) opener(nonce []byte) cipher.AEAD {
	k := d.opening.Load()
	if k == nil || k.half != [nonceBytes]byte(nonce) {
		k = d.derive(nonce)
		d.opening.Store(k)
	}
	return k
}

func (d *deriving) derive(nonce []byte) *derived {
	var key [KeyBytes]byte
	for i := range 2 {
		half := key[i*aes.BlockSize:][:aes.BlockSize]
		copy(half, []byte{0, byte(i + 1), 'X', 0})
		copy(half[4:], nonce[:nonceBytes])
		subtle.XORBytes(half, half, d.subkey[:])
		d.block.Encrypt(half, half)
	}
	block, err := aes.NewCipher(key[:])
	if err != nil {
		panic(err) // it has the right length
	}
	aead, err := cipher.NewGCM(block)
	if err != nil {
		panic(err) // AES has the right blocks
	}
	return &derived{AEAD: aead, half: [nonceBytes]byte(nonce)}
}
