package fsm

import (
	"encoding/hex"
	"slices"

	"meridian/internal/pure/canon"
	"meridian/internal/pure/invariant"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// table is a version of a shared table of destinations, or a part of one. It never
// changes and is kept for good, as offerings are.
type table struct {
	content   string   // hash, as offerings name it
	canonical []byte   // nil = it is joined of its parts
	sum       [32]byte // of a part
}

// addTable keeps a table that feed.Row.Decode, or the dump's reader, has checked.
func (s *State) addTable(t *tariff.Table) {
	p, err := rating.NewTable(t)
	invariant.Check(err == nil, "table %s version %d: %v", t.ID, t.Version, err)
	var w canon.Writer
	t.AppendCanonical(&w)
	key := t.Key()
	s.tables[key], s.prefixes[key] = &table{content: t.Content(), canonical: w.B}, p
	if t.Part != nil {
		s.tables[key].sum = t.Sum()
		s.join(t)
	}
}

// join puts a table in force when all its parts are here and are what the centre cut it
// into. Until then no offering that names it can be applied: see Lacks.
func (s *State) join(t *tariff.Table) {
	sums, list := make([][32]byte, t.Part.Of), make([]*rating.Prefixes, t.Part.Of)
	for i := range sums {
		key := tariff.PartKey(t.ID, t.Version, uint32(i)+1)
		part, p := s.tables[key], s.prefixes[key]
		if part == nil || p == nil {
			return
		}
		sums[i], list[i] = part.sum, p
	}
	hash := tariff.JoinedHash(sums)
	p, err := rating.JoinPrefixes(list)
	if hex.EncodeToString(hash[:]) != t.Part.Whole || err != nil {
		return
	}
	whole := tariff.TableKey(t.ID, t.Version)
	s.tables[whole], s.prefixes[whole] = &table{content: t.Part.Whole}, p
	for i := range sums { // found in the whole from now on
		delete(s.prefixes, tariff.PartKey(t.ID, t.Version, uint32(i)+1))
	}
}

// Lacks names the tables that an offering is priced by and that are not here, with the
// content that it says.
func (s *State) Lacks(o *tariff.Offering) (keys []string) {
	for i := range o.Usage {
		if u := &o.Usage[i]; u.Table != "" {
			if t := s.tables[u.TableKey()]; t == nil || t.content != u.TableHash {
				keys = append(keys, u.TableKey())
			}
		}
	}
	return keys
}

// env is what compiling an offering needs.
func (s *State) env() rating.Env { return rating.Env{Tables: s.prefixes} }

func (s *State) dumpTables(w *canon.Writer) {
	keys := slices.DeleteFunc(sortedKeys(s.tables), func(key string) bool { return s.tables[key].canonical == nil })
	w.Uvarint(uint64(len(keys)))
	for _, key := range keys {
		w.Bytes(s.tables[key].canonical)
	}
}

func (s *State) loadTables(r *canon.Reader) {
	for n := r.Count(1); n > 0; n-- {
		inner := canon.NewReader(r.Bytes())
		t := tariff.ReadTable(inner)
		err := inner.Close()
		if err == nil {
			err = t.Validate()
		}
		if err != nil {
			r.Fail("%v", err)
			return
		}
		s.addTable(t)
	}
}
