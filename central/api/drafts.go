package api

import (
	"context"
	"fmt"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/catalog"
	"meridian/internal/pure/tariff"
)

// readDrafts parses a catalog file, and adds the installation's time zone and the promotions that were sold.
// notes holds, by offering, what the publisher should know about those additions.
func (a *API) readDrafts(ctx context.Context, tx store.Tx, name string, body []byte) (drafts []tariff.Offering, notes map[string][]string, err error) {
	if drafts, err = catalog.Parse(name, body); err != nil {
		return nil, nil, err
	}
	zoned, err := a.Catalog.DefaultZoneTx(ctx, tx, drafts, a.Installation.Zone)
	if err != nil {
		return nil, nil, err
	}
	if err := a.checkRegions(ctx, tx, drafts); err != nil {
		return nil, nil, err
	}
	drafts, kept, err := a.Catalog.KeepSoldTx(ctx, tx, drafts)
	if err != nil {
		return nil, nil, err
	}
	notes = map[string][]string{}
	for i := range drafts {
		o := &drafts[i]
		notes[o.ID] = nil
		for _, id := range kept[o.ID] {
			notes[o.ID] = append(notes[o.ID],
				fmt.Sprintf("the file lacks the promotion %q, so it is no longer offered; customers who have it keep it", o.Promotion(id).Name))
		}
		if zone := zoned[o.ID]; zone != "" {
			notes[o.ID] = append(notes[o.ID],
				fmt.Sprintf("zone is not set, so days and months are those of %s; add \"zone: %[1]s\" to the file to get the same results from meridian rate",
					zone))
		}
		if usual := a.Installation.Currency; usual != "" && o.Currency != usual {
			notes[o.ID] = append(notes[o.ID],
				fmt.Sprintf("currency is %s, but new accounts are in %s by default; only accounts in %[1]s can subscribe to it", o.Currency, usual))
		}
	}
	return drafts, notes, nil
}

// review checks drafts against the publishing policy, which is milder before the first subscription.
func (a *API) review(ctx context.Context, tx store.Tx, drafts []tariff.Offering) (catalog.Review, error) {
	review, err := a.Catalog.ReviewTx(ctx, tx, drafts)
	if err != nil || len(review.Early) == 0 {
		return review, err
	}
	regions, err := a.Registry.ListTx(ctx, tx)
	if err != nil {
		return review, err
	}
	for i := range regions {
		found, err := a.AccountRows(tx).SubscriptionsAt(ctx, regions[i].Name, "", 1)
		if err != nil || len(found) > 0 {
			return review, err
		}
	}
	return a.Catalog.ReviewWithoutSubscribersTx(ctx, tx, drafts)
}

// tooEarly refuses drafts that would start within the lead time, and names both ways forward.
func (a *API) tooEarly(ctx context.Context, tx store.Tx, review catalog.Review) error {
	waived, err := a.waived(ctx, tx)
	if err != nil {
		return err
	}
	then := "to publish it as soon as another admin approves"
	if waived {
		then = "to publish it now"
	}
	// The time is rounded up to an hour, so that it is still valid when the user tries again.
	earliest := time.Unix(review.Earliest, 0).UTC().Add(90 * time.Minute).Truncate(time.Hour)
	return fault.Bad("valid_from", strings.Join(review.Early, ", "),
		fmt.Sprintf("the offering would start within the lead time of %s (catalog_lead_time), so a region that is offline might not get it in time",
			shortDuration(a.Catalog.LeadTime())),
		"set valid_from to "+earliest.Format(time.RFC3339)+" or later, or ask with ?urgent=REASON "+then)
}

// shortDuration writes 72h for 72h0m0s.
func shortDuration(d time.Duration) string {
	if d%time.Hour == 0 {
		return fmt.Sprintf("%dh", d/time.Hour)
	}
	return d.String()
}
