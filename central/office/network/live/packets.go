package live

import (
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/readtx"
	"meridian/internal/setting/packetlog"
	"meridian/internal/web"
	"meridian/internal/web/nocwords"
)

const packetsPath = "/console/logins/packets"

func (s service) packetRoutes() {
	api.Get(s.API, api.Op{Path: "/v1/network/packets", ID: "list-packets", Summary: "List the RADIUS packets of a login or a session", Tag: "Network",
		Description: "The regions are asked now. Their nodes keep packets for a limited time, without passwords.",
		Permission:  access.SessionsRead, And: []access.Permission{access.PersonalRead},
		Scope: api.Filtered, Refs: api.Refs{"region": api.RegionRef}}, s.listPackets)
	s.Console.Pages(textContext).Get(packetsPath, access.SessionsRead, packetsPage)
}

// RecordedPackets is the newest packets that match.
type RecordedPackets struct {
	Items []packetlog.Packet `json:"items" nullable:"false"`
	More  bool               `doc:"Older ones match too. Ask for those before the time of the last item." json:"more"`
	Gaps  []Gap              `json:"gaps" nullable:"false"`
}

type packetsRequest struct {
	Region string    `doc:"Ask only this region." json:"-" query:"region"`
	Q      string    `doc:"A login, a MAC address, or the id of a subscription." json:"-" maxLength:"253" query:"q"`
	NAS    string    `doc:"The id of a NAS." json:"-" maxLength:"128" query:"nas"`
	ID     string    `doc:"Acct-Session-Id, in place of q." json:"-" maxLength:"512" query:"id"`
	Since  time.Time `doc:"The session's start, because a NAS may use an id again." json:"-" query:"since"`
	Before time.Time `doc:"Only packets that arrived before this time." json:"-" query:"before"`
	Limit  int       `default:"100" doc:"About the most items to return." json:"-" maximum:"200" minimum:"1" query:"limit"`
}

func (s service) listPackets(ctx context.Context, c *api.Call, in packetsRequest) (out RecordedPackets, err error) {
	q := packetlog.Query{Text: strings.TrimSpace(in.Q), NAS: in.NAS, Session: in.ID, Since: in.Since, Before: in.Before, Limit: in.Limit}
	if (q.Text == "") == (q.Session == "") {
		return out, fault.Bad("q", in.Q, "either a login or a session must be named", "give q or id, and not both")
	}
	states, err := s.states(ctx, c.User, in.Region)
	if err != nil {
		return out, err
	}
	all := packetlog.Page{Packets: []packetlog.Packet{}}
	var partial []Gap
	out.Gaps, err = askAll(ctx, s.Core.Regions, states, packetlog.QueryKind, q, func(region string, page packetlog.Page) {
		all.Packets, all.More = append(all.Packets, page.Packets...), all.More || page.More
		if len(page.MissingNodes) > 0 {
			partial = append(partial, Gap{Region: region, Reason: GapNodes, Nodes: page.MissingNodes})
		}
	})
	if err != nil {
		return out, err
	}
	all.Trim(in.Limit)
	out.Gaps, out.More = append(out.Gaps, partial...), all.More
	out.Items, err = readtx.Wrap(s.DB, "read erased subscriptions", s.withoutErased)(ctx, c, all.Packets)
	return out, err
}

// withoutErased leaves out the packets of customers who were erased, which a region is not told.
func (s service) withoutErased(ctx context.Context, tx store.Tx, _ *api.Call, list []packetlog.Packet) ([]packetlog.Packet, error) {
	var ids []string
	for i := range list {
		ids = append(ids, list[i].Subscription)
	}
	slices.Sort(ids)
	subscriptions, err := s.Core.Accounts.Stores(tx).Subscriptions(ctx, slices.Compact(ids))
	if err != nil {
		return nil, err
	}
	erased := map[string]bool{}
	for _, sub := range subscriptions {
		erased[sub.ID] = sub.Login == corerows.ErasedLogin+sub.ID
	}
	return slices.DeleteFunc(slices.Clone(list), func(p packetlog.Packet) bool { return erased[p.Subscription] }), nil
}

// packetsPage follows a login, or shows one session.
func packetsPage(r *console.Request) error {
	text, session, region := strings.TrimSpace(r.Query("q")), r.Query("id"), r.Query("region")
	var found RecordedPackets
	if text != "" || session != "" {
		path := web.URL("/v1/network/packets", "region", region, "q", text, "nas", r.Query("nas"), "id", session,
			"since", r.Query("since"), "before", r.Query("after"))
		if err := r.Get(path, &found); err != nil {
			return err
		}
	}
	title := web.T(r, "Session {id}", session)
	list := nocwords.PacketList{Packets: found.Items, More: found.More, Charges: r.Can(access.MoneyRead)}
	if session == "" {
		title = web.T(r, "Follow a login")
		list.Link = func(p packetlog.Packet) string {
			return web.URL(packetsPath, "region", region, "nas", p.NAS, "id", p.Session, "since", nocwords.SessionStart(p))
		}
	}
	return r.Render(title, packetsView(title, list, found.Gaps, text != "" || session != ""))
}
