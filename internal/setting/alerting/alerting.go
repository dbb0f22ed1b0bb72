// Package alerting has the settings by which a region raises early alarms and delivers its alarms, and what its nodes
// report about that. The centre writes the settings and the edges read them.
package alerting

import (
	"net/netip"
	"time"

	"meridian/internal/format/cdr"
	"meridian/internal/pure/feed"
)

// Kinds of settings. A receiver's key is its name, and the key of the thresholds is Single.
const (
	KindThresholds feed.SettingKind = "alarm-thresholds"
	KindReceiver   feed.SettingKind = "alarm-receiver"

	Single = "region"
)

// Query asks a region for its RegionReport.
const Query = "node-reports"

// AlarmThresholds set the early alarms. A zero turns its alarm off, so a region without the setting raises none.
type AlarmThresholds struct {
	SilentMinutes   int `doc:"How long a NAS with open sessions may send nothing." json:"silent_minutes" maximum:"1440" minimum:"0"`
	NodeDownMinutes int `doc:"How long a node may not respond." json:"node_down_minutes" maximum:"1440" minimum:"0"`
	Refusals        int `doc:"The fewest rejected logins in five minutes that count as a surge." json:"refusals" maximum:"10000000" minimum:"0"`
	HorizonHours    int `doc:"Warn when disk or memory will reach its limit within this time." json:"horizon_hours" maximum:"720" minimum:"0"`
	LatencyMS       int `doc:"The limit of the mean time to a RADIUS reply." json:"latency_ms" maximum:"10000" minimum:"0"`
}

// DefaultThresholds returns the recommended values.
func DefaultThresholds() AlarmThresholds {
	return AlarmThresholds{SilentMinutes: 15, NodeDownMinutes: 2, Refusals: 100, HorizonHours: 12, LatencyMS: 250}
}

// Channels of a receiver.
const (
	Email    = "email"
	Telegram = "telegram"
	Webhook  = "webhook"
)

// Target is the part of a receiver that is not secret.
type Target struct {
	Channel      string   `enum:"email,telegram,webhook" json:"channel"`
	CriticalOnly bool     `json:"critical_only,omitempty"`
	RegionOnly   bool     `doc:"Leave out the centre's own alarms." json:"region_only,omitempty"`
	To           []string `doc:"E-mail addresses, or one Telegram chat." json:"to,omitempty" maxItems:"20"`
	Server       string   `doc:"The SMTP server as host:port, or the URL of your own Bot API server. For a webhook, its host is filled in." json:"server,omitempty" maxLength:"300"`
	Security     string   `doc:"Of SMTP. The default is starttls." enum:"starttls,tls,none" json:"security,omitempty"`
	Username     string   `json:"username,omitempty" maxLength:"300"`
	From         string   `json:"from,omitempty" maxLength:"300"`
}

// Receiver is where alarms are sent.
type Receiver struct {
	Target
	Secret  []byte         `json:"secret,omitempty"`  // sealed: SMTP password, bot token or signing key
	URL     []byte         `json:"url,omitempty"`     // sealed, because a webhook's address may hold a token
	Private []netip.Prefix `json:"private,omitempty"` // the centre's private_targets
	SavedAt time.Time      `json:"saved_at"`          // a new value makes each running node send a test
}

// SecretAAD is the associated data of a receiver's Secret.
func SecretAAD(name string) string { return "alarm-receiver/secret/" + name }

// URLAAD is the associated data of a receiver's URL.
func URLAAD(name string) string { return "alarm-receiver/url/" + name }

// AlarmDelivery is how one node's messages reach one receiver, since the node started.
type AlarmDelivery struct {
	Receiver string    `json:"receiver"`
	LastSent time.Time `json:"last_sent,omitzero"`
	Waiting  int       `json:"waiting"`
	Dropped  int       `doc:"Changes that were lost because too many waited." json:"dropped"`
	Error    string    `doc:"Of the last attempt." json:"error,omitempty"`
}

// RaisedAlarm is an active alarm.
type RaisedAlarm struct {
	Name     string    `json:"name"`
	Severity string    `json:"severity"`
	Since    time.Time `json:"since"`
	Detail   string    `json:"detail"`
}

// NodeReport is what only one node knows.
type NodeReport struct {
	Node       string          `json:"node"`
	Alarms     []RaisedAlarm   `json:"alarms,omitempty"`
	Deliveries []AlarmDelivery `json:"deliveries,omitempty"`
	CDR        []cdr.Intake    `json:"cdr,omitempty"`
}

// RegionReport has the reports of the nodes that respond.
type RegionReport struct {
	Nodes        []NodeReport `json:"nodes,omitempty"`
	MissingNodes []string     `json:"missing_nodes,omitempty"`
}
