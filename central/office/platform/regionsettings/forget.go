package regionsettings

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	feedrow "meridian/internal/pure/feed"
)

// EverWith lists the settings that have or once had a text as their value. It scans the feeds. The text must be
// printable ASCII without quotes, as an id is.
func EverWith(ctx context.Context, tx store.Tx, text string) (refs []Ref, _ error) {
	rows, err := corerows.FeedRowsWith(ctx, tx, string(feedrow.KindOperator), text)
	for _, r := range rows {
		var op feedrow.Operator
		if err := json.Unmarshal(r.Body, &op); err != nil {
			return nil, fmt.Errorf("decode a setting in the feed of %s: %w", r.Region, err)
		}
		if ref, value, ok := feedrow.ReadSetting(&op); ok && value == `"`+text+`"` && !slices.Contains(refs, ref) {
			refs = append(refs, ref)
		}
	}
	return refs, err
}

// Forget removes the key and the old values of a deleted setting from the database. It does nothing to a setting that
// has a value. It returns false while a region that has the setting has yet to be sent its deletion.
func Forget(ctx context.Context, tx store.Tx, ref Ref) (done bool, _ error) {
	if stored, err := load(ctx, tx, ref); err != nil || stored.Value != "" {
		return true, err
	}
	rows, err := corerows.FeedRowsOf(ctx, tx, string(feedrow.KindOperator), ref.ID())
	if err != nil {
		return false, err
	}
	for i, r := range rows {
		if !r.Sent && i > 0 && rows[i-1].Region == r.Region && rows[i-1].Sent {
			return false, nil
		}
	}
	blank := Ref{Kind: ref.Kind, Region: ref.Region, Key: "erased." + rand.Text()}
	body, err := json.Marshal(blank.Row(""))
	for _, r := range rows {
		if err == nil {
			err = r.Replace(ctx, tx, blank.ID(), body)
		}
	}
	if err != nil {
		return false, err
	}
	_, err = db.Exec(ctx, tx, "forget a region setting", `DELETE FROM region_settings
		WHERE kind = $1 AND key = $2 AND region = $3`, string(ref.Kind), ref.Key, ref.Region)
	return true, err
}
