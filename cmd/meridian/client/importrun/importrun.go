// Package importrun runs an import of subscribers from the command line. It adds retries and exit statuses to
// central/core/accounts/imports/importer, which reads the file.
package importrun

import (
	"context"
	"errors"
	"net/http"
	"time"

	"meridian/central/core/accounts/imports"
	"meridian/central/core/accounts/imports/importer"
	"meridian/cmd/meridian/cli/exitcode"
	"meridian/cmd/meridian/client/apiclient"
	"meridian/internal/format/tabular"
)

const (
	// attempts is how often a batch is sent while the centre is busy or out of reach. The pauses add up to 15 s.
	attempts   = 6
	firstPause = 500 * time.Millisecond
)

// Run imports the rows of table. After an error, the summary covers the batches that the centre confirmed.
func Run(ctx context.Context, cfg importer.Config, table *tabular.Reader) (*importer.Summary, error) {
	centre := &retrying{centre: cfg.Centre}
	cfg.Centre = centre
	summary, err := importer.Run(ctx, cfg, table)
	switch {
	case err == nil:
		return summary, nil
	case ctx.Err() != nil:
		return summary, exitcode.Check("interrupted")
	case errors.Is(err, importer.ErrTemporaryFile):
		return summary, exitcode.Missing("%w", err)
	case apiclient.Refused(centre.failure, http.StatusNotFound):
		return summary, exitcode.Check("%w\nthis server cannot import: check that the URL is the centre's", centre.failure)
	case centre.failure != nil:
		return summary, err
	}
	return summary, exitcode.Check("%w", err)
}

// retrying sends a batch again, with the same idempotency key, if the centre is busy or out of reach.
type retrying struct {
	centre  importer.Centre
	failure error // of the last batch
}

func (r *retrying) ImportSubscribers(ctx context.Context, key string, rows []imports.Row) (imports.Result, error) {
	return r.call(ctx, func() (imports.Result, error) { return r.centre.ImportSubscribers(ctx, key, rows) })
}

func (r *retrying) CheckSubscribers(ctx context.Context, rows []imports.Row) (imports.Result, error) {
	return r.call(ctx, func() (imports.Result, error) { return r.centre.CheckSubscribers(ctx, rows) })
}

func (r *retrying) call(ctx context.Context, send func() (imports.Result, error)) (imports.Result, error) {
	for attempt := 1; ; attempt++ {
		result, err := send()
		r.failure = err
		refusal, answered := errors.AsType[*apiclient.APIError](err)
		if err == nil || attempt == attempts || answered && refusal.Status <= http.StatusInternalServerError {
			return result, err
		}
		select {
		case <-ctx.Done():
			return result, err
		case <-time.After(firstPause << (attempt - 1)):
		}
	}
}
