package loop

import (
	"context"
	"errors"
)

// Crew gives each key, such as a region, a worker of its own, so that a slow or failing one holds up no other.
type Crew struct {
	Size int // the most batches at once
	// Due lists the keys that have work. It is called again whenever a worker has finished a batch and has more.
	Due func(ctx context.Context) ([]string, error)
	// Batch does some of a key's work.
	Batch func(ctx context.Context, key string) (more bool, err error)
}

// Step returns when no worker has more. A key that has failed waits until then, or for retryAfter batches of the others.
func (c Crew) Step(ctx context.Context) error {
	const retryAfter = 100
	type result struct {
		key  string
		more bool
		err  error
	}
	results, turns := make(chan result), make(chan struct{}, c.Size)
	running, failures := map[string]bool{}, map[string]error{}
	startDue := func() error {
		keys, err := c.Due(ctx)
		for _, key := range keys {
			if running[key] || failures[key] != nil {
				continue
			}
			running[key] = true
			go func() {
				turns <- struct{}{}
				more, err := c.Batch(ctx, key)
				<-turns
				results <- result{key, more, err}
			}()
		}
		return err
	}
	err := startDue()
	for n := 1; len(running) > 0; n++ {
		r := <-results
		delete(running, r.key)
		if r.err != nil {
			failures[r.key] = r.err
		} else if r.more && err == nil {
			if n >= retryAfter {
				n, failures = 0, map[string]error{}
			}
			err = startDue()
		}
	}
	for _, failure := range failures {
		err = errors.Join(err, failure)
	}
	return err
}
