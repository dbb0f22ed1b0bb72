// Package suite holds the tests that run a whole centre for the office's platform: routes, console, jobs, events,
// projections, throttles and housekeeping.
// They share one binary, because linking the office is slow.
package suite
