package api

import (
	"context"
	"slices"
	"strconv"
	"time"

	"meridian/central/base/store"
	"meridian/internal/pure/tariff"
)

// PublishingReview is what POST /v1/offerings would do with a catalog file.
type PublishingReview struct {
	Offerings []tariff.Offering // with the installation's time zone where they name none
	Notes     []string          // warnings that depend on the installation
	Costless  []string          // components at price zero, which need approval
	Repriced  []string          // offerings whose subscribers would pay other prices, which needs approval
	OwnPrices []string          // why own prices need approval
	Early     bool              // it starts within the lead time, which needs a reason and approval
	Waived    bool              // a proposal is approved at once

	CancelsScheduled bool // a scheduled version would not take effect, which must be asked for
}

// NeedsApproval reports whether the file would wait for a second person.
func (r *PublishingReview) NeedsApproval() bool {
	return (r.Early || len(r.Costless)+len(r.Repriced)+len(r.OwnPrices) > 0) && !r.Waived
}

// ReviewPublishing applies the publishing rules to a catalog file without publishing it. The faults are those that
// would refuse it, apart from the lead time.
func (a *API) ReviewPublishing(ctx context.Context, tx store.Tx, file []byte) (out PublishingReview, err error) {
	drafts, notes, err := a.readDrafts(ctx, tx, "request", file)
	if err != nil {
		return out, err
	}
	if err := a.Catalog.CheckTx(ctx, tx, drafts); err != nil {
		return out, err
	}
	review, err := a.review(ctx, tx, drafts)
	if err != nil {
		return out, err
	}
	overtaken, err := a.Catalog.OvertakenTx(ctx, tx, drafts)
	if err != nil {
		return out, err
	}
	given, err := a.Accounts.GivenTx(ctx, tx)
	if err != nil {
		return out, err
	}
	out = PublishingReview{Offerings: drafts, Costless: review.Costless, Early: len(review.Early) > 0}
	out.CancelsScheduled = len(overtaken) > 0
	for i := range drafts {
		_, unserved := ratedBy(&drafts[i], given)
		out.Notes = slices.Concat(out.Notes, []string{overtaken[drafts[i].ID]}, unserved, notes[drafts[i].ID])
	}
	out.Notes = slices.DeleteFunc(out.Notes, func(note string) bool { return note == "" })
	if out.Repriced, err = a.repriced(ctx, tx, userOf(ctx), drafts); err != nil {
		return out, err
	}
	if out.OwnPrices, err = a.reviewOwnPrices(ctx, tx, userOf(ctx), drafts); err != nil {
		return out, err
	}
	out.Waived, err = a.waived(ctx, tx)
	return out, err
}

// EarliestStart returns the earliest valid_from that needs no approval, or the zero time if no lead time applies.
func (a *API) EarliestStart(ctx context.Context, tx store.Tx) (time.Time, error) {
	review, err := a.review(ctx, tx, make([]tariff.Offering, 1))
	if err != nil || len(review.Early) == 0 {
		return time.Time{}, err
	}
	return time.Unix(review.Earliest, 0).UTC(), nil
}

// PublishFile does what POST /v1/offerings does, within another write. It returns the version of the file's first
// offering if that was published, and otherwise the id of the proposal that waits.
func (a *API) PublishFile(
	ctx context.Context, tx store.Tx, c *Call, file []byte, urgent string, cancelScheduled bool,
) (version uint32, proposal string, err error) {
	in := catalogUpload{File: file, Urgent: urgent, CancelScheduled: strconv.FormatBool(cancelScheduled)}
	body, err := a.publish(ctx, tx, c, in)
	if err != nil {
		return 0, "", err
	}
	c.After = body
	if len(body.Offerings) == 0 {
		return 0, body.Proposal.ID, nil
	}
	return body.Offerings[0].Version, "", nil
}
