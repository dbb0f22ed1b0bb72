package web

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"

	"meridian/internal/format/bounded"
)

const (
	// maxOpenBody is the largest form that can be sent without signing in, in bytes. It is below bounded.FreeBody, so
	// strangers cannot make others wait.
	maxOpenBody = 64 << 10

	// The limits of net/url and mime/multipart.
	maxFields, maxParts = 10_000, 1000
)

// ReadForm returns the form that r submits. It is empty for a GET.
func ReadForm(r *http.Request) (*Form, error) {
	f := NewForm()
	err := r.ParseForm()
	if err == nil {
		err = r.ParseMultipartForm(MaxBody) //nolint:gosec // Site.Handler limits the body
	}
	if err != nil && !errors.Is(err, http.ErrNotMultipart) {
		return f, fmt.Errorf("reading the form: %w", err)
	}
	maps.Copy(f.Values, r.PostForm)
	f.Key = cmp.Or(f.Get(keyField), f.Key)
	f.Values.Del(keyField)
	return f, nil
}

// OpenToAll lowers the limit of a request's body for a page that needs no sign-in. Call it before ReadForm.
func OpenToAll(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, maxOpenBody)
}

// FormProblem explains an error of ReadForm to the reader.
func FormProblem(ctx context.Context, err error) string {
	if tooLarge, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return T(ctx, "The form is larger than {size}.", Bytes(ctx, tooLarge.Limit))
	}
	if errors.Is(err, bounded.ErrBusy) {
		return T(ctx, "The server is busy with other uploads. Send the form again.")
	}
	return T(ctx, "The form is malformed, or has more than {fields} fields ({parts} with a file).", Number(ctx, maxFields), Number(ctx, maxParts))
}
