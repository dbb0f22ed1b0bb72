package replies

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/regions"
	"meridian/central/database/db"
	"meridian/internal/setting/reply"
)

func (s service) testLogin(ctx context.Context, _ *api.Call, in reply.TestLogin) (out reply.LoginOutcome, err error) {
	offline := fault.New(fault.Conflict, "nas", in.NAS, "the region of this NAS does not respond",
		"try again, or test the login in the console of one of its nodes")
	region, err := store.Read(ctx, s.DB, "replies.test", func(ctx context.Context, tx store.Tx) (string, error) {
		region, err := regionOfNAS(ctx, tx, in.NAS)
		if _, connected := s.Core.Regions.Report(region); err != nil || connected {
			return region, err
		}
		_, err = db.Value[string](ctx, tx, "contact with a region", `SELECT region FROM published.region_contacts WHERE region = $1`, region)
		if errors.Is(err, store.ErrNotFound) {
			err = offline
		}
		return region, err
	})
	if err != nil {
		return out, err
	}
	body, err := s.Core.Regions.Ask(ctx, region, reply.TestQuery, in.Encode())
	switch {
	case errors.Is(err, regions.ErrNoAnswer), err == nil && len(body) == 0:
		return out, offline
	case err != nil:
		return out, err
	}
	if err := json.Unmarshal(body, &out); err != nil {
		return out, fmt.Errorf("read the response of region %s: %w", region, err)
	}
	return out, nil
}
