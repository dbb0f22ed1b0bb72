package access

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"strings"
)

const keySize = 32

// Key is the audit key: a secret that the centre's servers share and the database never holds.
type Key struct{ secret [keySize]byte }

// NewKeyFile returns the content of a file with a new random key.
func NewKeyFile() []byte {
	var k Key
	rand.Read(k.secret[:])
	return fmt.Appendf(nil, "%x\n", k.secret)
}

// LoadKey reads a file of 64 hexadecimal digits. An empty path gives a nil key.
func LoadKey(path string) (*Key, error) {
	if path == "" {
		return nil, nil //nolint:nilnil // the key is optional
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read the audit key: %w", err)
	}
	defer func() { _ = f.Close() }() // it was only read
	text, err := io.ReadAll(io.LimitReader(f, 1024))
	if err != nil {
		return nil, fmt.Errorf("read the audit key: %w", err)
	}
	secret, err := hex.DecodeString(strings.TrimSpace(string(text)))
	if err != nil || len(secret) != keySize {
		return nil, fmt.Errorf("%s is not an audit key: it must hold 64 hexadecimal digits, as openssl rand -hex 32 prints them", path)
	}
	return &Key{[keySize]byte(secret)}, nil
}

// Sum returns the HMAC-SHA-256 of the fields, each preceded by its length. A sum made for one
// purpose is never valid for another.
func (k *Key) Sum(purpose string, fields ...[]byte) []byte {
	mac := hmac.New(sha256.New, k.secret[:])
	for _, field := range append([][]byte{[]byte(purpose)}, fields...) {
		mac.Write(binary.BigEndian.AppendUint64(nil, uint64(len(field))))
		mac.Write(field)
	}
	return mac.Sum(nil)
}
