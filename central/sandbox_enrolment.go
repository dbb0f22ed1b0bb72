package central

import (
	"context"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/regions/enrolment"
)

// enrolmentStore is the database's, except that a sandbox takes no new invitation. The supervisor of a sandbox writes
// those of its local nodes to the database itself.
func (s *Server) enrolmentStore(tx store.Tx) enrolment.Store {
	if s.cfg.Sandbox != nil {
		return localNodesOnly{s.db.Enrolment(tx)}
	}
	return s.db.Enrolment(tx)
}

type localNodesOnly struct{ enrolment.Store }

// PutInvitation only records that an invitation was used.
func (l localNodesOnly) PutInvitation(ctx context.Context, i enrolment.Invitation) error {
	if i.UsedBy != "" {
		return l.Store.PutInvitation(ctx, i)
	}
	return fault.New(fault.Conflict, "region", i.Region, "a sandbox invites no nodes, because they could not share its clock",
		"create the region with meridian ctl region create and restart meridian up, which runs one node for each region")
}
