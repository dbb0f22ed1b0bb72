package api

import (
	"context"

	"meridian/central/base/fault"
	"meridian/internal/format/bounded"
)

// memory keeps requests that are each within their limits from exhausting the server together.
type memory struct {
	bodies              *bounded.Bodies
	unpacking, decoding chan struct{}
}

func newMemory(bodies int64) memory {
	return memory{bounded.NewBodies(bodies), make(chan struct{}, unpackingAtOnce), make(chan struct{}, decodingAtOnce)}
}

// unpack waits for the turn of a request with Op.Unpacks.
func (m memory) unpack(ctx context.Context) (done func(), _ error) {
	select {
	case m.unpacking <- struct{}{}:
		return func() { <-m.unpacking }, nil
	case <-ctx.Done():
		return nil, errBusy()
	}
}

func errBusy() error {
	return fault.New(fault.Unavailable, "body", "", bounded.ErrBusy.Error(), "retry with the same Idempotency-Key after a second")
}

// largeBody is the size from which a request with Op.Unpacks calls Deps.Unpacking.
const largeBody = 8 << 20

// checkJSON refuses a body that would take far more memory than its size.
func checkJSON(body []byte) error {
	if err := bounded.CheckJSON(body); err != nil {
		return fault.New(fault.TooLarge, "body", "", err.Error(), "split it into smaller requests")
	}
	return nil
}
