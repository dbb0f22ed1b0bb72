package command

import (
	"reflect"
	"testing"
)

func TestEachOldRuleEndsAtOneLevel(t *testing.T) {
	holds := func(level uint64, rule int) bool { return reflect.ValueOf(Before(level)).Field(rule).Bool() }
	for i, rule := range reflect.VisibleFields(reflect.TypeOf(Before(Level))) {
		if !holds(FirstLevel, i) || holds(Level, i) {
			t.Errorf("%s must hold at the first level, and not today", rule.Name)
		}
		for level := uint64(FirstLevel); level < Level; level++ {
			if !holds(level, i) && holds(level+1, i) {
				t.Errorf("%s returns at level %d", rule.Name, level+1)
			}
		}
	}
}
