package testkit

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"io"
	"net/http"
	"testing"
)

// Client calls the API over HTTP with one user's token.
type Client struct {
	t     testing.TB
	url   string
	token string
}

// NewClient returns a client of the centre at url.
func NewClient(t testing.TB, url, token string) *Client { return &Client{t: t, url: url, token: token} }

// Response is a status and a body.
type Response struct {
	Status int
	Body   string
}

// Refusal is the first fault of an error response.
type Refusal struct {
	Code    string `json:"code"`
	Message string `json:"message"`
	Field   string `json:"field"`
	Remedy  string `json:"remedy"`
}

// Do sends a request. A string body is sent as it is, and any other as JSON. An empty key gets a
// new idempotency key.
func (c *Client) Do(method, path, key string, body any) Response {
	c.t.Helper()
	var text []byte
	switch body := body.(type) {
	case nil:
	case string:
		text = []byte(body)
	default:
		var err error
		text, err = json.Marshal(body)
		Must(c.t, err)
	}
	if key == "" {
		key = rand.Text()
	}
	r, err := http.NewRequestWithContext(c.t.Context(), method, c.url+path, bytes.NewReader(text))
	Must(c.t, err)
	r.Header.Set("Authorization", "Bearer "+c.token)
	r.Header.Set("Idempotency-Key", key)
	r.Close = true
	resp, err := http.DefaultClient.Do(r)
	Must(c.t, err)
	defer func() { _ = resp.Body.Close() }()
	text, err = io.ReadAll(resp.Body)
	Must(c.t, err)
	return Response{Status: resp.StatusCode, Body: string(text)}
}

// Get expects success and decodes the response into out, which may be nil.
func (c *Client) Get(path string, out any) {
	c.t.Helper()
	c.succeed(http.MethodGet, path, nil, out)
}

// Post expects 200 or 201 and decodes the response into out, which may be nil.
func (c *Client) Post(path string, body, out any) {
	c.t.Helper()
	c.succeed(http.MethodPost, path, body, out)
}

// Refused expects an error response with a status, and returns its first fault.
func (c *Client) Refused(status int, method, path string, body any) (out Refusal) {
	c.t.Helper()
	got := c.Do(method, path, "", body)
	if got.Status != status {
		c.t.Fatalf("%s %s: status %d, want %d: %s", method, path, got.Status, status, got.Body)
	}
	Must(c.t, json.Unmarshal([]byte(got.Body), &out))
	return out
}

func (c *Client) succeed(method, path string, body, out any) {
	c.t.Helper()
	got := c.Do(method, path, "", body)
	if got.Status != http.StatusOK && got.Status != http.StatusCreated {
		c.t.Fatalf("%s %s: status %d: %s", method, path, got.Status, got.Body)
	}
	if out != nil {
		Must(c.t, json.Unmarshal([]byte(got.Body), out))
	}
}
