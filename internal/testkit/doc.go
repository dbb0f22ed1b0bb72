// Package testkit holds the test machinery: the simulator, the acceptance and money tests, and the checks of the tree.
// No rule of the product is here. It is the only part of internal that may import the servers.
package testkit
