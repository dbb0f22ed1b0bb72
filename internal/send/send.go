package send

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
	"unicode"
)

var (
	// ErrRejected means that the other side will never take this message for this recipient.
	ErrRejected = errors.New("rejected")
	// ErrDeferred means that the other side works, but does not take this message for now.
	ErrDeferred = errors.New("deferred")
	// ErrUnconfirmed means that the message was handed over but no reply came. It may have been delivered.
	ErrUnconfirmed = errors.New("no confirmation")
)

// MaxRetryAfter limits the wait that the other side can ask for.
const MaxRetryAfter = 24 * time.Hour

type laterError struct {
	error
	wait time.Duration
}

func (e *laterError) Unwrap() error { return e.error }

// Later adds to an error how many seconds the other side has asked to wait.
func Later(err error, seconds int64) error {
	if seconds <= 0 {
		return err
	}
	return &laterError{err, time.Duration(min(seconds, int64(MaxRetryAfter/time.Second))) * time.Second}
}

// RetryAfter returns the wait that Later has added to an error, or zero.
func RetryAfter(err error) time.Duration {
	if later, ok := errors.AsType[*laterError](err); ok {
		return later.wait
	}
	return 0
}

// SecondsToWait reads a response's Retry-After, which is seconds or a date (RFC 9110, 10.2.3). It returns zero or less
// if there is none. A date is compared with the response's own Date, because the two clocks may differ.
func SecondsToWait(h http.Header) int64 {
	value := h.Get("Retry-After")
	until, err := http.ParseTime(value)
	if err != nil {
		seconds, _ := strconv.ParseInt(value, 10, 64)
		return seconds
	}
	now, err := http.ParseTime(h.Get("Date"))
	if err != nil {
		now = time.Now()
	}
	return int64(until.Sub(now) / time.Second)
}

// IsLoopback reports whether a host is this machine, to which a secret may go in clear text.
func IsLoopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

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

// Response is an HTTP server's reply.
type Response struct {
	Status int
	Header http.Header
	Body   []byte
}

// transport reuses a connection only within a second. Servers keep one for longer, so none closes it under a request,
// which would look like a lost reply. Its own dialer turns HTTP/2 off, where a GET's empty body would be sent.
var transport = &http.Transport{Proxy: http.ProxyFromEnvironment, DialContext: new(net.Dialer).DialContext,
	IdleConnTimeout: time.Second, MaxIdleConnsPerHost: 128}

// HTTP makes one request and reads the reply. It follows no redirect. Its errors leave out the URL,
// which may hold a secret.
func HTTP(ctx context.Context, method, address string, header http.Header, body io.Reader) (Response, error) {
	var written atomic.Bool
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{WroteRequest: func(i httptrace.WroteRequestInfo) { written.Store(i.Err == nil) }})
	req, err := http.NewRequestWithContext(ctx, method, address, body)
	if err != nil {
		return Response{}, errors.New("the URL is not valid")
	}
	req.Header = header
	if req.Body == nil || req.Body == http.NoBody { // net/http would repeat it by itself on a reused connection
		req.Body, req.GetBody = io.NopCloser(strings.NewReader("")), nil
	}
	client := http.Client{Transport: transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	resp, err := client.Do(req)
	if err == nil {
		defer func() { _ = resp.Body.Close() }()
		var reply []byte
		if reply, err = io.ReadAll(io.LimitReader(resp.Body, maxReply)); err == nil {
			return Response{resp.StatusCode, resp.Header, reply}, nil
		}
	}
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		err = withURL.Err
	}
	if written.Load() {
		return Response{}, fmt.Errorf("%w: %w", ErrUnconfirmed, err)
	}
	return Response{}, err
}
