// Package cli has what all commands share: running a command line, help, required flags, table flags and the version.
package cli
