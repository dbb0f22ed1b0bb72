// Package integration holds the tests of central/office/platform/projection that need a whole centre.
//
// Beside that package's internal tests, they would have everything that imports it compiled a second time.
package integration
