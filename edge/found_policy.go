package edge

import "meridian/edge/command"

// foundingPolicy is the configured policy, fitted to this node's disk.
func (n *Node) foundingPolicy() command.Policy {
	free, _, err := n.disk.Free()
	if err != nil {
		return n.cfg.Policy
	}
	return fitToDisk(n.cfg.Policy, free)
}

// fitToDisk lets the backlog have a quarter of the free space, unless one of its sizes is configured.
func fitToDisk(p command.Policy, free uint64) command.Policy {
	standard := command.DefaultPolicy()
	if p.MaxBacklogBytes != standard.MaxBacklogBytes || p.MaxBacklogEntries != standard.MaxBacklogEntries {
		return p
	}
	times := max(int64(min(free, 1<<50))/4/standard.MaxBacklogBytes, 1) //nolint:gosec // bounded
	p.MaxBacklogBytes, p.MaxBacklogEntries = times*p.MaxBacklogBytes, times*p.MaxBacklogEntries
	return p
}
