package fsm

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/local"
)

// A repair covers the centre's value until the centre says that it has decided on it. The centre's rows then apply
// again, whether they have the repair or not, so both sides end with the same values. A lift ends by time instead.

// What a repair is of.
const (
	nasRepair      = "nas"
	passwordRepair = "password"
	bindingRepair  = "binding"
	liftRepair     = "lift"
)

const (
	// repairRecord, with a repairKey, is the key of a repair's JSON.
	repairRecord = "repair/of/"
	// nasRepairsRecord counts the repairs of NAS.
	nasRepairsRecord = "repair/registry"
)

// repairKey names a repair in force. id is that of a NAS or a subscription.
type repairKey struct{ of, id string }

func (k repairKey) record() string { return repairRecord + k.of + "/" + k.id }

func repairKeyOf(record string) (k repairKey, ok bool) {
	if record, ok = strings.CutPrefix(record, repairRecord); ok {
		k.of, k.id, _ = strings.Cut(record, "/")
	}
	return k, ok
}

// repair is the newest repair of one thing.
type repair struct {
	Seq uint64 `json:"seq"` // of its entry
	At  int64  `json:"at"`  // Unix seconds
	By  string `json:"by"`  // a staff login

	Values local.Values `json:"values,omitzero"` // of a password or a binding
	Row    feed.NAS     `json:"row,omitzero"`    // the centre's, because State.nas has the repaired one
	Until  int64        `json:"until,omitempty"` // of a lift
}

func (s *State) putRepair(key repairKey, r *repair) {
	text, _ := json.Marshal(r) // strings, bytes and numbers always encode
	s.putRecord(key.record(), string(text))
	s.repairs[key] = r
}

func (s *State) dropRepair(key repairKey) {
	s.dropRecord(key.record())
	delete(s.repairs, key)
}

// indexRepairs decodes the repairs of a loaded state.
func (s *State) indexRepairs() {
	for record, value := range s.records {
		if key, ok := repairKeyOf(record); ok {
			s.repairs[key] = new(repair)
			_ = json.Unmarshal([]byte(value), s.repairs[key]) // putRepair wrote it
		}
	}
}

// dropRepairs ends every repair with its epoch. The centre may never get their entries.
func (s *State) dropRepairs() {
	for key := range s.repairs { // the order decides nothing
		s.dropRepair(key)
	}
}

func (s *State) repairKeys() []repairKey {
	return slices.SortedFunc(maps.Keys(s.repairs), func(a, b repairKey) int { return cmp.Compare(s.repairs[a].Seq, s.repairs[b].Seq) })
}

// repairsDecided ends the repairs on which the centre has decided. Its rows came before this setting.
func (s *State) repairsDecided(value string) {
	var decided local.Decided
	if json.Unmarshal([]byte(value), &decided) != nil || decided.Epoch != s.Epoch {
		return
	}
	for _, key := range s.repairKeys() {
		r := s.repairs[key]
		if r.Seq > decided.Seq || key.of == liftRepair {
			continue
		}
		if s.dropRepair(key); key.of == nasRepair {
			s.setNAS(&r.Row)
		}
	}
}

// applyNAS takes the centre's row of a NAS, or keeps it for when the NAS's repair ends.
func (s *State) applyNAS(row *feed.NAS) {
	key := repairKey{nasRepair, row.ID}
	if r := s.repairs[key]; r != nil {
		r.Row = *row
		s.putRepair(key, r)
		return
	}
	s.setNAS(row)
}

func (s *State) setNAS(row *feed.NAS) {
	n := s.nas[row.ID]
	if n == nil {
		n = &NAS{open: map[*Session]struct{}{}}
		s.nas[row.ID] = n
	}
	if n.Address != "" && row.Address == "" {
		s.removeNAS(n)
		s.forgetSigns(row.ID)
	}
	n.NAS = *row
	s.setPace(n)
}

// centresNAS returns a NAS as the centre has sent it.
func (s *State) centresNAS(id string) feed.NAS {
	if r := s.repairs[repairKey{nasRepair, id}]; r != nil {
		return r.Row
	}
	return s.nas[id].NAS
}

func (s *State) nasRepairs() uint64 {
	n, _ := strconv.ParseUint(cmp.Or(s.records[nasRepairsRecord], "0"), 10, 64) // noteNASRepair wrote it
	return n
}

func (s *State) noteNASRepair() {
	s.putRecord(nasRepairsRecord, strconv.FormatUint(s.nasRepairs()+1, 10))
}

// RegistryVersion rises with each row of the feed and each repair of a NAS.
func (s *State) RegistryVersion() uint64 { return s.FeedVersion + s.nasRepairs() }

// credentials returns the sealed password and NT hash that are in force.
func (s *State) credentials(sub *Subscription) (password, hash []byte) {
	if r := s.repairs[repairKey{passwordRepair, sub.ID}]; r != nil {
		return slices.Clone(r.Values.Secret), slices.Clone(r.Values.NTHash)
	}
	return sub.sealed()
}

// RepairView is a repair in force.
type RepairView struct {
	Of        string // nas, password, binding or lift
	Name      string // the NAS's id or the subscription's login
	By        string
	At, Until int64 // Unix seconds; only a lift has an end
}

// Repairs lists the lifts that run and the repairs that wait for the centre, oldest first.
func (s *State) Repairs() (list []RepairView) {
	for _, key := range s.repairKeys() {
		r, name := s.repairs[key], key.id
		if sub := s.subscriptions.get(key.id); sub != nil && key.of != nasRepair {
			name = sub.Login
		}
		list = append(list, RepairView{key.of, name, r.By, r.At, r.Until})
	}
	return list
}
