package journal

import (
	"strconv"
	"strings"
)

const levelPrefix = "feature level "

// LevelDetail is the detail of a watermark and of the first entry of a later epoch, from feature level 8 on. It tells a
// reader of the ledger by which rules the following entries were charged.
func LevelDetail(level uint64) string { return levelPrefix + strconv.FormatUint(level, 10) }

// Level returns the feature level that the entry states, or 0.
func (e *Entry) Level() uint64 {
	text, ok := strings.CutPrefix(e.Detail, levelPrefix)
	if !ok || e.Kind != KindEpoch && e.Kind != KindWatermark {
		return 0
	}
	level, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return 0
	}
	return level
}
