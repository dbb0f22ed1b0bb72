package branches

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"meridian/central/base/store"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/reply"
)

// Kinds of rows of branch_decisions.
const (
	publishedOfferings = "offerings" // that the branch has grandfathered
	deletions          = "deleted"   // one for each earlier branch with this id; they outlive it
)

// offeringPrefix begins the ids of a branch's grandfathered offerings. Regions keep a deleted offering, so a branch that
// is added again gets other ids.
func offeringPrefix(ctx context.Context, tx store.Tx, branch string) (string, error) {
	earlier, err := readDecisions(ctx, tx, branch, deletions)
	if len(earlier) == 0 {
		return branch + "-", err
	}
	return fmt.Sprintf("%s-%d-", branch, len(earlier)+1), err
}

// untouched refuses a branch whose subscribers depend on it.
func untouched(ctx context.Context, c *call) error {
	if slices.ContainsFunc(c.branch.Waves, func(w Run) bool { return w.Result.loaded() > 0 }) {
		return conflict("a wave has moved accounts of this branch", "keep the branch, because the books name it")
	}
	route, err := readRoute(ctx, c)
	if err != nil {
		return err
	}
	if route != nil {
		return conflict("the region proxies the branch's logins",
			"point its NAS at the old server again, and remove the proxy route "+routeOf(c.branch.ID))
	}
	return c.branch.idle()
}

type branchRegionRequest struct {
	Ref
	Region string `json:"region"`
}

func (s *service) setRegion(ctx context.Context, c *call, in branchRegionRequest) (Branch, error) {
	if err := untouched(ctx, c); err != nil {
		return Branch{}, err
	}
	if _, err := s.Core.Registry.GetTx(ctx, c.tx, "region", in.Region); err != nil {
		return Branch{}, err
	}
	c.Before, c.After = c.branch.Region, in.Region
	if _, err := db.Exec(ctx, c.tx, "change a branch's region", `UPDATE branches SET region = $2, revision = revision + 1 WHERE id = $1`,
		in.Branch, in.Region); err != nil {
		return Branch{}, err
	}
	if last := c.branch.latest(KindMap); last != nil { // its collisions are those of the other region
		last.State, last.Error = Failed, "the region has changed: read the package again"
		if err := saveRun(ctx, c.tx, last); err != nil {
			return Branch{}, err
		}
	}
	return s.branch(ctx, c.tx, in.Branch)
}

type deletedBranch struct {
	Offerings []string `doc:"The grandfathered offerings that were deleted. One that is in use stays." json:"deleted_offerings"`
}

func (s *service) remove(ctx context.Context, c *call, in Ref) (out deletedBranch, err error) {
	if err := untouched(ctx, c); err != nil {
		return out, err
	}
	if out.Offerings, err = s.deleteOfferings(ctx, c); err != nil {
		return out, err
	}
	if _, err := db.Exec(ctx, c.tx, "delete a branch", `DELETE FROM branches WHERE id = $1`, in.Branch); err != nil {
		return out, err
	}
	more, err := deleteRemains(ctx, c.tx, in.Branch)
	if err != nil {
		return out, err
	}
	if more {
		if _, err := s.Jobs.Enqueue(ctx, c.tx, jobs.Request{Kind: purgeJob}); err != nil {
			return out, err
		}
	}
	return out, s.remember(ctx, c, deletions, c.branch.Name, s.NewID())
}

func (s *service) deleteOfferings(ctx context.Context, c *call) ([]string, error) {
	// Release 0.3.0 did not note what it published, but named each offering after its plan.
	own, err := db.Values[string](ctx, c.tx, "list a branch's offerings", `SELECT value FROM branch_decisions
			WHERE branch = $1 AND (kind = $2 OR kind = $3 AND value = branch || '-' || key)
		EXCEPT SELECT value FROM branch_decisions WHERE branch > '' AND branch <> $1 AND kind = $3`, c.branch.ID,
		publishedOfferings, planList)
	if err != nil {
		return nil, err
	}
	// A subscription that began on an offering and has left it is known only by its charges.
	charged, err := db.Values[string](ctx, c.tx, "find charged offerings", `SELECT DISTINCT offering FROM analytics.charges
		WHERE offering = ANY($1::TEXT[]) AND day >= $2::DATE AND source = 'meridian'`, own,
		c.branch.CreatedAt.AddDate(0, 0, -1))
	if err != nil {
		return nil, err
	}
	own = slices.DeleteFunc(own, func(id string) bool { return slices.Contains(charged, id) })
	deleted, err := corerows.DeleteUnusedOfferings(ctx, c.tx, own)
	if err != nil {
		return nil, err
	}
	deleted = slices.Sorted(maps.Keys(setOf(deleted)))
	for _, id := range deleted {
		if err := regionsettings.Delete(ctx, s.Env, c.tx, regionsettings.Ref{Kind: reply.KindOffering, Key: id}); err != nil {
			return nil, err
		}
	}
	return deleted, nil
}
