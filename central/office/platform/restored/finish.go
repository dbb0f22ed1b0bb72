package restored

import (
	"context"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/kit/hold"
)

const finishPath = "/v1/recovery/finish"

// FinishRequest is the request to finish a recovery.
type FinishRequest struct {
	Series  []hold.LastNumber `doc:"The last number of each series that has lost documents." json:"series,omitempty" maxItems:"1000"`
	NoOther bool              `doc:"No other series has lost a document." help:"the series that --last does not name have lost no document" json:"no_other_documents,omitempty"`
	Discard *bool             `default:"true" doc:"First drop the messages, campaigns, webhooks and reports that may have been sent. The default is true." help:"first drop the messages, campaigns, webhooks and reports that may have been sent already" json:"discard,omitempty"`
	Force   bool              `doc:"Release cards although the gateways were not checked." help:"release cards although the gateways were not checked, or payments are not booked" json:"force,omitempty"`
}

type finishedRecovery struct {
	RestoreReview
	Confirmed int   `doc:"Number series that were confirmed." json:"confirmed"`
	Released  int   `doc:"Kinds that were released." json:"released"`
	Discarded int64 `json:"discarded"`
}

// finish confirms the number series, releases every kind and reviews the findings, or does none of it.
func (s service) finish(ctx context.Context, tx store.Tx, c *api.Call, in FinishRequest) (out finishedRecovery, err error) {
	state, err := s.Holds.Load(ctx, tx)
	if err != nil {
		return out, err
	}
	if state.RestoredAt.IsZero() {
		return out, fault.New(fault.Conflict, "", "", "no restore is recorded", "")
	}
	if out.Confirmed, err = s.Holds.ConfirmSeries(ctx, tx, c.User.Login, in.Series, in.NoOther); err != nil {
		return out, err
	}
	for _, name := range hold.Names() {
		if !state.Holds(name) {
			continue
		}
		one := HoldRelease{Kind: string(name), Force: in.Force}
		if canDiscard(s.Holds.Of(name)) {
			one.Discard = in.Discard
		}
		released, err := s.release(ctx, tx, c, one)
		if err != nil {
			return out, err
		}
		out.Released++
		out.Discarded += released.Discarded
	}
	out.RestoreReview, err = s.review(ctx, tx, c, ReviewRequest{})
	c.Object = "recovery"
	return out, err
}
