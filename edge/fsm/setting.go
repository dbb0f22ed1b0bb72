package fsm

import (
	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/routermove"
)

// settingsOfKind indexes the settings among the operator rows. It is not part of the dump.
type settingsOfKind struct {
	own, shared map[string]string // of this region and of all regions, by key
	version     uint64            // sum of the rows' versions
	versions    map[string]uint64 // by row id
}

// keepOperator stores an operator row, whose version is already in s.versions.
func (s *State) keepOperator(row *feed.Operator) {
	s.operators[row.ID] = row
	ref, value, ok := feed.ReadSetting(row)
	if !ok {
		s.staff[row.ID] = row
		return
	}
	k := s.settings[ref.Kind]
	if k == nil {
		k = &settingsOfKind{own: map[string]string{}, shared: map[string]string{}, versions: map[string]uint64{}}
		s.settings[ref.Kind] = k
	}
	version := s.versions[entityKey{feed.KindOperator, row.ID}]
	k.version += version - k.versions[row.ID]
	k.versions[row.ID] = version
	values := k.own
	if ref.Region == "" {
		values = k.shared
	}
	if values[ref.Key] = value; value == "" {
		delete(values, ref.Key)
	}
	if ref.Kind == routermove.Kind {
		s.indexRouterMove(ref.Key, value)
	}
	s.indexSpellings(ref)
	s.noteSetting(ref)
}

// Setting returns the JSON of a setting. The region's own wins over the one for all regions.
func (s *State) Setting(kind feed.SettingKind, key string) (value string, ok bool) {
	if k := s.settings[kind]; k != nil {
		if value, ok = k.own[key]; !ok {
			value, ok = k.shared[key]
		}
	}
	return value, ok
}

// EachSetting walks the settings of a kind in no order, so a rule of the state machine must sort what it collects.
func (s *State) EachSetting(kind feed.SettingKind, fn func(key, value string)) {
	k := s.settings[kind]
	if k == nil {
		return
	}
	for key, value := range k.own {
		fn(key, value)
	}
	for key, value := range k.shared {
		if _, hidden := k.own[key]; !hidden {
			fn(key, value)
		}
	}
}

// SettingsVersion changes whenever a setting of the kind does. It is 0 while there has been none.
func (s *State) SettingsVersion(kind feed.SettingKind) uint64 {
	if k := s.settings[kind]; k != nil {
		return k.version
	}
	return 0
}
