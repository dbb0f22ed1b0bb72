package command

import (
	"reflect"
	"testing"
)

func TestSignsRoundTrip(t *testing.T) {
	want := &Signs{NAS: "n", Source: "192.0.2.1", All: true}
	if got, err := Decode(Encode(want)); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v: %v", got, err)
	}
	if got := LevelOf(want); got != LevelClosed {
		t.Errorf("it needs level %d, want %d", got, LevelClosed)
	}
}
