// Package support is the area of messages, tickets, outages and outside systems.
package support
