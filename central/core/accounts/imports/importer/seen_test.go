package importer

import (
	"fmt"
	"testing"
)

func TestSeenKeepsFirstLinesWhileItGrows(t *testing.T) {
	s, err := newSeen()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.file.Close() }()
	const keys = 5000
	for i := range 2 * keys {
		if first, err := s.add(fmt.Sprint(i%keys), i+1); err != nil || first != max(i+1-keys, 0) {
			t.Fatalf("line %d: first seen on line %d, %v", i+1, first, err)
		}
	}
}
