// Package webhook signs and posts messages by the Standard Webhooks specification (standardwebhooks.com), and has
// the HTTP client for any address that a user enters. That client refuses private addresses when it connects.
//
//	client := webhook.Guard{Allowed: networks}.Client(15 * time.Second) // keep it: it holds connections
//	reply, err := webhook.Post(ctx, client, url, webhook.Message{ID: id, At: now, Body: body}, secret)
//
// Retries are the caller's: it repeats a message with the same ID and a new time, and not before send.RetryAfter.
package webhook

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"meridian/internal/send"
)

const (
	secretPrefix = "whsec_"
	// Tolerance is how far a message's time may be from the receiver's clock.
	Tolerance = 5 * time.Minute
	// MaxReply is how many bytes of a response Post keeps.
	MaxReply = 512
)

// Secret is a signing key.
type Secret []byte

// NewSecret returns a random key.
func NewSecret() Secret {
	key := make(Secret, 32)
	_, _ = rand.Read(key) // it never fails
	return key
}

// ParseSecret reads the form that Text writes.
func ParseSecret(text string) (Secret, error) {
	key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(strings.TrimSpace(text), secretPrefix))
	if err != nil || len(key) < 24 || len(key) > 64 {
		return nil, errors.New("a webhook secret is whsec_ and 24 to 64 bytes in base64: make them with openssl rand -base64 32")
	}
	return key, nil
}

// Text is the form that receivers' libraries take: whsec_ and the key in base64.
func (s Secret) Text() string { return secretPrefix + base64.StdEncoding.EncodeToString(s) }

// Message is one attempt to deliver a JSON body.
type Message struct {
	ID   string    // the same in each attempt, so that the receiver can drop repeats
	At   time.Time // of this attempt
	Body []byte
}

// Sign returns the message's signature, as it stands in the header webhook-signature.
func (s Secret) Sign(m Message) string {
	mac := hmac.New(sha256.New, s)
	mac.Write(fmt.Appendf(nil, "%s.%d.", m.ID, m.At.Unix()))
	mac.Write(m.Body)
	return "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
}

// Verify checks a received message.
func (s Secret) Verify(h http.Header, body []byte, now time.Time) error {
	seconds, err := strconv.ParseInt(h.Get("Webhook-Timestamp"), 10, 64)
	at := time.Unix(seconds, 0)
	if err != nil || now.Sub(at).Abs() > Tolerance {
		return fmt.Errorf("webhook-timestamp is missing, or more than %s from this clock", Tolerance)
	}
	want := s.Sign(Message{ID: h.Get("Webhook-Id"), At: at, Body: body})
	for signature := range strings.FieldsSeq(h.Get("Webhook-Signature")) {
		if hmac.Equal([]byte(signature), []byte(want)) {
			return nil
		}
	}
	return errors.New("webhook-signature does not match")
}

// Reply is a receiver's response.
type Reply struct {
	Status int    // 0 if there was none
	Body   string // its first MaxReply bytes, as valid UTF-8 without NUL
}

// Post sends a message, signed with each secret: there are two while one replaces the other. Any status but 2xx is
// an error. No error quotes the address's path or query, which may hold a token.
func Post(ctx context.Context, client *http.Client, target string, m Message, secrets ...Secret) (Reply, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, target, bytes.NewReader(m.Body))
	if err != nil {
		return Reply{}, WithoutURL(err)
	}
	signatures := make([]string, len(secrets))
	for i, s := range secrets {
		signatures[i] = s.Sign(m)
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", "Meridian")
	req.Header.Set("Webhook-Id", m.ID)
	req.Header.Set("Webhook-Timestamp", strconv.FormatInt(m.At.Unix(), 10))
	if len(signatures) > 0 {
		req.Header.Set("Webhook-Signature", strings.Join(signatures, " "))
	}
	resp, err := client.Do(req)
	if err != nil {
		return Reply{}, WithoutURL(err)
	}
	defer func() { _ = resp.Body.Close() }()
	body, _ := io.ReadAll(io.LimitReader(resp.Body, MaxReply)) // the status alone decides
	reply := Reply{Status: resp.StatusCode, Body: strings.ToValidUTF8(strings.ReplaceAll(string(body), "\x00", ""), "")}
	switch resp.StatusCode / 100 {
	case 2:
		return reply, nil
	case 3:
		return reply, fmt.Errorf("the receiver responded with status %d, and redirects are not followed: use the final address", resp.StatusCode)
	}
	return reply, send.Later(fmt.Errorf("the receiver responded with status %d", resp.StatusCode), send.SecondsToWait(resp.Header))
}

// WithoutURL removes the address from an error of http.Client, so that the error can be logged.
func WithoutURL(err error) error {
	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		return wrapped.Err
	}
	return err
}
