//meridian:norace

package hold

import (
	"io/fs"
	"os"
	"path"
	"strconv"
	"strings"
	"testing"
	"time"
)

// A job or a loop that was renamed would be held, so each exception must name one.
func TestEachExceptionExists(t *testing.T) {
	var source strings.Builder
	centre := os.DirFS("../../..")
	err := fs.WalkDir(centre, ".", func(name string, _ fs.DirEntry, err error) error {
		own := path.Dir(name) == "office/kit/hold"
		if err != nil || path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") || own {
			return err
		}
		text, err := fs.ReadFile(centre, name)
		source.Write(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range exceptions() {
		if !strings.Contains(source.String(), strconv.Quote(name)) {
			t.Errorf("no job or loop is named %q", name)
		}
	}
}

func TestARestoreUnderAnEarlierReleaseHoldsNoBackgroundWork(t *testing.T) {
	if s := (State{RestoredAt: time.Unix(1, 0)}); s.Holds(Background) || !s.Holds(Cards) {
		t.Error("the state has the wrong holds")
	}
}
