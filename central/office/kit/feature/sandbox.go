package feature

import (
	"context"
	"time"

	"meridian/internal/web"
)

// sampleMark is translated by the page kit.
const sampleMark = "Sample, not valid"

// SampleMark returns the words that mark a sandbox's documents, in the context's language. It is empty in production.
func (e *Env) SampleMark(ctx context.Context) string {
	if e.Sandbox == nil {
		return ""
	}
	return web.T(ctx, sampleMark)
}

// BusinessTime converts an instant of Wall, such as a heartbeat's, to the instant that is as long before Now.
func (e *Env) BusinessTime(wall time.Time) time.Time {
	if e.Sandbox == nil || wall.IsZero() {
		return wall
	}
	return e.Now().Add(wall.Sub(e.Wall()))
}
