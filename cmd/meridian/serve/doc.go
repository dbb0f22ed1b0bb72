// Package serve has the commands that set up and run servers: up, init, join, invite, certify, keys, central and edge.
package serve
