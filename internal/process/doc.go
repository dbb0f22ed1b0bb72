// Package process holds what any server process needs: a sandbox's clock, warnings before an expiry, and request ids
// and logs.
package process
