package feed

import "meridian/internal/pure/journal"

// QueryLive asks a subscription's home what it knows of it at this moment; the answer is
// a Live, in JSON.
const QueryLive = "live"

// Live is who is online by a subscription, and what is left of what it may use.
type Live struct {
	At       int64         `json:"at"` // region time, Unix microseconds
	Sessions []LiveSession `json:"sessions,omitempty"`
	Balances []LiveBalance `json:"balances,omitempty"`

	Refusals     []LiveRefusal `json:"refusals,omitempty"`      // newest first
	MissingNodes []string      `json:"missing_nodes,omitempty"` // nodes whose refusals could not be fetched

	Standing *Standing `json:"standing,omitempty"` // nil from a region of an older version
}

// LiveRefusal is a login of the subscription that was rejected or got no reply, once or several times.
type LiveRefusal struct {
	At             int64  `json:"at"` // the last time, Unix seconds
	Count          uint64 `json:"count"`
	Login          string `json:"login"` // as the NAS sent it
	NAS            string `json:"nas,omitempty"`
	Source         string `json:"source"`
	CallingStation string `json:"calling_station,omitempty"`
	Reason         string `json:"reason"`
	Message        string `json:"message"`
}

// LiveSession is an open session as its NAS last reported it.
type LiveSession struct {
	journal.SessionKey
	Login   string `json:"login"`
	Service string `json:"service,omitempty"` // "" = the main one
	Address string `json:"address,omitempty"` // that the NAS gave
	Called  string `json:"called,omitempty"`
	Seen    int64  `json:"seen"` // region time of the newest report, Unix seconds
	In      uint64 `json:"in"`
	Out     uint64 `json:"out"`
	Seconds int64  `json:"seconds"`

	IPv6Address    string `json:"ipv6_address,omitempty"`
	IPv6Prefixes   string `json:"ipv6_prefixes,omitempty"` // of the link, then delegated; separated by spaces
	CallingStation string `json:"calling_station,omitempty"`

	OpenDay string `json:"open_day,omitempty"` // the date of its daily record, while one is open
}

// LiveBalance is a bucket of the account, or of this subscription alone.
type LiveBalance struct {
	Bucket    string       `json:"bucket"`
	Allowance string       `json:"allowance,omitempty"` // that it was given for, "" = money
	Unit      journal.Unit `json:"unit"`
	Free      int64        `json:"free"` // in the unit, money in micro-units
	Held      int64        `json:"held"` // for sessions and logins
	Lent      int64        `json:"lent,omitempty"`
	Expires   int64        `json:"expires,omitempty"` // Unix seconds, 0 = never

	Given int64 `json:"given,omitempty"` // the size of an allowance in this period
}
