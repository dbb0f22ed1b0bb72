package uplink

import (
	"errors"
	"fmt"

	"meridian/edge/fsm"
	"meridian/internal/pure/feed"
)

// levelError keeps a row out of the log while the region has a node that could not read it.
type levelError struct{ needs uint64 }

func (e levelError) Error() string {
	return fmt.Sprintf("it needs feature level %d: upgrade all nodes of the region", e.needs)
}

// errLevelRose ends a stream, so that the next one brings the row again at which the feed waits.
var errLevelRose = errors.New("uplink: the region has reached the feature level that its feed waited for")

func (u *Uplink) level() (level uint64) {
	u.log.View(func(s *fsm.State) { level = s.Level })
	return level
}

// checkLevel reports a row that is too new for the region's feature level.
func (u *Uplink) checkLevel(row *feed.Row, needs uint64) error {
	if u.level() < needs {
		return fmt.Errorf("%w: row %d (%s %s): %w", feed.ErrRow, row.Number, row.Kind, row.ID, levelError{needs})
	}
	return nil
}

// levelRose reports whether the feed waits for a feature level that the region now has.
func (u *Uplink) levelRose() bool {
	var waits levelError
	return errors.As(u.FeedBlocked(), &waits) && u.level() >= waits.needs
}
