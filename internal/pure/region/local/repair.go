package local

import (
	"encoding/json"

	"meridian/internal/pure/feed"
)

// Kinds of repairs. The Data of the first four is a Repair.
const (
	NASAdded      Kind = "nas_added"   // Target is the NAS
	NASChanged    Kind = "nas_changed" // the same
	PasswordReset Kind = "password_reset"
	BindingReset  Kind = "binding_reset"
	BarLifted     Kind = "bar_lifted"   // until Until
	BarRestored   Kind = "bar_restored" // by the region, because the centre's order Target has ended a lift
)

// Refusals of repairs.
const (
	RepairConnected Refusal = "region_connected" // the centre is the place for it
	TooManyRepairs  Refusal = "too_many_repairs"
	NASExists       Refusal = "nas_exists"
	NASUnknown      Refusal = "nas_unknown"
	AddressTaken    Refusal = "address_taken"
	NotBound        Refusal = "not_bound"
	NotBarred       Refusal = "not_barred"
	OnHoliday       Refusal = "on_holiday"
)

// Limits of repairs.
const (
	MaxRepairs   = 10_000 // in force in a region
	MaxLiftHours = 72
)

// Values are the things that a repair can change.
type Values struct {
	Address string `json:"address,omitempty"`
	Vendor  string `json:"vendor,omitempty"`
	CoA     string `json:"coa,omitempty"`
	MAC     string `json:"mac,omitempty"`     // that staff have bound a subscription to
	Secret  []byte `json:"secret,omitempty"`  // of a NAS, or a password; sealed as in the feed
	NTHash  []byte `json:"nt_hash,omitempty"` // sealed too; it is left out of the ledger
}

// Repair is a change. Of a NAS it has only the values that change. The state machine fills in Before.
type Repair struct {
	Before Values `json:"before,omitzero"`
	After  Values `json:"after,omitzero"`
}

// Data returns the repair as an Action's Data.
func (r *Repair) Data() string {
	text, _ := json.Marshal(r) // strings and bytes always encode
	return string(text)
}

// ReadRepair reads an Action's Data.
func ReadRepair(data string) (r Repair, ok bool) {
	ok = json.Unmarshal([]byte(data), &r) == nil
	return r, ok
}

// The setting by which the centre tells a region how far it has decided on its repairs. It holds a Decided.
const (
	DecidedSetting feed.SettingKind = "repairs_decided"
	DecidedKey     string           = "until"
)

// Decided is the ledger entry of the newest repair that the centre has adopted or overruled.
type Decided struct {
	Epoch uint64 `json:"epoch"`
	Seq   uint64 `json:"seq"`
}
