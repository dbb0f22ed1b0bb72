package enrolment

import (
	"context"
	"slices"
	"time"
)

// membersWait bounds how long a list of nodes waits for the region's leader.
const membersWait = 2 * time.Second

// MarkRemoved marks the nodes that were members and no longer are. Only the region knows that, because it removes
// members without the centre. If it does not respond, no node is marked.
func (s *Service) MarkRemoved(ctx context.Context, region string, nodes []Node) {
	ctx, cancel := context.WithTimeout(ctx, membersWait)
	defer cancel()
	members, err := s.Members(ctx, region)
	if err != nil {
		return
	}
	for i, n := range nodes {
		nodes[i].Removed = n.RenewedAt != nil && !slices.Contains(members, n.Name)
	}
}
