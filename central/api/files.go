package api

import (
	"cmp"
	"context"
	"io"
	"log/slog"
	"maps"
	"mime"
	"net"
	"net/http"
	"reflect"
	"time"

	"meridian/central/base/fault"
	"meridian/central/core/access"
)

// A file route is exempt from the request timeout, and has these limits instead.
const (
	MaxDownloadTime = 2 * time.Hour
	maxStall        = time.Minute // for a client that stops reading
)

// filePolicy lets an HTML file show itself, and neither run nor load anything.
const filePolicy = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// File is a response that is not JSON.
type File struct {
	Name   string // under which a browser saves it
	Inline bool   // a browser shows it instead of saving it
	// MediaType replaces the route's, where the request chooses the format.
	MediaType string
	// Write produces the content, which is sent as it comes. An error before the first byte becomes an
	// error response. A later one breaks the connection, so that no client keeps half a file.
	Write func(w io.Writer) error
}

// GetFile adds a GET route that responds with a file of a media type. Tags of the kind `needs` cannot
// apply to a file: name every permission in op, or leave data out in the handler.
func GetFile[In any](a *API, op Op, mediaType string, fn Reader[In, File]) {
	route := a.readRoute(http.MethodGet, op, fn)
	route.Out, route.MediaType = reflect.TypeFor[string](), mediaType
	a.add(route)
}

func (a *API) serveFile(route *Route, w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), MaxDownloadTime)
	defer cancel()
	out := &fileWriter{w: w, control: http.NewResponseController(w), mediaType: route.MediaType}
	out.deadline(time.Time{})
	switch err := a.sendFile(route, out, r.WithContext(ctx)); {
	case err == nil:
		_, _ = out.Write(nil) // an empty file needs its headers too
	case !out.started:
		a.fail(w, r, err)
	default:
		a.Log.WarnContext(r.Context(), "a download was cut off", slog.String("path", r.URL.Path), slog.Any("error", err))
		out.deadline(time.Unix(1, 0))
	}
}

func (a *API) sendFile(route *Route, out *fileWriter, r *http.Request) error {
	user, _, err := a.authenticate(r)
	if err != nil {
		return a.refuseToken(r, err)
	}
	if err := route.permit(user); err != nil {
		return err
	}
	r = r.WithContext(access.WithPrincipal(r.Context(), user))
	req, err := readRequest(route, out.w, r, user)
	if err != nil {
		return err
	}
	if err := a.admitRead(r, route, req); err != nil {
		return err
	}
	file, err := route.read(r, req)
	if err != nil {
		return err
	}
	out.file = file.(File)
	return out.file.Write(out)
}

// fileWriter sends a file's headers with its first bytes.
type fileWriter struct {
	w         http.ResponseWriter
	control   *http.ResponseController
	mediaType string
	file      File
	started   bool
}

func (f *fileWriter) deadline(t time.Time) {
	_ = f.control.SetWriteDeadline(t) // a response in memory has none
}

func (f *fileWriter) Write(p []byte) (int, error) {
	if !f.started {
		f.started = true
		disposition := "attachment"
		if f.file.Inline {
			disposition = "inline"
		}
		h := f.w.Header()
		h.Set("Content-Type", cmp.Or(f.file.MediaType, f.mediaType))
		h.Set("Content-Disposition", mime.FormatMediaType(disposition, map[string]string{"filename": f.file.Name}))
		h.Set("Content-Security-Policy", filePolicy)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Cache-Control", "no-store")
	}
	f.deadline(time.Now().Add(maxStall)) //meridian:wallclock
	defer f.deadline(time.Time{})
	return f.w.Write(p)
}

// Relay is Do for a file route: it sends the file to w. A refusal is returned, and leaves w untouched.
func (a *API) Relay(ctx context.Context, user access.Principal, target, from string, w http.ResponseWriter) error {
	r, err := http.NewRequestWithContext(context.WithValue(ctx, inProcess{}, user), http.MethodGet, target, http.NoBody)
	if err != nil {
		return fault.Bad("path", target, "the address is not valid", "check the link")
	}
	r.RemoteAddr = net.JoinHostPort(from, "0")
	out := &relay{recorder: recorder{header: http.Header{}, status: http.StatusOK}, to: w}
	a.ServeHTTP(out, r)
	if out.status != http.StatusOK && !out.started {
		return faultsIn(out.body.Bytes())
	}
	return nil
}

// relay passes a successful response on, and records any other.
type relay struct {
	recorder
	to      http.ResponseWriter
	started bool
}

// Unwrap lets http.ResponseController reach the connection.
func (r *relay) Unwrap() http.ResponseWriter { return r.to }

func (r *relay) Write(p []byte) (int, error) {
	if r.status != http.StatusOK {
		return r.recorder.Write(p)
	}
	if !r.started {
		r.started = true
		maps.Copy(r.to.Header(), r.header)
	}
	return r.to.Write(p)
}
