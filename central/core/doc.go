// Package core wires the centre's domain services over a database, without the API, the office or a server.
//
// The simulator and the core's tests import it, so that they do not compile and link the office. Each folder below it
// is one domain.
package core
