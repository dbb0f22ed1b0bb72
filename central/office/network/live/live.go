package live

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/core/access"
	"meridian/central/core/regions"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/feed"
)

// maxAsking bounds the regions that one request waits for at a time, since each polls the database.
const maxAsking = 8

// Reasons of a Gap.
const (
	GapOffline    = "offline"
	GapNoResponse = "no_response"
	GapOldVersion = "old_version"
	GapNodes      = "nodes_missing"
)

// Gap names a region whose data is missing from a response.
type Gap struct {
	Region string   `json:"region"`
	Reason string   `doc:"old_version: its leader must be upgraded to answer this." enum:"offline,no_response,old_version,nodes_missing" json:"reason"`
	Nodes  []string `doc:"For nodes_missing: the nodes that did not respond." json:"nodes,omitempty"`
}

// asker is regions.Service.
type asker interface {
	Ask(ctx context.Context, region, kind, subject string) ([]byte, error)
}

// ask puts a query to a region. It does not wait for one that is known to be offline.
func ask[T any](ctx context.Context, link asker, region RegionState, kind, subject string) (out T, gap *Gap, err error) {
	if region.State != Online {
		return out, &Gap{Region: region.Name, Reason: GapOffline}, nil
	}
	body, err := link.Ask(ctx, region.Name, kind, subject)
	switch {
	case errors.Is(err, regions.ErrNoAnswer):
		return out, &Gap{Region: region.Name, Reason: GapNoResponse}, nil
	case err != nil:
		return out, nil, err
	case len(body) == 0:
		return out, &Gap{Region: region.Name, Reason: GapOldVersion}, nil
	}
	if err := json.Unmarshal(body, &out); err != nil {
		return out, nil, fmt.Errorf("read the response of region %s: %w", region.Name, err)
	}
	return out, nil, nil
}

// Ask puts a query to one of the user's regions. It returns nil if the region is offline or gives no response.
func Ask[T any](ctx context.Context, env *feature.Env, user access.Principal, region, kind, subject string) (*T, error) {
	states, err := service{env}.states(ctx, user, region)
	if err != nil || len(states) == 0 {
		return nil, err
	}
	response, _, err := ask[*T](ctx, env.Core.Regions, states[0], kind, subject)
	return response, err
}

// askAll asks the regions at the same time, and passes each response to use, in the regions' order.
// Regions that have never connected, or are closed, leave no gap.
func askAll[T any](
	ctx context.Context, link asker, states []RegionState, kind string, search any,
	use func(region string, response T),
) ([]Gap, error) {
	subject, err := json.Marshal(search)
	if err != nil {
		return nil, err
	}
	states = slices.DeleteFunc(slices.Clone(states), func(r RegionState) bool { return r.State == Unheard || r.State == Closed })
	responses, gaps, errs := make([]T, len(states)), make([]*Gap, len(states)), make([]error, len(states))
	var wg sync.WaitGroup
	slots := make(chan struct{}, maxAsking)
	for i, region := range states {
		slots <- struct{}{}
		wg.Go(func() {
			responses[i], gaps[i], errs[i] = ask[T](ctx, link, region, kind, string(subject))
			<-slots
		})
	}
	wg.Wait()
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	missing := []Gap{}
	for i, region := range states {
		if gaps[i] != nil {
			missing = append(missing, *gaps[i])
		} else {
			use(region.Name, responses[i])
		}
	}
	return missing, nil
}

// Filter is what sessions and logins are filtered by.
type Filter struct {
	Region string `doc:"Ask only this region." json:"-" query:"region"`
	Q      string `doc:"A login, a MAC address, or an IP address or prefix. For sessions, also the id of a session or subscription." json:"-" maxLength:"253" query:"q"`
	NAS    string `doc:"The id of a NAS." json:"-" maxLength:"128" query:"nas"`
}

func (s service) search(ctx context.Context, user access.Principal, f Filter, limit int) ([]RegionState, feed.NetworkSearch, error) {
	search := feed.NetworkSearch{Text: strings.TrimSpace(f.Q), NAS: f.NAS, Limit: limit}
	if search.Text != "" && !user.Can(access.PersonalRead) {
		return nil, search, fault.New(fault.Forbidden, "q", "", "your role does not allow this",
			"ask an admin for a role with the permission "+string(access.PersonalRead))
	}
	states, err := s.states(ctx, user, f.Region)
	return states, search, err
}

// OpenSession is a session as its NAS last reported it.
type OpenSession struct {
	Region         string    `json:"region"`
	NAS            string    `json:"nas"`
	ID             string    `doc:"Acct-Session-Id." json:"id"`
	Login          string    `json:"login" needs:"personal:read"`
	Subscription   string    `doc:"Absent if the login is unknown." json:"subscription,omitempty"`
	Address        string    `json:"address,omitempty" needs:"personal:read"`
	IPv6Address    string    `json:"ipv6_address,omitempty" needs:"personal:read"`
	IPv6Prefixes   []string  `json:"ipv6_prefixes,omitempty" needs:"personal:read"`
	CallingStation string    `json:"calling_station,omitempty" needs:"personal:read"`
	Since          time.Time `json:"since"`
	Seen           time.Time `doc:"The last accounting request." json:"seen"`
	In             uint64    `doc:"Bytes from the subscriber." json:"in"`
	Out            uint64    `doc:"Bytes to the subscriber." json:"out"`
	Disconnecting  bool      `doc:"A Disconnect-Request is queued or was sent." json:"disconnecting,omitempty"`
}

func (s OpenSession) position() feed.SessionPosition {
	return feed.SessionPosition{Start: s.Since.Unix(), NAS: s.NAS, ID: s.ID}
}

// OpenSessions is a page of sessions, newest first.
type OpenSessions struct {
	api.List[OpenSession]
	Total int   `doc:"The sessions that match, on all pages." json:"total"`
	Gaps  []Gap `json:"gaps" nullable:"false"`
}

type sessionsRequest struct {
	api.Page
	Filter
}

func (s service) listSessions(ctx context.Context, c *api.Call, in sessionsRequest) (OpenSessions, error) {
	states, search, err := s.search(ctx, c.User, in.Filter, in.Limit)
	if err != nil {
		return OpenSessions{}, err
	}
	return findSessions(ctx, s.Core.Regions, states, search, in.After)
}

func findSessions(ctx context.Context, link asker, states []RegionState, search feed.NetworkSearch, after string) (out OpenSessions, err error) {
	if after != "" {
		text, err := base64.RawURLEncoding.DecodeString(after)
		if err != nil || len(text) > 4096 || json.Unmarshal(text, &search.After) != nil {
			return out, fault.Bad("after", "", "the position in the list is not valid", "start at the first page")
		}
	}
	type response struct {
		Sessions []OpenSession
		Total    int
		More     bool
	}
	// A region may send fewer rows than were asked for. The page then ends at its last row, or the next
	// page would skip the rows that it held back.
	var ends []feed.SessionPosition
	out.Items = []OpenSession{}
	out.Gaps, err = askAll(ctx, link, states, feed.QuerySessions, search, func(region string, r response) {
		for _, session := range r.Sessions {
			session.Region = region
			out.Items = append(out.Items, session)
		}
		if out.Total += r.Total; r.More && len(r.Sessions) > 0 {
			ends = append(ends, r.Sessions[len(r.Sessions)-1].position())
		}
	})
	slices.SortFunc(out.Items, func(a, b OpenSession) int { return a.position().Compare(b.position()) })
	if len(out.Items) > search.Limit {
		ends = append(ends, out.Items[search.Limit-1].position())
	}
	if len(ends) > 0 {
		end := slices.MinFunc(ends, feed.SessionPosition.Compare)
		out.Items = slices.DeleteFunc(out.Items, func(s OpenSession) bool { return s.position().Compare(end) > 0 })
		text, _ := json.Marshal(end) // numbers and strings always encode
		out.Next = base64.RawURLEncoding.EncodeToString(text)
	}
	return out, err
}

// LoginAttempt is a line of the login log: the requests of one device that had the same outcome at one node.
type LoginAttempt struct {
	Region         string    `json:"region"`
	Node           string    `json:"node"`
	At             time.Time `doc:"The last of the requests." json:"at"`
	First          time.Time `json:"first"`
	Count          uint64    `json:"count"`
	Login          string    `json:"login" needs:"personal:read"`
	CallingStation string    `json:"calling_station,omitempty" needs:"personal:read"`
	Result         string    `doc:"accepted, rejected or dropped." json:"result"`
	Reason         string    `doc:"A stable code." json:"reason,omitempty"`
	Message        string    `doc:"The reason in English." json:"message,omitempty"`
	NAS            string    `doc:"Absent if the source address is not registered." json:"nas,omitempty"`
	Source         string    `doc:"The address that the request came from." json:"source"`
	Restored       bool      `doc:"It is from before its node's last start, and may sum up the requests differently than it did then." json:"restored,omitempty"`
}

// LoginAttempts is the newest lines of the login log. It has no further pages, because its lines keep moving.
type LoginAttempts struct {
	Items []LoginAttempt `json:"items" nullable:"false"`
	More  bool           `doc:"Older lines match too. Narrow the search to see them." json:"more"`
	Gaps  []Gap          `json:"gaps" nullable:"false"`
}

type loginsRequest struct {
	Filter
	Refused bool `doc:"Leave out accepted logins." json:"-" query:"refused"`
	Limit   int  `default:"100" doc:"The most items to return." json:"-" maximum:"1000" minimum:"1" query:"limit"`
}

func (s service) listLogins(ctx context.Context, c *api.Call, in loginsRequest) (out LoginAttempts, err error) {
	states, search, err := s.search(ctx, c.User, in.Filter, in.Limit)
	if err != nil {
		return out, err
	}
	type response struct {
		Logins       []LoginAttempt
		More         bool
		MissingNodes []string `json:"missing_nodes"`
	}
	var partial []Gap
	search.Refused, out.Items = in.Refused, []LoginAttempt{}
	out.Gaps, err = askAll(ctx, s.Core.Regions, states, feed.QueryLogins, search, func(region string, r response) {
		for _, login := range r.Logins {
			login.Region = region
			out.Items = append(out.Items, login)
		}
		if out.More = out.More || r.More; len(r.MissingNodes) > 0 {
			partial = append(partial, Gap{Region: region, Reason: GapNodes, Nodes: r.MissingNodes})
		}
	})
	out.Gaps = append(out.Gaps, partial...)
	slices.SortStableFunc(out.Items, func(a, b LoginAttempt) int { return b.At.Compare(a.At) })
	if len(out.Items) > in.Limit {
		out.Items, out.More = out.Items[:in.Limit], true
	}
	return out, err
}
