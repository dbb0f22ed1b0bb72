package aaa

import (
	"testing"

	"meridian/internal/takeover/shadow"
)

func TestProxiedLogKeepsTheNewestInOrder(t *testing.T) {
	var l proxiedLog
	if got := l.after(0, 5); len(got) != 0 {
		t.Errorf("an empty log has %+v", got)
	}
	for range proxiedKept + 10 {
		l.add(shadow.Answer{At: 1}) // the clock stands still
	}
	if got := l.after(0, 2); len(got) != 2 || got[0].At != 11 || got[1].At != 12 {
		t.Errorf("the oldest are %+v", got)
	}
	if got := l.after(proxiedKept+9, 5); len(got) != 1 || got[0].At != proxiedKept+10 {
		t.Errorf("the newest are %+v", got)
	}
}
