package partners

import (
	"context"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
)

// Kinds of differences.
const (
	NotPaidFor  = "active_without_service" // the platform serves a viewer that has no service
	NotServed   = "not_served"             // it lacks an active viewer, or has switched it off
	OtherTerms  = "other_terms"            // it has other packages, devices or another paid period
	Unknown     = "unknown"                // it serves a viewer that it was never sent
	Unconfirmed = "unconfirmed"            // it has not confirmed a state for an hour
	NotCompared = "not_compared"           // its list could not be read
)

const (
	keepDifferences = 48 * time.Hour // so that revenue assurance sees each, whenever it was found
	maxDifferences  = 10_000         // stored for one platform; further ones are still corrected
	maxID           = 200
)

// PartnerDifference is a viewer that a platform did not hold as wanted.
type PartnerDifference struct {
	Platform     string    `json:"platform"`
	PlatformName string    `json:"platform_name"`
	Subscription string    `doc:"Empty for not_compared." json:"subscription"`
	Kind         string    `enum:"active_without_service,not_served,other_terms,unknown,unconfirmed,not_compared" json:"kind"`
	FoundAt      time.Time `json:"found_at"`
}

const selectDifferences = `SELECT d.platform, p.name AS platform_name, d.subscription, d.kind, d.found_at
	FROM partner_platforms AS p JOIN partner_differences AS d ON d.platform = p.id WHERE d.found_at > $1 `

// Differences lists what the comparisons of the last two days have found.
func Differences(ctx context.Context, tx store.Tx, now time.Time) ([]PartnerDifference, error) {
	return db.Rows[PartnerDifference](ctx, tx, "read differences from platforms", selectDifferences+`AND p.id > ''`, now.Add(-keepDifferences))
}

// noteDifferences stores kinds by subscription.
func (s *service) noteDifferences(ctx context.Context, tx store.Tx, platform string, found map[string]string) error {
	if len(found) == 0 {
		return nil
	}
	stored, err := db.Value[int](ctx, tx, "count differences", `SELECT count(*) FROM partner_differences WHERE platform = $1`, platform)
	if err != nil || stored >= maxDifferences {
		return err
	}
	var ids, kinds []string
	for id, kind := range found {
		ids, kinds = append(ids, id), append(kinds, kind)
	}
	_, err = db.Exec(ctx, tx, "store differences", `INSERT INTO partner_differences (platform, subscription, kind, found_at)
		SELECT $1::TEXT, subscription, kind, $4::TIMESTAMPTZ FROM unnest($2::TEXT[], $3::TEXT[]) AS t (subscription, kind)
		ON CONFLICT (platform, subscription) DO UPDATE SET kind = excluded.kind, found_at = excluded.found_at`, platform, ids, kinds, s.Now())
	return err
}

// HeldViewer is a viewer as a platform holds it. The platform leaves out the optional fields that it does not keep.
type HeldViewer struct {
	Subscription string    `json:"subscription"`
	Revision     int64     `json:"revision,omitempty"`
	Active       bool      `json:"active"`
	Packages     []string  `json:"packages,omitempty"`
	Devices      int       `json:"devices,omitempty"`
	PaidUntil    time.Time `json:"paid_until,omitzero"`
}

// state makes a platform's words fit for storing and comparing.
func (h *HeldViewer) state() ViewerState {
	packages := append([]string{}, db.Column(h.Packages[:min(len(h.Packages), 1000)], func(code string) string { return storable(code, maxID) })...)
	slices.Sort(packages)
	return ViewerState{Revision: h.Revision, Active: h.Active, Packages: slices.Compact(packages), Devices: h.Devices, PaidUntil: h.PaidUntil}
}

func differenceOf(held, wanted *ViewerState) string {
	switch {
	case held.Active && !wanted.Active:
		return NotPaidFor
	case !held.Active && wanted.Active:
		return NotServed
	case held.Active && (!slices.Equal(held.Packages, wanted.Packages) || held.Devices != 0 && held.Devices != wanted.Devices ||
		!held.PaidUntil.IsZero() && !held.PaidUntil.Equal(wanted.PaidUntil)):
		return OtherTerms
	}
	return ""
}

// PartnerReportResult counts what a part of a platform's list has shown.
type PartnerReportResult struct {
	Confirmed   int `doc:"Viewers whose wanted state this has confirmed." json:"confirmed"`
	Differences int `json:"differences"`
}

// check compares viewers as a platform held them at a time. It gives those that differ a new revision, which has them
// sent again. A viewer whose state is still on its way is no difference.
func (s *service) check(ctx context.Context, tx store.Tx, platform string, list []HeldViewer, at time.Time) (out PartnerReportResult, _ error) {
	id := func(h HeldViewer) string { return storable(h.Subscription, maxID) }
	for _, h := range list {
		if id(h) == "" || h.Revision < 0 || h.Revision >= maxRevision {
			return out, fault.Bad("viewers", id(h), "a viewer has no subscription, or a revision out of range", "give both as they were sent")
		}
	}
	known, err := viewersByID(ctx, tx, platform, db.Column(list, id))
	if err != nil {
		return out, err
	}
	var changed []viewer
	found, seen, now := map[string]string{}, map[string]bool{}, s.Now()
	for _, h := range list {
		v, held := known[id(h)], h.state()
		if v == nil && h.Active {
			found[id(h)] = Unknown
		}
		if v == nil || seen[v.Subscription] || v.ConfirmedAt != nil && v.ConfirmedAt.After(at) {
			continue
		}
		seen[v.Subscription] = true
		switch kind := differenceOf(&held, &v.Wanted); {
		case kind == "" && v.pending() && held.Revision == v.Wanted.Revision:
			v.confirm(v.Wanted, now)
			out.Confirmed++
		case kind == "", v.pending() && held.Revision < v.Wanted.Revision:
			continue
		default:
			found[v.Subscription] = kind
			s.revise(v, held.Revision)
			v.confirm(held, now)
		}
		changed = append(changed, *v)
	}
	if err := saveViewers(ctx, tx, changed); err != nil {
		return out, err
	}
	out.Differences = len(found)
	return out, s.noteDifferences(ctx, tx, platform, found)
}

type partnerReport struct {
	ID      string       `json:"-" path:"id"`
	Viewers []HeldViewer `json:"viewers" maxItems:"1000"`
}

func (s *service) report(ctx context.Context, tx store.Tx, c *api.Call, in partnerReport) (PartnerReportResult, error) {
	p, err := readPlatform(ctx, tx, in.ID)
	if err != nil {
		return PartnerReportResult{}, err
	}
	if err := p.needs(File); err != nil {
		return PartnerReportResult{}, err
	}
	c.Object = object(p.ID)
	if err := s.noteCompared(ctx, tx, p.ID, nil); err != nil {
		return PartnerReportResult{}, err
	}
	return s.check(ctx, tx, p.ID, in.Viewers, s.Now())
}
