package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"
)

// slowRequest is the time from which a request is not repeated.
const slowRequest = 2 * time.Second

// timeReads times each request, one at a time. Its error lists the requests that failed; the figures are then of the others.
func (g *growth) timeReads(ctx context.Context) ([]Result, error) {
	p, cfg, example := g.Plant, g.cfg, new(g.example())
	first, err := awaitDashboard(ctx, p) // before the home page has it computed
	if err != nil {
		return nil, err
	}
	c := &clerk{Plant: p}
	if err := c.signIn(ctx); err != nil {
		return nil, err
	}
	defer c.browser.CloseIdleConnections()
	s, err := newExamples(ctx, p, example)
	if err != nil {
		return nil, err
	}
	requests, err := s.apiRequests(ctx, p)
	pages, pagesErr := s.pageRequests(ctx, c)
	if err := errors.Join(err, pagesErr); err != nil {
		return nil, err
	}
	requests = slices.Concat(requests, searchRequests(example), pages)
	var results []Result
	var failures []error
	slowest, says := map[string]Result{}, cfg.counts("requests timed")
	for i, r := range requests {
		says(uint64(i), uint64(len(requests)))
		times, err := c.time(ctx, r, cfg.Runs)
		if ctx.Err() != nil {
			return results, ctx.Err()
		}
		if err != nil {
			failures = append(failures, err)
			continue
		}
		result := newResult("scale/"+r.kind+r.path, "ms", "", times)
		if results = append(results, result); result.Value >= slowest[r.kind].Value {
			slowest[r.kind] = newResult("scale/slowest_"+r.kind+"_ms", "ms", r.path, times)
		}
	}
	return append(results, slowest[listProbe], slowest[searchProbe], slowest[pageProbe], slowest[reportProbe],
		slowest[wholeMonthsProbe], slowest[runningMonthProbe],
		newResult("scale/dashboard_ms", "ms", "until a server that has kept nothing has all figures", []float64{first}),
		newResult("scale/failed_requests", "requests", fmt.Sprintf("of %d different ones", len(requests)), []float64{float64(len(failures))}),
	), errors.Join(failures...)
}

// time returns the milliseconds of each run of a request.
func (c *clerk) time(ctx context.Context, r probe, runs int) (ms []float64, err error) {
	for range runs {
		began := time.Now()
		if r.kind == pageProbe {
			_, err = c.open(ctx, http.MethodGet, r.path, "")
		} else {
			err = c.download(ctx, r.path)
		}
		if ms = append(ms, millisSince(began)); err != nil || time.Since(began) > slowRequest {
			break
		}
	}
	return ms, err
}

func (c *clerk) download(ctx context.Context, path string) error {
	body, err := c.Centre.Download(ctx, path)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, body)
	return errors.Join(err, body.Close())
}
