// Package local holds a cluster on one machine, with simulated traffic and invented people, for the demo and the
// benchmarks.
package local
