package jobs

import (
	"slices"
	"strings"
)

// A lane is a group of kinds with its own workers, so that a backlog in one lane delays no other.
type lane int

const (
	shortLane lane = iota
	billingLane
	messageLane
	longLane
	laneCount
)

// laneOf chooses by the second word of a kind's name, or else by the first.
func laneOf(kind string) lane {
	feature, action, _ := strings.Cut(kind, ".")
	if slices.Contains([]string{"purge", "prune", "sweep", "backfill", "compare", "measure", "checkpoint"}, action) {
		return longLane
	}
	switch feature {
	case "billing", "invoices", "collections", "dealers":
		return billingLane
	case "notify", "warnings", "campaigns", "mailbox", "outages":
		return messageLane
	case "analytics", "archive", "assurance", "churn", "mass", "projection", "sessions":
		return longLane
	}
	return shortLane
}

// workers holds a token for each running job of each lane.
type workers [laneCount]chan struct{}

func newWorkers(perLane int) (w workers) {
	for i := range w {
		w[i] = make(chan struct{}, perLane)
	}
	return w
}

// startable lists the kinds that this server runs, and whose lane has an idle worker.
func (q *Queue) startable(w *workers) []string {
	return slices.DeleteFunc(q.Kinds(), func(kind string) bool {
		running, here := w[laneOf(kind)], q.kinds[kind].Here
		return len(running) == cap(running) || here != nil && !here()
	})
}
