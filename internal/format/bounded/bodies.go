package bounded

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"golang.org/x/sync/semaphore"
)

const (
	// FreeBody is how many bytes of a request's body can be read without waiting.
	FreeBody = 128 << 10
	maxWait  = 10 * time.Second
)

// ErrBusy is the error of a body that has waited in vain for its turn.
var ErrBusy = errors.New("the server is busy with other large requests")

// Bodies bounds the bytes of the large requests that are at work at once. Further ones wait.
type Bodies struct {
	total int64
	free  *semaphore.Weighted
}

// NewBodies admits bodies of total bytes together. Handling a body takes several times its size.
func NewBodies(total int64) *Bodies { return &Bodies{total, semaphore.NewWeighted(total)} }

// Limit replaces the body of r with one that fails after limit bytes, as http.MaxBytesReader does. Reading more than
// FreeBody first reserves the whole length, so a request that is refused unread holds nothing. The handler calls release
// when it is done.
func (b *Bodies) Limit(w http.ResponseWriter, r *http.Request, limit int64) (release func()) {
	size := min(limit, b.total)
	if r.ContentLength > 0 {
		size = min(size, r.ContentLength)
	}
	body := &waitingBody{ReadCloser: http.MaxBytesReader(w, r.Body, limit)}
	body.reserve = func() error {
		ctx, cancel := context.WithTimeout(r.Context(), maxWait)
		defer cancel()
		if b.free.Acquire(ctx, size) != nil {
			return ErrBusy
		}
		return nil
	}
	r.Body = body
	return func() {
		if body.held {
			b.free.Release(size)
		}
	}
}

type waitingBody struct {
	io.ReadCloser
	reserve func() error
	read    int
	held    bool
	err     error
}

func (b *waitingBody) Read(p []byte) (int, error) {
	if b.read > FreeBody && !b.held && b.err == nil {
		b.err = b.reserve()
		b.held = b.err == nil
	}
	if b.err != nil {
		return 0, b.err
	}
	n, err := b.ReadCloser.Read(p)
	b.read += n
	return n, err
}
