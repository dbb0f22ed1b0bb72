package edge

import (
	"fmt"
	"runtime/metrics"
)

// liveHeap is what the last collection found in use, in octets.
func liveHeap() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	if sample[0].Value.Kind() != metrics.KindUint64 {
		return 0
	}
	return sample[0].Value.Uint64()
}

// memoryFull is the problem that so much of the node's memory is in use that it takes
// no new session: nine tenths of the limit. Those that run are counted and charged.
func (n *Node) memoryFull() error {
	if live := n.memory.Load(); n.cfg.MemoryLimit > 0 && live >= n.cfg.MemoryLimit/10*9 {
		return fmt.Errorf("%d of %d MiB are in use: raise memory_limit_mib, or reduce the number of subscribers or sessions", live>>20, n.cfg.MemoryLimit>>20)
	}
	return nil
}

// lookAtMemory takes the figure that logins are judged by.
func (n *Node) lookAtMemory() error {
	n.memory.Store(liveHeap())
	return n.memoryFull()
}
