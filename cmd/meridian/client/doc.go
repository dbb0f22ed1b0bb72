// Package client holds the clients of the centre's and the nodes' APIs.
package client
