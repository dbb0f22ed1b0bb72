// Package send holds what the message senders below it have in common: the meaning of their errors.
// The senders (mail, telegram, smpp, httpsms) know no billing, keep no queue and never retry.
//
// An error that wraps neither ErrRejected nor ErrUnconfirmed means that nothing was sent, and that a
// later attempt may succeed. No error contains a password or a token.
package send

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strings"
	"sync/atomic"
	"time"
	"unicode"
)

var (
	// ErrRejected means that the other side will never take this message for this recipient.
	ErrRejected = errors.New("rejected")
	// ErrUnconfirmed means that the message was handed over but no reply came. It may have been delivered.
	ErrUnconfirmed = errors.New("no confirmation")
)

// FieldError is a mistake in one field of a sender's configuration. Validate methods join them.
type FieldError struct{ Field, Problem, Remedy string }

// BadField returns a *FieldError. The problem continues a sentence that begins with the field's name.
func BadField(field, problem, remedy string) error { return &FieldError{field, problem, remedy} }

func (e *FieldError) Error() string { return e.Field + " " + e.Problem + ": " + e.Remedy }

// DefaultTimeout limits one attempt, unless a sender's configuration says otherwise.
const DefaultTimeout = 30 * time.Second

// maxReply is how much of an HTTP reply is read.
const maxReply = 4 << 20

// Quote makes another system's text safe for an error: one line of valid UTF-8, at most 200 characters.
func Quote(text string) string {
	runes := []rune(strings.Join(strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }), " "))
	if len(runes) > 200 {
		runes = append(runes[:199], '…')
	}
	return string(runes)
}

// HTTP makes one request and reads the reply. It follows no redirect. Its errors leave out the URL,
// which may hold a secret.
func HTTP(ctx context.Context, method, address string, header http.Header, body io.Reader) (status int, reply []byte, err error) {
	var written atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteRequest: func(i httptrace.WroteRequestInfo) { written.Store(i.Err == nil) }})
	req, err := http.NewRequestWithContext(ctx, method, address, body)
	if err != nil {
		return 0, nil, errors.New("the URL is not valid")
	}
	req.Header = header
	// On a reused connection net/http repeats a GET by itself, and a stale one would look like a lost reply.
	req.Close = true
	client := http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	resp, err := client.Do(req)
	if err == nil {
		defer func() { _ = resp.Body.Close() }()
		if reply, err = io.ReadAll(io.LimitReader(resp.Body, maxReply)); err == nil {
			return resp.StatusCode, reply, nil
		}
	}
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		err = withURL.Err
	}
	if written.Load() {
		return 0, nil, fmt.Errorf("%w: %w", ErrUnconfirmed, err)
	}
	return 0, nil, err
}
