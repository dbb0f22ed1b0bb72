// Package offerings is the marketer's catalog: it reads published offerings back, keeps drafts, turns the form into
// YAML, checks a draft, and previews its cost on real usage. Publishing is central/core/catalog's, and every price comes
// from package whatif. The pages that write and launch a draft are in central/office/sales/launch.
package offerings

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/customers/care/fixedlimit"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/regionlevel"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
)

type service struct {
	env      *feature.Env
	taxCode  func(context.Context, store.Tx) (string, error)
	previews chan struct{}          // one element for each preview that is running
	counts   kept[map[string]int64] // by offering: its subscribers in each region
	samples  kept[drawn]
	limits   kept[fixedlimit.Report] // by offering and the limit that a draft needs
}

// Register adds the catalog's routes and pages. taxCode returns the tax code that a new offering starts with.
func Register(env *feature.Env, taxCode func(context.Context, store.Tx) (string, error)) {
	s := &service{env: env, taxCode: taxCode, previews: make(chan struct{}, maxPreviews)}
	s.routes()
	env.API.VersionEffects = s.effectSentences
	env.API.OwnPrice, env.API.Published = s.giveOwnPrice, s.namePromotions
	env.Core.Catalog.FindLaggingRegions(func(ctx context.Context, tx store.Tx, level uint64) ([]string, error) {
		return regionlevel.Lagging(ctx, tx, env, level)
	})
	registerPages(env.Console.Pages(textContext))
}

// Offering is an offering with the version that a new subscriber gets now.
type Offering struct {
	Summary
	State       State     `enum:"on_sale,scheduled,withdrawn"                                json:"state"`
	Regions     []string  `doc:"The only regions where it is sold. Absent means all."        json:"regions,omitempty"`
	Latest      uint32    `doc:"The number of the newest version."                           json:"latest_version"`
	ChangesAt   time.Time `doc:"When the newest version starts, if that is in the future."   json:"changes_at,omitzero"`
	Subscribers *int64    `doc:"Subscriptions in the user's regions that are not terminated." json:"subscribers,omitempty"`
	Retired     bool      `doc:"It is withdrawn, and has no subscriber in any region." json:"retired,omitempty"`
}

// Published is one version of an offering, read back.
type Published struct {
	Summary
	YAML        string           `doc:"A catalog file that publishes the same offering again."            json:"yaml,omitempty"      needs:"money:read"`
	State       State            `doc:"Of the offering, not of this version."                             json:"state"`
	Latest      uint32           `doc:"The number of the newest version."                                 json:"latest_version"`
	Changes     []string         `doc:"What differs from the previous version."                           json:"changes,omitempty"   needs:"money:read"`
	Subscribers map[string]int64 `doc:"Subscriptions that are not terminated, in each of the user's regions." json:"subscribers"`
	Proposals   []Proposal       `doc:"Versions that wait for approval."                                  json:"proposals,omitempty" needs:"approvals:read,money:read"`
}

// Proposal is a publication that waits for a second person.
type Proposal struct {
	ID         string    `json:"id"`
	Says       []string  `json:"says"`
	Reason     string    `json:"reason,omitempty"`
	ProposedBy string    `json:"proposed_by"`
	ProposedAt time.Time `json:"proposed_at"`
}

type listRequest struct {
	api.Page
	Query       string `doc:"Part of the name or id, in any letter case." query:"q"`
	State       State  `enum:"on_sale,scheduled,withdrawn"                query:"state"`
	Subscribers bool   `doc:"Also count each offering's subscribers."     query:"subscribers"`
}

func (in *listRequest) matches(o *tariff.Offering, state State) bool {
	names := strings.Join([]string{o.ID, o.Name, o.Names.EN, o.Names.RU, o.Names.AR}, "\n")
	return (in.State == "" || in.State == state) && strings.Contains(strings.ToLower(names), strings.ToLower(in.Query))
}

func (s *service) list(ctx context.Context, tx store.Tx, c *api.Call, in listRequest) (api.List[Offering], error) {
	after := ""
	if err := db.ParseCursor(in.After, &after); err != nil {
		return api.List[Offering]{}, err
	}
	items, err := s.matching(ctx, tx, &in, after)
	if err == nil {
		err = markRetired(ctx, tx, items)
	}
	if err == nil && in.Subscribers {
		var counts map[string]map[string]int64
		counts, err = s.subscriberCounts(ctx, tx, db.Column(items, func(o Offering) string { return o.ID }), c.User)
		for i := range items {
			items[i].Subscribers = new(total(counts[items[i].ID]))
		}
	}
	return api.ListOf(items, in.Limit, func(o Offering) string { return db.Cursor(o.ID) }), err
}

func markRetired(ctx context.Context, tx store.Tx, items []Offering) error {
	var withdrawn []string
	for i := range items {
		if items[i].State == Withdrawn {
			withdrawn = append(withdrawn, items[i].ID)
		}
	}
	empty, err := corerows.WithoutSubscribers(ctx, tx, withdrawn)
	for i := range items {
		items[i].Retired = slices.Contains(empty, items[i].ID)
	}
	return err
}

// matching reads offerings in the order of their ids until more than a page of them pass the filters.
func (s *service) matching(ctx context.Context, tx store.Tx, in *listRequest, after string) (items []Offering, _ error) {
	for batch := max(in.Limit+1, 50); len(items) <= in.Limit; {
		ids, err := offeringIDs(ctx, tx, after, batch)
		if err != nil {
			return nil, err
		}
		versions, err := versionsOf(ctx, tx, ids)
		if err != nil {
			return nil, err
		}
		for _, after = range ids {
			if all := withNewestNames(versions[after]); len(items) <= in.Limit && in.matches(current(all, s.env.Now().Unix())) {
				items = append(items, describe(ctx, all, s.env.Now()))
			}
		}
		if len(ids) < batch {
			break
		}
	}
	return items, nil
}

func describe(ctx context.Context, versions []tariff.Offering, now time.Time) Offering {
	o, state := current(versions, now.Unix())
	newest := &versions[len(versions)-1]
	out := Offering{Summary: summarize(ctx, o, now), State: state, Regions: o.Eligibility.Regions, Latest: newest.Version}
	if newest.ValidFrom > now.Unix() {
		out.ChangesAt = instant(newest.ValidFrom)
	}
	return out
}

func total(byRegion map[string]int64) (n int64) {
	for _, count := range byRegion {
		n += count
	}
	return n
}

type getRequest struct {
	ID      string `path:"id"`
	Version int    `doc:"Default: the newest." minimum:"1" query:"version"`
}

func (s *service) get(ctx context.Context, tx store.Tx, c *api.Call, in getRequest) (Published, error) {
	o, versions, err := readBack(ctx, tx, "id", in.ID, in.Version)
	if err != nil {
		return Published{}, err
	}
	out := Published{Summary: summarize(ctx, &o, s.env.Now()), YAML: string(sheet.Write(&o)), Latest: versions[len(versions)-1].Version}
	_, out.State = current(versions, s.env.Now().Unix())
	if o.Version > 1 {
		out.Changes = changes(&versions[o.Version-2], &versions[o.Version-1])
	}
	counts, err := s.subscriberCounts(ctx, tx, []string{o.ID}, c.User)
	if out.Subscribers = counts[o.ID]; err != nil || !c.User.Can(access.ApprovalsRead) {
		return out, err
	}
	out.Proposals, err = s.proposals(ctx, tx, o.ID)
	return out, err
}

// changes says in words how a version differs from another, apart from its start.
func changes(before, after *tariff.Offering) (out []string) {
	from := *before
	from.ValidFrom = after.ValidFrom
	for _, c := range sheet.Compare([]tariff.Offering{from}, []tariff.Offering{*after}) {
		out = append(out, c.Says)
	}
	return out
}

// published returns all versions of an offering in order, or a fault that names field.
func published(ctx context.Context, tx store.Tx, field, id string) ([]tariff.Offering, error) {
	versions, err := versionsOf(ctx, tx, []string{id})
	if err == nil && len(versions[id]) == 0 {
		err = fault.Missing(field, id, "the offering", "choose one of the published offerings")
	}
	return versions[id], err
}

// readBack returns a version, the newest for 0, in the form that publishes it again. It also returns all versions,
// which are numbered from 1 without gaps.
func readBack(ctx context.Context, tx store.Tx, field, id string, version int) (o tariff.Offering, versions []tariff.Offering, err error) {
	if versions, err = published(ctx, tx, field, id); err != nil {
		return o, nil, err
	}
	if version > len(versions) {
		return o, nil, fault.Missing("version", strconv.Itoa(version), "the version", "use 1 to "+strconv.Itoa(len(versions)))
	}
	o = versions[cmp.Or(version, len(versions))-1]
	if o.Zone == "" && versions[len(versions)-1].Zone != "" { // without a zone, it would get the newest version's
		o.Zone = "UTC"
	}
	return o, versions, nil
}
