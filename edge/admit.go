package edge

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"time"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/region/local"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/pure/region/pool"
	"meridian/internal/pure/region/routermove"
	"meridian/internal/pure/region/uptime"
	"meridian/internal/setting/alerting"
	"meridian/internal/setting/fleet"
	"meridian/internal/setting/grant"
	"meridian/internal/setting/packetlog"
	"meridian/internal/setting/reply"
	"meridian/internal/setting/simtraffic"
	"meridian/internal/takeover/shadow"
	"meridian/replication/identity"
	"meridian/replication/link"
	"meridian/replication/raftnode"
)

// postAdmission adds a node that was started by `meridian join`. The centre's
// signature on the admission takes the place of a token.
func (n *Node) postAdmission(w http.ResponseWriter, r *http.Request) {
	var a identity.Admission
	if !n.readBody(w, r, &a, "the admission that the centre issued") {
		return
	}
	if err := a.Verify(n.heads.verify, n.cfg.Region, time.Now()); err != nil {
		n.refuse(w, http.StatusForbidden, httpError{"forbidden", err.Error(), "check the clocks of this node and the centre, or join with a new invitation"})
		return
	}
	r = calledBy(r, grant.Grant{Login: "centre"})
	n.changeMembers(w, r, member{ID: a.Node, Raft: a.Raft}, func(ctx context.Context) error { return n.admit(ctx, a) })
}

func (n *Node) admit(ctx context.Context, a identity.Admission) error {
	if !n.store.IsLeader() {
		return errNotLeader
	}
	members, err := n.store.Raft().Servers()
	if err != nil {
		return err
	}
	if slices.ContainsFunc(members, func(m raftnode.Server) bool { return m.ID == a.Node }) {
		return nil // a repeated request
	}
	// A region that began on loopback must record its new address before another
	// machine can reach it.
	if len(members) == 1 && members[0].Addr != n.cfg.Raft {
		if err := n.store.Raft().AddVoter(ctx, raftnode.Peer{ID: n.cfg.Node, Addr: n.cfg.Raft}); err != nil {
			return err
		}
	}
	if a.Replaces != "" {
		var refused *refusal
		err := n.RemoveMember(ctx, a.Replaces)
		if gone := errors.As(err, &refused) && refused.status == http.StatusNotFound; err != nil && !gone {
			return err
		}
	}
	return n.AddMember(ctx, a.Node, a.Raft)
}

// answerCentre answers a query that came over the link.
func (n *Node) answerCentre(q link.Query) []byte {
	switch q.Kind {
	case feed.QueryFees:
		return n.answerFees(q.Subject)
	case feed.QueryAddress:
		return n.answerAddress(q.Subject)
	case reply.TestQuery:
		return n.answerTestLogin(q.Subject)
	case feed.QueryCut:
		return n.answerCut(q.Subject)
	case feed.QuerySettle:
		return n.answerSettle(q.Subject)
	case simtraffic.Query:
		return n.answerSimulated(q.Subject)
	case simtraffic.SamplesQuery:
		return n.answerSimulatedSamples(q.Subject)
	case feed.QueryQuote:
		return n.answerQuote(q.Subject)
	case feed.QueryDisconnect:
		return n.answerDisconnect(q.Subject)
	case local.ClaimQuery:
		return n.answerClaim(q.Subject)
	case alerting.Query:
		return n.answerReport()
	case feed.QueryStatus:
		return n.answerStatus(q.Subject)
	case fleet.Query:
		return n.answerFleet()
	case routermove.Query:
		return n.answerRouterLines(q.Subject)
	case pool.Query:
		return n.answerPools()
	case pool.HolderQuery:
		return n.answerPoolHolder(q.Subject)
	case loginrule.Query:
		return n.answerBinding(q.Subject)
	case feed.QuerySessions:
		return n.answerSessions(q.Subject)
	case feed.QueryOnline:
		return n.answerOnline(q.Subject)
	case uptime.QueryLines:
		return n.answerLines(q.Subject)
	case uptime.QueryNAS:
		return n.answerNAS(q.Subject)
	case uptime.QueryPorts:
		return n.answerPorts(q.Subject)
	case feed.QueryLogins:
		return n.answerLoginLog(q.Subject)
	case packetlog.QueryKind:
		return n.answerPackets(q.Subject)
	case shadow.ProbeQuery:
		return n.answerProbe(q.Subject)
	case shadow.Query:
		return n.answerProxied(q.Subject)
	case grant.QueryConsoles:
		return n.answerConsoles(q.Subject)
	case feed.QueryMembers:
		return n.answerMembers()
	}
	return n.uplink.Answer(q)
}

func (n *Node) answerMembers() []byte {
	members, err := n.store.Raft().Servers()
	if err != nil {
		return nil
	}
	ids := make([]string, len(members))
	for i, m := range members {
		ids[i] = m.ID
	}
	body, _ := json.Marshal(ids) // strings always encode
	return body
}
