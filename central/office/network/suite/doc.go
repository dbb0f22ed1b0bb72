// Package suite holds the tests that run a whole centre for the network area: regions, NAS, login rules,
// alarms, CDR sources, pools, replies, regional access and realms.
// They share one binary, because linking the office is slow.
package suite
