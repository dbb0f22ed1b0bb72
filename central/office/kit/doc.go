// Package kit holds what a feature is built from: its environment, pages, jobs, loops, events and settings. It knows no
// feature.
package kit
