package chaos

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"time"
)

// killInSnapshot kills a node that has written a snapshot and not synced it.
func (w *world) killInSnapshot(n int) (string, func() error, error) {
	if err := errors.Join(w.hold(n), w.held(n)); err != nil {
		return "", nil, err
	}
	return w.killNode(n)
}

// killWhileSent parts a follower from the others until no other's log has what it lacks, and kills it when it has
// the snapshot that it is sent then, and has not synced it. It is healed by the next one.
func (w *world) killWhileSent(n int) (string, func() error, error) {
	rejoin, err := w.part(n)
	if err == nil {
		err = w.eventually(3*time.Minute, func(ctx context.Context) error { return w.leftBehind(ctx, n) })
	}
	if err == nil {
		err = w.hold(n) // its own last one was written long ago
	}
	if err = errors.Join(err, rejoin()); err == nil {
		err = w.held(n)
	}
	if err != nil {
		return "", nil, err
	}
	what, start, err := w.killNode(n)
	return what, func() error {
		return errors.Join(start(), w.eventually(time.Minute, func(ctx context.Context) error {
			installed, err := w.metrics(ctx, n, "raft_snapshots_installed_total")
			if err == nil && installed[0] == 0 {
				err = errors.New("it has installed no snapshot")
			}
			return err
		}))
	}, err
}

// hold has a node's next snapshot held up.
func (w *world) hold(n int) error {
	return w.eventually(20*time.Second, func(context.Context) error { return w.tell(n, "snapshot hold") })
}

// held waits until a node's snapshot is held up.
func (w *world) held(n int) error {
	return w.eventually(time.Minute, func(context.Context) error {
		felt, err := w.ask(n, "felt snapshot")
		if err == nil && felt == "0" {
			err = fmt.Errorf("%s syncs no snapshot", name(n))
		}
		return err
	})
}

// stillAtHand bounds the entries that a leader may send although its log has them no more: those
// of a call that it has in memory, and those in a file of the log that is not removed yet (64 KiB, and
// a tick takes some 100 octets).
const stillAtHand = 64 + 656

// leftBehind is nil when no other node can send what follows a node's last entry.
func (w *world) leftBehind(ctx context.Context, n int) error {
	var first, last [nodes + 1]uint64
	for o := 1; o <= nodes; o++ {
		log, err := w.metrics(ctx, o, "raft_last_index", "raft_log_entries")
		if err != nil {
			return err
		}
		first[o], last[o] = log[0]+1-log[1], log[0]
	}
	for o := 1; o <= nodes; o++ {
		if o != n && first[o] <= last[n]+stillAtHand {
			return fmt.Errorf("the log of %s begins at %d, that of %s ends at %d", name(o), first[o], name(n), last[n])
		}
	}
	return nil
}

// metrics reads some of a node's, which are whole numbers.
func (w *world) metrics(ctx context.Context, n int, names ...string) ([]uint64, error) {
	var text []byte
	if err := w.http.get(ctx, nodeAddr(n)+":8090", "/metrics", &text); err != nil {
		return nil, err
	}
	values := make([]uint64, len(names))
	for i, metric := range names {
		found := regexp.MustCompile(`(?m)^meridian_edge_` + metric + `\{.*\} (\S+)$`).FindSubmatch(text)
		if found == nil {
			return nil, fmt.Errorf("%s has no metric %s", name(n), metric)
		}
		v, err := strconv.ParseFloat(string(found[1]), 64)
		if err != nil {
			return nil, err
		}
		values[i] = uint64(v)
	}
	return values, nil
}
