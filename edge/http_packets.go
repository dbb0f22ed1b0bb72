package edge

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"meridian/edge/aaa"
	"meridian/edge/fsm"
	"meridian/edge/packets"
	"meridian/internal/setting/grant"
	"meridian/internal/setting/packetlog"
)

const (
	// packetsMax bounds a page, so that a node's part fits one message.
	packetsMax = 200
	// centrePacketsTimeout stays within the three seconds for which the centre waits.
	centrePacketsTimeout = 2 * time.Second
	// loginLead is how long before its Start a session's login is looked for.
	loginLead = 2 * time.Minute
)

// getPackets searches the records of all nodes. It needs neither a leader nor the centre.
func (n *Node) getPackets(w http.ResponseWriter, r *http.Request) {
	q, err := parsePacketQuery(r.URL.Query())
	if err != nil {
		n.refuse(w, http.StatusBadRequest, httpError{"invalid", err.Error(), "give q, or nas and id; optionally since, before and limit"})
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), 2*loginsTimeout)
	defer cancel()
	page := n.regionPackets(ctx, q)
	n.store.View(func(s *fsm.State) { // the centre knows of erasures, so it gets these packets
		page.Packets = slices.DeleteFunc(page.Packets, func(p packetlog.Packet) bool {
			return aaa.MayBeErased(s, p.Subscription)
		})
	})
	shown := map[string]bool{}
	caller, _ := callerOf(r)
	for _, p := range page.Packets {
		if p.Usage != nil && !caller.Can(grant.MoneyRead) {
			p.Usage.Charges = nil
		}
		if p.Subscription != "" {
			shown[p.Subscription] = true
		}
	}
	n.audit(r, nil, "packets", len(page.Packets), "subscriptions", slices.Sorted(maps.Keys(shown)))
	n.answer(w, page)
}

func parsePacketQuery(values url.Values) (packetlog.Query, error) {
	q := packetlog.Query{Text: strings.TrimSpace(values.Get("q"))}
	for name, to := range map[string]*time.Time{"since": &q.Since, "before": &q.Before} {
		if text := values.Get(name); text != "" && to.UnmarshalText([]byte(text)) != nil {
			return q, fmt.Errorf("%s is %q: give a time such as 2027-01-09T12:00:00Z", name, text)
		}
		values.Del(name)
	}
	values.Del("q")
	s, err := parseSearch(values.Encode(), []string{"nas", "id"})
	q.NAS, q.Session, q.Limit = s.NAS, s.Session, s.Limit
	if err == nil && (q.Text == "") == (q.Session == "") {
		err = errors.New("name either a login or MAC address, or a session")
	}
	return q, err
}

// answerPackets responds to packetlog.QueryKind.
func (n *Node) answerPackets(subject string) []byte {
	var q packetlog.Query
	if json.Unmarshal([]byte(subject), &q) != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), centrePacketsTimeout)
	defer cancel()
	page := n.regionPackets(ctx, q)
	return fitLink(len(page.Packets), func(rows int) any {
		return packetlog.Page{Packets: page.Packets[:rows], More: page.More || rows < len(page.Packets), MissingNodes: page.MissingNodes}
	})
}

// regionPackets also finds the login of a session whose NAS sends no Acct-Session-Id with it.
func (n *Node) regionPackets(ctx context.Context, q packetlog.Query) packetlog.Page {
	q.Limit = min(max(q.Limit, 1), packetsMax)
	page := n.askForPackets(ctx, q)
	if q.Session == "" || page.More || len(page.Packets) == 0 {
		return page
	}
	first := page.Packets[len(page.Packets)-1]
	if first.Status != "Start" || first.Login == "" {
		return page
	}
	const lookedAt = 10
	earlier := n.askForPackets(ctx, packetlog.Query{Text: first.Login, NAS: first.NAS, Before: first.At, Limit: lookedAt})
	for _, p := range earlier.Packets {
		if p.Result == packetlog.Accepted && p.Session == "" && first.At.Sub(p.At) < loginLead {
			page.Packets = append(page.Packets, p)
			break
		}
	}
	return page
}

// askForPackets merges the records of all members, since a NAS may have asked any of them.
func (n *Node) askForPackets(ctx context.Context, q packetlog.Query) packetlog.Page {
	out := packetlog.Page{Packets: []packetlog.Packet{}}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, node := range append(n.otherMembers(), n.cfg.Node) {
		wg.Go(func() {
			var part packetlog.Page
			var err error
			if node == n.cfg.Node {
				part, err = n.ownPackets(ctx, q)
			} else { // an older version responds with a list of logins, which is no Page
				err = n.askLoginLog(ctx, node, search{Packets: &q}, &part)
			}
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				out.MissingNodes = append(out.MissingNodes, node)
				return
			}
			out.Packets, out.More = append(out.Packets, part.Packets...), out.More || part.More
		})
	}
	wg.Wait()
	slices.Sort(out.MissingNodes)
	out.Trim(q.Limit)
	return out
}

func (n *Node) answerOwnPackets(q packetlog.Query) ([]byte, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*loginsTimeout)
	defer cancel()
	page, err := n.ownPackets(ctx, q)
	if err != nil {
		return nil, err
	}
	return json.Marshal(page)
}

func (n *Node) ownPackets(ctx context.Context, q packetlog.Query) (page packetlog.Page, err error) {
	q.Limit = min(max(q.Limit, 1), packetsMax)
	byLogin, byMAC, subscription := search{Login: q.Text}, search{}, q.Text
	isMAC := byMAC.set("mac", q.Text) == ""
	n.store.View(func(s *fsm.State) {
		if holder := s.Named(q.Text); holder.ID != "" {
			subscription = holder.ID
		}
	})
	s := aaa.PacketSearch{Session: q.Session, Limit: q.Limit, Keys: []packets.Key{packets.LoginKey(q.Text), packets.LoginKey(subscription)}}
	if isMAC {
		s.Keys = append(s.Keys, packets.StationKey(q.Text))
	}
	s.Match = func(e *packets.Entry) bool {
		switch {
		case q.NAS != "" && e.NAS != q.NAS, !q.Before.IsZero() && e.At >= q.Before.UnixNano():
			return false
		case q.Session != "":
			return true
		}
		return q.Text != "" && (byLogin.hasLogin(e.Login) || e.Subscription == subscription || isMAC && byMAC.hasMAC(e.Station))
	}
	if !q.Since.IsZero() {
		s.Limit = listMax // some may be of other sessions with this id
	}
	page.Packets, err = n.aaa.Packets(ctx, s)
	if !q.Since.IsZero() {
		page.Packets = packetsSince(page.Packets, q.Since)
	}
	page.Trim(q.Limit)
	return page, err
}

// packetsSince keeps the packets of the session that began at an instant. The region has said of most accounting requests
// which session took them. Any other packet goes with the nearest of those.
func packetsSince(list []packetlog.Packet, since time.Time) []packetlog.Packet {
	placed := func(p packetlog.Packet) bool { return p.Usage != nil && !p.Usage.Since.IsZero() }
	var own []packetlog.Packet
	for _, p := range list {
		nearest := p
		for i := 0; i < len(list) && !placed(p); i++ {
			if other := list[i]; placed(other) && (!placed(nearest) || other.At.Sub(p.At).Abs() < nearest.At.Sub(p.At).Abs()) {
				nearest = other
			}
		}
		if !placed(nearest) || nearest.Usage.Since.Equal(since) {
			own = append(own, p)
		}
	}
	return own
}
