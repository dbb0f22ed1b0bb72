package bench

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"strings"

	"meridian/cmd/meridian/client/apiclient"
)

const (
	dearerOffering = "home-plus"
	// massFilter selects about one customer in thirty, in all regions. They can all pay the dearer plan.
	massFilter = "offering=" + flatOffering + "&min_balance=74"
	massRoute  = "/v1/mass-changes"
)

// massChange is what the benchmark reads of a mass change.
type massChange struct {
	ID, State, Problem string
	Rows               map[string]int
}

func (g *growth) previewMassChange(ctx context.Context) (int, error) {
	plan := strings.NewReplacer("id: "+flatOffering, "id: "+dearerOffering, "Home", "Home plus", "24.90", "29.90")
	if err := g.EnsureOffering(ctx, dearerOffering, plan.Replace(flatPlan)); err != nil {
		return 0, err
	}
	text, err := g.Centre.Send(ctx, massRoute, rand.Text(), map[string]any{"action": "change_plan", "when": "now",
		"offering": dearerOffering, "list": "subscriptions", "all": true, "filter": massFilter, "force": true,
		"reason": "a benchmark"})
	if err != nil {
		return 0, err
	}
	if err := json.Unmarshal([]byte(text), &g.mass); err != nil {
		return 0, err
	}
	return g.awaitMassChange(ctx, "ready")
}

func (g *growth) runMassChange(ctx context.Context) (int, error) {
	text, err := g.Centre.Send(ctx, massRoute+"/"+g.mass.ID+"/start", rand.Text(), struct{}{})
	if err != nil {
		return 0, err
	}
	var started struct{ Proposal struct{ ID string } }
	if err := json.Unmarshal([]byte(text), &started); err != nil {
		return 0, err
	}
	if id := started.Proposal.ID; id != "" {
		if err := g.approve(ctx, id); err != nil {
			return 0, err
		}
	}
	return g.awaitMassChange(ctx, "done")
}

// approve has a new admin approve a proposal.
func (g *growth) approve(ctx context.Context, proposal string) error {
	token := rand.Text() + rand.Text()
	admin := map[string]string{"login": "approver", "role": "admin", "token": token}
	if _, err := g.Centre.Send(ctx, "/v1/users", rand.Text(), admin); err != nil {
		return err
	}
	decision := map[string]string{"id": proposal, "outcome": "approved"}
	_, err := apiclient.New(g.Centre.Addr(), token).Send(ctx, "/v1/proposals/decide", rand.Text(), decision)
	return err
}

// awaitMassChange waits until the change and its rows have a state, and returns their number.
func (g *growth) awaitMassChange(ctx context.Context, state string) (int, error) {
	m := &g.mass
	err := g.until(ctx, func() (bool, error) {
		text, err := g.Centre.Raw(ctx, massRoute+"/"+m.ID)
		if err != nil {
			return false, err
		}
		m.Rows = nil
		if err := json.Unmarshal([]byte(text), m); err != nil {
			return false, err
		}
		reached := m.State == state && m.Rows["sent"] == 0
		if m.State == "failed" || m.Rows["failed"] > 0 || reached && m.Rows[state] == 0 {
			return false, fmt.Errorf("the mass change has failed, or has no rows: %s", text)
		}
		return reached, nil
	})
	return m.Rows[state], err
}
