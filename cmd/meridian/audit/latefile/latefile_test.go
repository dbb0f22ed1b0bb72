//meridian:norace

package latefile

import (
	"bytes"
	"errors"
	"reflect"
	"strings"
	"testing"

	"meridian/internal/pure/journal"
)

func ledger() Ledger {
	return Ledger{Region: "north", Epoch: 3, First: 8, Previous: journal.Hash{7}, Entries: [][]byte{{1, 2}, {3}, []byte("entry")}, Heads: [][]byte{{9}, {8, 7}}}
}

func written(t testing.TB) []byte {
	l := ledger()
	var b bytes.Buffer
	if err := Write(&b, &l); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestFileIsReadAsItWasWritten(t *testing.T) {
	got, err := Read(bytes.NewReader(written(t)))
	if want := ledger(); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v", got, err)
	}
}

// A file that was cut at any line, changed or put together from others is refused.
func TestFileThatWasChangedIsRefused(t *testing.T) {
	text := string(written(t))
	lines := strings.SplitAfter(text, "\n")
	for name, changed := range map[string]string{
		"empty":     "",
		"no header": strings.Join(lines[1:], ""),
		"cut":       strings.Join(lines[:3], ""),
		"no heads":  strings.Join(lines[:5], ""),
		"doubled":   text + lines[3],
		"swapped":   lines[0] + lines[2] + lines[1] + lines[3],
		"altered":   strings.Replace(text, lines[2], "AA==\n", 1),
		"no base64": strings.Replace(text, lines[2], "?\n", 1),
		"epoch 0":   strings.Replace(text, `"epoch":3`, `"epoch":0`, 1),
		"format":    strings.Replace(text, "late/1", "late/9", 1),
	} {
		if l, err := Read(strings.NewReader(changed)); !errors.Is(err, ErrFile) {
			t.Errorf("%s: %+v, %v", name, l, err)
		}
	}
}

// A file without heads, as builds before them wrote it, is read.
func TestFileWithoutHeadsIsRead(t *testing.T) {
	l := ledger()
	l.Heads = nil
	var b bytes.Buffer
	if err := Write(&b, &l); err != nil || strings.Contains(b.String(), "heads") {
		t.Fatalf("%s, %v", &b, err)
	}
	if got, err := Read(&b); err != nil || !reflect.DeepEqual(got, l) {
		t.Errorf("got %+v, %v", got, err)
	}
}

func FuzzRead(f *testing.F) {
	f.Add(written(f))
	f.Add([]byte(`{"format":"meridian-late/1","region":"n","epoch":1,"first":1,"entries":0}`))
	f.Fuzz(func(t *testing.T, b []byte) {
		l, err := Read(bytes.NewReader(b))
		if err != nil {
			return
		}
		var again bytes.Buffer
		if err := Write(&again, &l); err != nil {
			t.Fatal(err)
		}
		if back, err := Read(&again); err != nil || back.Head() != l.Head() || back.First != l.First {
			t.Errorf("read %+v, and again %+v, %v", l, back, err)
		}
	})
}
