package api

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"

	"meridian/central/base/fault"
	"meridian/central/core/access"
)

// Local is a request that is made inside the process.
type Local struct {
	Method string
	Target string // the path and query, escaped
	Body   any    // sent as JSON, except that []byte is sent as it is
	Key    string // the idempotency key of a write
	From   string // the user's address, for the audit log
}

// inProcess is the context key of the user of a Local request. No network request can set it.
type inProcess struct{}

// Do runs a request as a user whom the caller has authenticated, through the same checks as one
// from the network. It decodes the response into out, which may be nil. A refusal is returned as
// faults (see fault.List).
func (a *API) Do(ctx context.Context, user access.Principal, l Local, out any) (status int, err error) {
	body, raw := l.Body.([]byte)
	if !raw && l.Body != nil {
		if body, err = json.Marshal(l.Body); err != nil {
			return 0, fmt.Errorf("encode the request to %s: %w", l.Target, err)
		}
	}
	r, err := http.NewRequestWithContext(context.WithValue(ctx, inProcess{}, user), l.Method, l.Target, bytes.NewReader(body))
	if err != nil {
		return 0, fault.Bad("path", l.Target, "the address is not valid", "check the link")
	}
	r.RemoteAddr = net.JoinHostPort(l.From, "0")
	r.Header.Set("Idempotency-Key", l.Key)
	w := &recorder{header: http.Header{}, status: http.StatusOK}
	a.ServeHTTP(w, r)
	if w.status >= http.StatusMultipleChoices {
		return w.status, faultsIn(w.body.Bytes())
	}
	if out != nil {
		if err := json.Unmarshal(w.body.Bytes(), out); err != nil {
			return w.status, fmt.Errorf("decode the response of %s: %w", r.URL.Path, err)
		}
	}
	return w.status, nil
}

func faultsIn(response []byte) error {
	var body errorBody
	if err := json.Unmarshal(response, &body); err != nil { // the router's redirect for a path such as a/../b
		return fault.Missing("path", "", "the resource or method", "check the link")
	}
	if len(body.Faults) == 0 {
		body.Faults = []errorBody{body}
	}
	var faults fault.Collector
	for _, f := range body.Faults {
		faults.Add(fault.New(f.Code, f.Field, f.Value, f.Message, f.Remedy))
	}
	return faults.Err()
}

// recorder keeps a response in memory.
type recorder struct {
	header http.Header
	status int
	body   bytes.Buffer
}

func (r *recorder) Header() http.Header         { return r.header }
func (r *recorder) WriteHeader(status int)      { r.status = status }
func (r *recorder) Write(p []byte) (int, error) { return r.body.Write(p) }
