package fsm

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"meridian/edge/command"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/rating"
	"meridian/internal/pure/tariff"
)

// plan is a numbering plan of n ported numbers, by turns of three operators, under the
// country's own prefix.
func plan(n int) *tariff.Table {
	t := &tariff.Table{ID: "ported", Version: 1, Destinations: []tariff.Destination{{Zone: "country", Prefixes: []string{"+49"}}, {Zone: "a"}, {Zone: "b"}, {Zone: "c"}}}
	for i := range n - 1 {
		d := &t.Destinations[1+i%3]
		d.Prefixes = append(d.Prefixes, fmt.Sprintf("+4915%07d", i))
	}
	return t
}

// A table of as many prefixes as there may be comes in parts, in whatever order, each of
// which a row and a command carry. It is in force when all are there, survives a dump,
// and takes no more memory than is stated. One part that is not what the centre cut keeps
// it out of force.
//
//meridian:deep
func TestTableAtTheBoundComesInParts(t *testing.T) {
	table := plan(tariff.MaxTablePrefixes)
	parts := table.Rows()
	o := perMinute()
	u := &o.Usage[0]
	u.Table, u.TableVersion, u.TableHash = "ported", 1, parts[0].Part.Whole
	s := New()
	s.Apply(&command.Configure{Region: "north", Policy: command.DefaultPolicy(), Level: command.Level})
	s.Apply(&command.OpenEpoch{Epoch: 1})
	s.TakeEntries()
	rng := rand.New(rand.NewPCG(1, 2))
	rng.Shuffle(len(parts), func(i, k int) { parts[i], parts[k] = parts[k], parts[i] })
	octets := 0
	for i := range parts {
		if lacks := s.Lacks(o); !slices.Equal(lacks, []string{"ported@1"}) {
			t.Fatalf("with %d of %d parts it lacks %v", i, len(parts), lacks)
		}
		body, err := feed.Encode(&parts[i])
		if err != nil || len(body) > 32_000 {
			t.Fatalf("a row of %d octets, %v", len(body), err)
		}
		row := feed.Row{Number: uint64(i + 1), Kind: feed.KindTable, ID: parts[i].Key(), Version: 1, Body: body}
		if res := s.Apply(&command.Feed{Rows: []feed.Row{row}}); res.Code != command.OK {
			t.Fatalf("part %s: %+v", row.ID, res)
		}
		octets += len(s.tables[row.ID].canonical)
	}
	for what, s := range map[string]*State{"applied": s, "loaded": reload(t, s)} {
		p := s.prefixes["ported@1"]
		if lacks := s.Lacks(o); len(lacks) != 0 || p == nil || p.Len() != tariff.MaxTablePrefixes || len(s.prefixes) != 1 {
			t.Fatalf("%s: it lacks %v", what, lacks)
		}
		for _, c := range []struct{ number, zone string }{{"+4915000000012345", "a"}, {"+49150000001", "b"}, {"+49150000002", "c"}, {"+4930", "country"}, {"+49159999999", "country"}} {
			if z, _ := p.Longest(c.number); z < 0 || p.Zones[z] != c.zone {
				t.Errorf("%s: %s is in zone %d, not in %s", what, c.number, z, c.zone)
			}
		}
		if each := float64(p.Octets()+octets) / float64(p.Len()); each > 64 {
			t.Errorf("%s: %.1f octets a prefix", what, each)
		}
	}
	other := New()
	parts = plan(60_000).Rows()
	u.TableHash = parts[0].Part.Whole
	for _, part := range parts {
		if part.Part.Number == 2 {
			part.Destinations = slices.Clone(part.Destinations)
			part.Destinations[0].Zone = "d"
		}
		other.addTable(&part)
	}
	if lacks := other.Lacks(o); len(lacks) != 1 {
		t.Error("a table with a part of another is in force")
	}
}

func reload(t *testing.T, s *State) *State {
	t.Helper()
	loaded, err := Load(s.Dump())
	if err != nil {
		t.Fatal(err)
	}
	if loaded.Hash() != s.Hash() {
		t.Error("the state that was loaded hashes to another value")
	}
	return loaded
}

// BenchmarkJoin joins a table at the bound: what the last part's command costs.
func BenchmarkJoin(b *testing.B) {
	parts := plan(tariff.MaxTablePrefixes).Rows()
	list := make([]*rating.Prefixes, len(parts))
	for i := range parts {
		var err error
		if list[i], err = rating.NewTable(&parts[i]); err != nil {
			b.Fatal(err)
		}
	}
	for b.Loop() {
		if _, err := rating.JoinPrefixes(list); err != nil {
			b.Fatal(err)
		}
	}
}
