package branches

import (
	"context"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/staff/inbox"
	"meridian/internal/pure/money"
	"meridian/internal/takeover/pack"
)

// takes returns the test of the wave's groups and accounts.
func (in *WaveRequest) takes() func(*pack.Account) bool {
	groups, named := setOf(in.Groups), setOf(in.Accounts)
	return func(a *pack.Account) bool {
		return (len(groups) == 0 || groups[a.Group]) && (len(named) == 0 || named[a.ID] || a.Number != "" && named[a.Number])
	}
}

func (s *service) previewWave(ctx context.Context, c *api.Call, in WaveRequest) (out inbox.WaveSize, _ error) {
	if len(in.Plans) > 0 {
		return out, fault.Bad("plans", "", "a wave by plans has no preview", "choose groups or accounts")
	}
	load := onBranch(s, func(_ context.Context, c *call, _ WaveRequest) (Branch, error) {
		return c.branch, c.branch.ready(KindWave)
	})
	b, err := store.Read(ctx, s.DB, "branches.preview_wave", func(ctx context.Context, tx store.Tx) (Branch, error) {
		return load(ctx, tx, c, in)
	})
	if err != nil {
		return out, err
	}
	earlier, err := (&worker{service: s, branch: b}).readPast(ctx)
	if err != nil {
		return out, err
	}
	extract, err := s.open(ctx, nil, b.ID, b.Package)
	if err != nil {
		return out, err
	}
	var credit, debt money.Amount
	takes, seen := in.takes(), map[string]bool{"": true}
	err = each(ctx, extract, func(a pack.Account, _ *pack.RowError) error {
		if !seen[a.ID] && takes(&a) && earlier.moved[a.ID] == "" && (in.Count == 0 || out.Accounts < in.Count) {
			out.Accounts, credit, debt = out.Accounts+1, credit+max(a.Balance, 0), debt-min(a.Balance, 0)
		}
		seen[a.ID] = true
		return nil
	})
	out.Credit, out.Debt, out.Currency = credit.String(), debt.String(), string(b.latest(KindMap).Result.Currency)
	return out, err
}
