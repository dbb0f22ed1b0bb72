// Package core wires the centre's domain services over a database, without the API, the office or a server.
//
// The package central has the released names of its types. The simulator and the core's tests import this one, so that
// they do not compile and link the office.
package core
