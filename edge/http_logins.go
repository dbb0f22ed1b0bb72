package edge

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"meridian/edge/aaa"
	"meridian/internal/pure/feed"
)

const (
	// loginsTimeout is how long the other nodes may take to search their logs.
	loginsTimeout = 2 * time.Second
	// refusalsTimeout is shorter, because the centre waits only three seconds for a whole live view.
	refusalsTimeout = 700 * time.Millisecond
	// refusalsShown is how many refusals a live view has.
	refusalsShown = 10
)

// LoginLog is the response of GET /v1/logins.
type LoginLog struct {
	Logins []aaa.LoginRecord `json:"logins"`         // newest first
	More   bool              `json:"more,omitempty"` // the limit left older records out
	// MissingNodes are members whose records are not included: they are down, unreachable or of an older version.
	MissingNodes []string `json:"missing_nodes,omitempty"`
}

// getLogins searches the login logs of all nodes of the region. It needs neither a leader nor the centre.
func (n *Node) getLogins(w http.ResponseWriter, r *http.Request) {
	s, ok := n.readSearch(w, r, "login", "nas", "mac", "ip", "refused")
	if !ok {
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), loginsTimeout)
	defer cancel()
	n.answer(w, n.regionLogins(ctx, s))
}

// ownLogins searches this node's log. It returns one record beyond the limit, which shows that there are more.
func (n *Node) ownLogins(s search) []aaa.LoginRecord {
	return n.aaa.Logins(func(r *aaa.LoginRecord) bool {
		if s.Refused && r.Result == aaa.LoginAccepted || s.NoAccounting && r.Accounting {
			return false
		}
		return s.hasLogin(r.Login) && s.hasNAS(r.NAS) && s.hasMAC(r.CallingStation) && s.hasIP(r.Source)
	}, min(max(s.Limit, 0), listMax)+1)
}

// answerLogins searches this node's log for another node.
func (n *Node) answerLogins(filter []byte) ([]byte, error) {
	var s search
	if err := json.Unmarshal(filter, &s); err != nil {
		return nil, fmt.Errorf("read the filter: %w", err)
	}
	if s.Probe != nil {
		return json.Marshal(n.aaa.Probe(context.Background(), *s.Probe))
	}
	if s.Packets != nil {
		return n.answerOwnPackets(*s.Packets)
	}
	if s.Proxied != nil {
		return json.Marshal(n.ownProxied(*s.Proxied))
	}
	return json.Marshal(n.ownLogins(s))
}

// askLoginLog searches the log of another node, and decodes its response into out.
func (n *Node) askLoginLog(ctx context.Context, node string, s search, out any) error {
	addr, ok := n.forwardAddress(node)
	if !ok {
		return fmt.Errorf("the address of node %s is not known", node)
	}
	filter, err := json.Marshal(s)
	if err != nil {
		return fmt.Errorf("write the filter: %w", err)
	}
	body, err := n.pool.Logins(ctx, addr, filter)
	if err != nil {
		return err
	}
	return json.Unmarshal(body, out)
}

// regionLogins merges the logs of all members, since a NAS may have asked any of them.
func (n *Node) regionLogins(ctx context.Context, s search) LoginLog {
	out := LoginLog{Logins: append([]aaa.LoginRecord{}, n.ownLogins(s)...)}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, node := range n.otherMembers() {
		wg.Go(func() {
			var records []aaa.LoginRecord
			err := n.askLoginLog(ctx, node, s, &records)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				n.logger.Debug("login log of another node is not available", "peer", node, "error", err)
				out.MissingNodes = append(out.MissingNodes, node)
				return
			}
			out.Logins = append(out.Logins, records...)
		})
	}
	wg.Wait()
	slices.Sort(out.MissingNodes)
	out.More = len(out.Logins) > s.Limit
	out.Logins = aaa.NewestLogins(out.Logins, s.Limit)
	return out
}

// otherMembers lists the other nodes of the region. If raft has stopped on this node, they are the configured peers.
func (n *Node) otherMembers() (ids []string) {
	members, err := n.store.Raft().Servers()
	for _, m := range members {
		ids = append(ids, m.ID)
	}
	if err != nil {
		for _, p := range n.cfg.Peers {
			ids = append(ids, p.ID)
		}
	}
	return slices.DeleteFunc(ids, func(id string) bool { return id == n.cfg.Node })
}

// lastRefusals returns the newest refusals of a login for its live view at the centre.
func (n *Node) lastRefusals(login string) (refusals []feed.LiveRefusal, missingNodes []string) {
	ctx, cancel := context.WithTimeout(context.Background(), refusalsTimeout)
	defer cancel()
	log := n.regionLogins(ctx, search{Login: login, Refused: true, NoAccounting: true, Limit: refusalsShown})
	for i := range log.Logins {
		r := &log.Logins[i]
		refusals = append(refusals, feed.LiveRefusal{
			At: r.At.Unix(), Count: r.Count, Login: r.Login, NAS: r.NAS, Source: r.Source, CallingStation: r.CallingStation,
			Reason: r.Reason, Message: r.Message,
		})
	}
	return refusals, log.MissingNodes
}
