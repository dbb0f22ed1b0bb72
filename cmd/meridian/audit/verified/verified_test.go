//meridian:norace

package verified

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"meridian/internal/pure/verify"
)

func TestFileIsPrivateAndEveryDamageIsFound(t *testing.T) {
	path := filepath.Join(t.TempDir(), "checkpoint")
	want := &Checkpoint{Version: "1", State: []byte("a\nb"), Positions: []verify.Position{{Region: "north", Seq: 7}}}
	if err := want.Write(path); err != nil {
		t.Fatal(err)
	}
	if got, err := Read(path, "1"); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v", got, err)
	}
	if _, err := Read(path, "2"); !errors.Is(err, verify.ErrMisfit) {
		t.Errorf("another version: %v", err)
	}
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("got %v, %v", info, err)
	}
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for i := range data {
		if _, err := parse(data[:i], "1"); !errors.Is(err, verify.ErrMisfit) {
			t.Errorf("cut at %d: %v", i, err)
		}
		changed := slices.Clone(data)
		changed[i] ^= 1
		_, err := parse(changed, "1")
		if errors.Is(err, ErrForeign) != (i < len(title)) || err == nil {
			t.Errorf("changed at %d: %v", i, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(`{"version":"1","positions":[{"Region":"north"}],"mark":{"Seen":["a"]}}`), []byte("state"))
	f.Add([]byte(title), []byte{})
	f.Fuzz(func(t *testing.T, header, state []byte) {
		for _, data := range [][]byte{header, sealed(header, state)} {
			c, err := parse(data, "1")
			if err == nil && (c.Version != "1" || !bytes.Contains(data, c.State)) {
				t.Errorf("accepted %+v", c)
			}
			if err != nil && !errors.Is(err, verify.ErrMisfit) && !errors.Is(err, ErrForeign) {
				t.Error(err)
			}
		}
	})
}
