package offerings

import (
	"sync"
	"time"
)

// Limits of what is kept about large plans.
const (
	largePlan = 5000 // subscribers; a smaller plan is read for every request
	keptFor   = 10 * time.Minute
	maxKept   = 1000 // values of one kind; at the limit, all are forgotten
)

// kept holds values that took a pass over a large plan's subscribers, so that pages do not repeat it. They are for
// display only. The zero value is empty.
type kept[T any] struct {
	mu     sync.Mutex
	values map[string]keptValue[T]
}

type keptValue[T any] struct {
	value T
	at    time.Time
}

func (k *kept[T]) get(key string, now time.Time) (T, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	v, ok := k.values[key]
	return v.value, ok && now.Sub(v.at) < keptFor
}

// put keeps a value if its plan is large.
func (k *kept[T]) put(key string, now time.Time, subscribers int64, value T) {
	if subscribers < largePlan {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.values == nil || len(k.values) >= maxKept {
		k.values = map[string]keptValue[T]{}
	}
	k.values[key] = keptValue[T]{value, now}
}
