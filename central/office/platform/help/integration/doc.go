// Package integration tests the real manual in a running centre. It has no code but its tests.
package integration
