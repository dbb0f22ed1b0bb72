// Package datakey owns the centre's data key. The key encrypts secrets at rest, such as TOTP seeds
// and the keys of customers' personal data, and it keys the hashes by which sealed values are found.
//
// The key is a file that all centre servers share. The database holds only its fingerprint.
package datakey

import (
	"bytes"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
)

// A sealed value is the format's number, a random salt, and AES-256-GCM under a key that is derived
// from the data key, the purpose and the salt. One key per value sets no limit on their number.
const (
	keySize  = 32
	format   = 1
	saltSize = 16
)

// ErrDamaged means that a value was changed, or was sealed for another purpose or owner.
var ErrDamaged = errors.New("the sealed value is damaged or belongs to another record")

// Key is the data key. A nil Key stands for a centre that has none: its methods return Err.
type Key struct {
	secret [keySize]byte
	wrong  bool // the database belongs to another key
}

// New returns a random key that is stored nowhere.
func New() *Key {
	var k Key
	rand.Read(k.secret[:])
	return &k
}

// NewFile returns the content of a file with a new random key.
func NewFile() []byte { return fmt.Appendf(nil, "%x\n", New().secret) }

// Load reads a file of 64 hexadecimal digits. An empty path gives a nil Key.
func Load(path string) (*Key, error) {
	if path == "" {
		return nil, nil //nolint:nilnil // the key is optional
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read the data key: %w", err)
	}
	text, err := io.ReadAll(io.LimitReader(f, 1024))
	if err := errors.Join(err, f.Close()); err != nil {
		return nil, fmt.Errorf("read the data key: %w", err)
	}
	var k Key
	digits := strings.TrimSpace(string(text))
	if secret, err := hex.DecodeString(digits); err == nil && len(secret) == keySize {
		copy(k.secret[:], secret)
		return &k, nil
	}
	return nil, fmt.Errorf("%s is not a data key: it must hold 64 hexadecimal digits, as openssl rand -hex 32 prints them", path)
}

// Store keeps the fingerprint of the key that a database's data is sealed with.
type Store interface {
	// Pin stores the fingerprint unless one is stored, and returns the stored one.
	Pin(ctx context.Context, fingerprint []byte) ([]byte, error)
}

// Bind ties the database to the key on first use. If the database is tied to another key, this
// one becomes unusable, so that data is never sealed with two. Call it before the key is shared.
func (k *Key) Bind(ctx context.Context, runner store.Runner, stores func(store.Tx) Store) error {
	if k == nil {
		return nil
	}
	own := k.mac("fingerprint")
	stored, err := store.Run(ctx, runner, "datakey.bind", func(ctx context.Context, tx store.Tx) ([]byte, error) {
		return stores(tx).Pin(ctx, own)
	})
	if err != nil {
		return fmt.Errorf("check the data key: %w", err)
	}
	k.wrong = !bytes.Equal(own, stored)
	return nil
}

// Err returns nil if the key can be used, and otherwise a fault with the remedy.
func (k *Key) Err() error {
	switch {
	case k == nil:
		return fault.New(fault.Conflict, "", "", "this centre has no data key, which personal data and two-step sign-in need",
			"an administrator must create one (openssl rand -hex 32) and set data_key_file on every centre server: see docs/admin/keys.md")
	case k.wrong:
		return fault.New(fault.Conflict, "", "", "this server's data key is not the one that the database's data is sealed with",
			"an administrator must copy data_key_file from another centre server or from a backup, and restart this server")
	}
	return nil
}

// Seal encrypts plain. The result opens only with the same purpose and owner. The owner names the
// record, such as a customer's id, so that a value cannot be moved to another record.
func (k *Key) Seal(purpose, owner string, plain []byte) ([]byte, error) {
	if err := k.Err(); err != nil {
		return nil, err
	}
	header := make([]byte, 1+saltSize)
	header[0] = format
	rand.Read(header[1:])
	aead, err := k.cipher(purpose, header)
	if err != nil {
		return nil, err
	}
	return aead.Seal(header, make([]byte, aead.NonceSize()), plain, []byte(owner)), nil //nolint:gosec // the key is used once
}

// Open decrypts a result of Seal, or returns ErrDamaged.
func (k *Key) Open(purpose, owner string, sealed []byte) ([]byte, error) {
	if err := k.Err(); err != nil {
		return nil, err
	}
	if len(sealed) < 1+saltSize || sealed[0] != format {
		return nil, ErrDamaged
	}
	aead, err := k.cipher(purpose, sealed[:1+saltSize])
	if err != nil {
		return nil, err
	}
	plain, err := aead.Open(nil, make([]byte, aead.NonceSize()), sealed[1+saltSize:], []byte(owner))
	if err != nil {
		return nil, ErrDamaged
	}
	return plain, nil
}

// Sum returns a keyed hash of the fields, 32 bytes long. Equal input gives equal sums on every
// server, and sums for different purposes are unrelated.
func (k *Key) Sum(purpose string, fields ...[]byte) ([]byte, error) {
	if err := k.Err(); err != nil {
		return nil, err
	}
	return k.mac("sum", slices.Concat([][]byte{[]byte(purpose)}, fields)...), nil
}

func (k *Key) cipher(purpose string, header []byte) (cipher.AEAD, error) {
	block, err := aes.NewCipher(k.mac("seal", []byte(purpose), header))
	if err != nil {
		return nil, err
	}
	return cipher.NewGCM(block)
}

// mac is HMAC-SHA-256 over use and the length-prefixed fields.
func (k *Key) mac(use string, fields ...[]byte) []byte {
	message := append([]byte(use), 0)
	for _, field := range fields {
		message = append(binary.BigEndian.AppendUint64(message, uint64(len(field))), field...)
	}
	h := hmac.New(sha256.New, k.secret[:])
	h.Write(message)
	return h.Sum(nil)
}
