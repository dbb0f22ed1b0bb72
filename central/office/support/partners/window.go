package partners

import (
	"cmp"
	"context"
	"time"

	"meridian/central/base/store"
)

// gather is how long a result waits for others, so that they are stored together.
const gather = 100 * time.Millisecond

// window is the requests to one platform that are in flight.
type window struct {
	*service
	platform string
	open     int
	done     chan outcome // has room for all of them
}

type outcome struct {
	sent viewer
	result
}

// sendAll sends a platform's due viewers until none is left, or all requests fail. A request that the platform holds
// delays no other viewer.
func (s *service) sendAll(ctx context.Context, id string) (err error) {
	w := &window{service: s, platform: id, done: make(chan outcome, atOnce)}
	for works := true; ; {
		if works && err == nil && w.open < atOnce {
			err = w.fill(ctx)
		}
		if w.open == 0 {
			return err
		}
		patience := poll
		if !works {
			patience = firstWait
		}
		var failure error
		works, failure = w.settle(ctx, patience)
		err = cmp.Or(err, failure)
	}
}

// fill starts requests for due viewers.
func (w *window) fill(ctx context.Context) error {
	var p platform
	var due []viewer
	if err := w.DB.Do(ctx, "partners.claim", func(ctx context.Context, tx store.Tx) (err error) {
		p, due, err = w.claim(ctx, tx, w.platform, atOnce-w.open)
		return err
	}); err != nil {
		return err
	}
	w.open += len(due)
	for _, v := range due {
		go func() {
			held, err := w.send(ctx, &p, &v)
			w.done <- outcome{v, result{held, err}}
		}()
	}
	return nil
}

// settle stores the results that come within some time. works is false if there are some, and none is a confirmation.
func (w *window) settle(ctx context.Context, patience time.Duration) (works bool, _ error) {
	var sent []viewer
	var results []result
	timer := time.NewTimer(patience)
	defer timer.Stop()
	for waiting := true; waiting && w.open > 0; {
		select {
		case o := <-w.done:
			w.open--
			sent, results = append(sent, o.sent), append(results, o.result)
			timer.Reset(gather)
		case <-timer.C:
			waiting = false
		}
	}
	if len(sent) == 0 {
		return true, nil
	}
	return store.Run(ctx, w.DB, "partners.record", func(ctx context.Context, tx store.Tx) (bool, error) {
		return w.record(ctx, tx, w.platform, sent, results)
	})
}
