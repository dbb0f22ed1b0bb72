// Package holders tests the IP lookup against a known history of addresses, through a region's state machine and the centre.
package holders
