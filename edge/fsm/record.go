package fsm

import (
	"meridian/internal/pure/canon"
)

// Records are small facts that the region learns by itself, such as who holds a pool address. Each has a key that
// begins with the name of its rule and a slash. They outlive an epoch. Only rules of feature level 6 and above write
// them, and a dump has their section only if there are any.

// putRecord stores a record.
func (s *State) putRecord(key, value string) {
	s.beforeRecord(key)
	s.records[key] = value
}

// dropRecord deletes a record.
func (s *State) dropRecord(key string) {
	s.beforeRecord(key)
	delete(s.records, key)
}

func (s *State) beforeRecord(key string) {
	if len(s.frozen) > 0 {
		before(s, func(f *Frozen) *cow[string] { return &f.records }, key, inMap[string, string](s.records), s.appendRecord)
	}
}

func (s *State) appendRecord(w *canon.Writer, key string) {
	w.String(key)
	w.String(s.records[key])
}

// loadRecords reads the last section of a dump.
func (s *State) loadRecords(r *canon.Reader) {
	if r.Len() == 0 {
		return
	}
	for n := r.Count(2); n > 0; n-- {
		key := r.String()
		s.records[key] = r.String()
	}
	if len(s.records) == 0 {
		r.Fail("the section of records is empty")
	}
}
