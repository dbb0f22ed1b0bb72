package testdb

import (
	"context"
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// cheapenLogin stores the private server's password with one SCRAM iteration instead of 4096 (RFC 5802, section 3).
// Tests open thousands of connections, and each repeats the iterations. They add nothing to a random password.
func (b backend) cheapenLogin(ctx context.Context) error {
	config, err := pgx.ParseConfig(b.adminURL)
	if err != nil {
		return err
	}
	salt := []byte(rand.Text())
	salted, err := pbkdf2.Key(sha256.New, config.Password, salt, 1, sha256.Size)
	if err != nil {
		return err
	}
	key := func(name string) []byte {
		mac := hmac.New(sha256.New, salted)
		mac.Write([]byte(name))
		return mac.Sum(nil)
	}
	stored := sha256.Sum256(key("Client Key"))
	encode := base64.StdEncoding.EncodeToString
	verifier := fmt.Sprintf("SCRAM-SHA-256$1:%s$%s:%s", encode(salt), encode(stored[:]), encode(key("Server Key")))
	return b.exec(ctx, "ALTER ROLE CURRENT_USER PASSWORD '"+verifier+"'")
}
