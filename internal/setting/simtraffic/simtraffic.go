// Package simtraffic is the query by which the centre of a sandbox has a region run invented sessions.
package simtraffic

import (
	"crypto/sha256"
	"fmt"
)

// Query asks a region to run sessions. The subject is a list of Session and the response a Result, in JSON. A region
// that is not a sandbox's responds with nothing.
const Query = "simulated-sessions"

// NAS names the NAS of invented sessions that have no router. No registered NAS can have this id.
const NAS = "/simulated"

// MaxSessions bounds one query.
const MaxSessions = 500

// Session is what a subscriber would like to use. The region refuses it or cuts it short by its ordinary rules. The
// sessions of one query must be of different accounts, because each is granted all that the account's money buys.
type Session struct {
	ID      string `json:"id"` // the region runs each id once
	Login   string `json:"login"`
	End     int64  `json:"end"` // Unix seconds
	Seconds int64  `json:"seconds"`
	Bytes   int64  `json:"bytes"`
	Station string `json:"station"`
	Address string `json:"address"` // unless the region assigns one

	Router  string `json:"router,omitempty"`  // the id of a registered NAS
	Dropped bool   `json:"dropped,omitempty"` // it ends because the carrier is lost
}

// Port invents the NAS-Port-Id of a login's line: one of a router's eight ports, and the line's two VLAN tags on it.
func Port(login string) string {
	sum := sha256.Sum256([]byte("port/" + login))
	return fmt.Sprintf("xe-0/0/%d:%d-%d", sum[0]%8, 100+int(sum[1]), 1000+int(sum[2]))
}

// Result is the end of the region's ledger after the sessions.
type Result struct {
	Epoch   uint64 `json:"epoch"`
	Seq     uint64 `json:"seq"`
	Problem string `json:"problem,omitempty"` // why the query must be repeated
}
