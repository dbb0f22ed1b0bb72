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
	// massFilter selects those who have made the payment, and a few more. They can all pay the dearer plan.
	massFilter  = "offering=" + flatOffering + "&min_balance=74"
	payment     = "100.00"
	massRoute   = "/v1/mass-changes"
	changeRoute = "/v1/service-changes"
)

func dearerPlan() string {
	dearer := strings.NewReplacer("id: "+flatOffering, "id: "+dearerOffering, "Home", "Home plus", "24.90", "29.90")
	return dearer.Replace(flatPlan)
}

// changePlan takes effect at once. A downgrade would otherwise wait in a sales order, which package multiply cannot copy.
func (g *growth) changePlan(ctx context.Context, n int, offering string) error {
	return g.post(ctx, changeRoute, map[string]any{"process": "plan_change", "date": "now",
		"subscription": g.customer(n).subscription, "offering": offering})
}

// changePlans moves one payer in ten, as a clerk would.
func (g *growth) changePlans(ctx context.Context) (int, error) {
	return g.each(ctx, 1, g.oneIn(10*payerOneIn, payerAt), func(n int) error { return g.changePlan(ctx, n, dearerOffering) })
}

// massChange is what the benchmark reads of a mass change.
type massChange struct {
	ID, State, Problem string
	Rows               map[string]int
}

func (g *growth) previewMassChange(ctx context.Context) (int, error) {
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
