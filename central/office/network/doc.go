// Package network is the area of RADIUS settings and the NOC: regions, NAS, login rules, pools, replies, alarms and the
// IP lookup.
package network
