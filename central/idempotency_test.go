package central_test

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"meridian/central"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/testdb"
	"meridian/replication/identity"
)

// keyedConfig is the configuration of a server with an audit key, on an empty database.
func keyedConfig(t *testing.T) central.Config {
	t.Helper()
	ca, err := identity.NewCA("test", time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	cfg := config(t, testdb.Used(t), ca)
	cfg.AuditKeyFile = filepath.Join(t.TempDir(), "audit.key")
	if err := os.WriteFile(cfg.AuditKeyFile, access.NewKeyFile(), 0o600); err != nil {
		t.Fatal(err)
	}
	return cfg
}

func TestIdempotencyKeyOutlivesTheToken(t *testing.T) {
	const (
		first, second = "the-clerks-first-token", "the-clerks-second-token"
		ann, bob      = `{"kind":"individual","name":"Ann"}`, `{"kind":"individual","name":"Bob"}`
	)
	cfg := keyedConfig(t)
	keyed, other := start(t, cfg), start(t, cfg)
	cfg.AuditKeyFile = ""
	keyless := start(t, cfg)
	create := func(s *central.Server, token, key, body string, want int) any {
		t.Helper()
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+s.HTTPAddr()+"/v1/customers", strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", "Bearer "+token)
		r.Header.Set("Idempotency-Key", key)
		return do(t, r, want)["id"]
	}
	clerk, _ := post(t, keyed, "/v1/users", `{"login":"clerk","role":"operator","token":"`+first+`"}`)["id"].(string)

	// A record with the hash that the released version computes.
	mac := hmac.New(sha256.New, []byte(first))
	mac.Write([]byte("POST /v1/customers\n" + ann))
	err := keyed.Database().Do(t.Context(), "test", func(ctx context.Context, tx store.Tx) error {
		return keyed.Services().Access.Keep(ctx, tx, access.Answer{
			Operator: clerk, Key: "released", RequestHash: [32]byte(mac.Sum(nil)), Status: 201,
			Body: []byte(`{"id":"old"}`),
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	if id := create(keyed, first, "released", ann, 201); id != "old" {
		t.Errorf("a record of the released version replays as %v", id)
	}
	id := create(keyed, first, "k", ann, 201)
	if again := create(keyless, first, "k", ann, 201); again != id {
		t.Errorf("a server without the key replays %v as %v", id, again)
	}

	post(t, keyed, "/v1/users/clerk/disable", `{}`)
	post(t, keyed, "/v1/users?again", // post takes the path as its key
		`{"login":"clerk","role":"operator","reuse_login":true,"token":"`+second+`"}`)
	if again := create(other, second, "k", ann, 201); again != id {
		t.Errorf("the new token replays %v as %v", id, again)
	}
	create(other, first, "k", ann, 401)
	create(other, second, "k", bob, 409)
	create(keyless, second, "k", ann, 409)
	create(keyless, second, "released", bob, 409) // two absent hashes are not equal
	create(keyed, second, "released", ann, 409)
	if admins := create(keyed, token, "k", ann, 201); admins == id {
		t.Error("another user got the clerk's response")
	}
}
