package dbtrial

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"meridian/cmd/meridian/client/apiclient"
)

// How long the trial waits for background work. After a refusal it waits less, because the centre repeats refused
// work for ever.
const (
	patience             = 10 * time.Minute
	patienceAfterRefusal = 90 * time.Second
)

type object = map[string]any

// patiently returns the context of one wait.
func (t *trial) patiently(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(patienceAfterRefusal):
				if len(t.refusals.list(nil)) > 0 {
					cancel()
				}
			}
		}
	}()
	return ctx, cancel
}

// await repeats check until it succeeds. If that takes too long, it returns the last error of check.
func (t *trial) await(ctx context.Context, check func() error) (last error) {
	waiting, cancel := t.patiently(ctx)
	defer cancel()
	_ = apiclient.Await(waiting, func(context.Context) error { // it would add the context's error
		last = check()
		return last
	})
	return last
}

// get decodes a response of the centre into out.
func (t *trial) get(ctx context.Context, path string, out any) error {
	text, err := t.plant.Centre.Raw(ctx, path)
	if err != nil {
		return t.explain(err)
	}
	return json.Unmarshal([]byte(text), out)
}

// post sends a write to the centre, and decodes the response into out unless that is nil.
func (t *trial) post(ctx context.Context, path string, body object, out any) error {
	text, err := t.plant.Centre.Send(ctx, path, rand.Text(), body)
	if err != nil || out == nil {
		return t.explain(err)
	}
	return json.Unmarshal([]byte(text), out)
}

// explain replaces a failure of the centre, which only names its request, with the error in the centre's log.
func (t *trial) explain(err error) error {
	failure, ok := errors.AsType[*apiclient.APIError](err)
	if !ok || failure.RequestID == "" {
		return err
	}
	log, _ := os.ReadFile(t.log.Name()) // without it, err remains
	for line := range strings.Lines(string(log)) {
		var record struct{ Error string }
		if strings.Contains(line, failure.RequestID) && json.Unmarshal([]byte(line), &record) == nil && record.Error != "" {
			return fmt.Errorf("%s %s: %s", failure.Method, strings.TrimPrefix(failure.URL, t.plant.Centre.Addr()), record.Error)
		}
	}
	return err
}
