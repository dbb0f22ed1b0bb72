// Package install creates and runs an installation's directory: `meridian up`,
// `meridian init` and `meridian join`.
//
// It owns the directory's layout, the first configuration and keys, and the
// supervisor that restarts parts and renews certificates. The centre and the node
// are ordinary `meridian central` and `meridian edge` processes that read the
// configuration files in the directory.
package install
