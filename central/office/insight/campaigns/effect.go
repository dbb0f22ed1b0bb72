package campaigns

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"math"
	"slices"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/insight/churn"
	"meridian/central/office/kit/jobs"
	"meridian/internal/web"
)

const (
	measureJob = "campaigns.measure"
	// lateData is how long the measurement waits for the regions' usage of its last day.
	lateData = 24 * time.Hour
)

// CampaignEffect compares how many customers left with the message and without it.
type CampaignEffect struct {
	DueAt     time.Time      `doc:"When the effect is measured." json:"due_at"`
	Contacted CampaignGroup  `doc:"Also those whose message failed or was skipped, so that the groups stay comparable." json:"contacted"`
	Control   CampaignGroup  `json:"control"`
	Reduction *ChurnInterval `doc:"The control group's share of leavers less the contacted group's. Absent until it is measured." json:"reduction,omitempty"`
}

// CampaignGroup is one side of the comparison.
type CampaignGroup struct {
	Customers int64 `json:"customers"`
	Gone      int64 `doc:"Those who have left; 0 until the effect is measured." json:"gone"`
}

// ChurnInterval is a difference of two shares with its 95% confidence interval.
type ChurnInterval struct {
	Estimate float64 `json:"estimate"`
	Low      float64 `json:"low"`
	High     float64 `json:"high"`
}

func (g CampaignGroup) share() float64 { return float64(g.Gone) / float64(g.Customers) }

// reduction uses the interval of Agresti and Caffo, which adds one leaver and one stayer to each group.
func reduction(contacted, control CampaignGroup) *ChurnInterval {
	a, b := CampaignGroup{control.Customers + 2, control.Gone + 1}, CampaignGroup{contacted.Customers + 2, contacted.Gone + 1}
	variance := func(g CampaignGroup) float64 { return g.share() * (1 - g.share()) / float64(g.Customers) }
	middle, margin := a.share()-b.share(), 1.96*math.Sqrt(variance(a)+variance(b))
	return &ChurnInterval{control.share() - contacted.share(), max(middle-margin, -1), min(middle+margin, 1)}
}

// inControl draws a customer's group. The campaign's random id is the seed, so a repeated batch draws the same.
func (c *Campaign) inControl(to records.Recipient) bool {
	sum := sha256.Sum256([]byte(c.ID + "/" + to.ID))
	return int(binary.BigEndian.Uint32(sum[:])%100) < c.ControlPercent
}

func (c *Campaign) measureAt() time.Time { return churn.OutcomeAt(*c.StartedAt).Add(lateData) }

// holdBack records the groups of a batch, and returns those who get the message.
func holdBack(ctx context.Context, tx store.Tx, c *Campaign, batch []records.Recipient) ([]records.Recipient, error) {
	if c.ControlPercent == 0 {
		return batch, nil
	}
	_, err := db.Exec(ctx, tx, "store a campaign's groups", `INSERT INTO campaign_members (campaign, customer, control)
		SELECT $1::TEXT, customer, control FROM unnest($2::TEXT[], $3::BOOL[]) AS t (customer, control) ON CONFLICT (campaign, customer) DO NOTHING`,
		c.ID, db.Column(batch, func(to records.Recipient) string { return to.ID }), db.Column(batch, c.inControl))
	return slices.DeleteFunc(slices.Clone(batch), c.inControl), err
}

// measure notes of some members whether they have left. Their history is read in a transaction of its own, which
// cannot conflict with payments.
func (s *service) measure(ctx context.Context, tx store.Tx, job *jobs.Job, p *jobs.Progress) error {
	var id string
	if err := job.Decode(&id); err != nil {
		return err
	}
	c, err := load(ctx, tx, id)
	if err != nil {
		return err
	}
	members, err := db.Values[string](ctx, tx, "list a campaign's groups", `SELECT customer FROM campaign_members
		WHERE campaign = $1 AND customer > $2 ORDER BY customer LIMIT 500`, id, p.Checkpoint)
	if p.Finished = err == nil && len(members) == 0; len(members) == 0 {
		return err
	}
	gone, err := store.Read(ctx, s.Reports, "campaigns.gone", func(ctx context.Context, tx store.Tx) ([]bool, error) {
		return churn.Gone(ctx, tx, members, churn.OutcomeAt(*c.StartedAt))
	})
	if err != nil {
		return err
	}
	p.Checkpoint, p.Done = members[len(members)-1], p.Done+int64(len(members))
	_, err = db.Exec(ctx, tx, "store a campaign's effect", `UPDATE campaign_members AS m SET gone = t.gone
		FROM unnest($2::TEXT[], $3::BOOL[]) AS t (customer, gone) WHERE m.campaign = $1 AND m.customer = t.customer`, id, members, gone)
	return err
}

func readEffect(ctx context.Context, tx store.Tx, c *Campaign) (*CampaignEffect, error) {
	groups, err := db.Rows[struct {
		CampaignGroup
		Control, Measured bool
	}](ctx, tx, "count a campaign's groups", `SELECT control, count(*) AS customers, count(*) FILTER (WHERE gone) AS gone, count(gone) = count(*) AS measured
		FROM campaign_members WHERE campaign = $1 GROUP BY control`, c.ID)
	e := &CampaignEffect{DueAt: c.measureAt()}
	for _, g := range groups {
		if g.Control {
			e.Control = g.CampaignGroup
		} else {
			e.Contacted = g.CampaignGroup
		}
	}
	if len(groups) == 2 && groups[0].Measured && groups[1].Measured {
		e.Reduction = reduction(e.Contacted, e.Control)
	}
	return e, err
}

func effectFacts(ctx context.Context, e *CampaignEffect) []web.Fact {
	size := func(g CampaignGroup) web.Cell {
		if e.Reduction == nil {
			return web.Text(web.Number(ctx, g.Customers))
		}
		return web.Text(web.T(ctx, "{gone} of {all} left ({share})", web.Number(ctx, g.Gone), web.Number(ctx, g.Customers), churn.Percent(ctx, g.share())))
	}
	result := web.Text(web.T(ctx, "Measured on {date}, if both groups have customers.", web.Date(ctx, e.DueAt)))
	if r := e.Reduction; r != nil {
		switch {
		case r.Low > 0:
			result = web.Tag(web.OK, web.T(ctx, "Fewer customers left"))
		case r.High < 0:
			result = web.Tag(web.Bad, web.T(ctx, "More customers left"))
		default:
			result = web.Tag(web.Neutral, web.T(ctx, "The difference may be chance"))
		}
		result.Note = web.T(ctx, "Kept {share} of those contacted; between {low} and {high} with 95% confidence.",
			churn.Percent(ctx, r.Estimate), churn.Percent(ctx, r.Low), churn.Percent(ctx, r.High))
	}
	return []web.Fact{
		{Label: web.T(ctx, "Contacted"), Value: size(e.Contacted)},
		{Label: web.T(ctx, "Control group"), Value: size(e.Control)}, {Label: web.T(ctx, "Result"), Value: result},
	}
}

// mergeMembers puts a customer in a duplicate's place, so that a merge does not count as a customer who has left.
func mergeMembers(ctx context.Context, tx store.Tx, from, to string) error {
	const ofCampaigns = `campaign IN (SELECT id FROM campaigns) AND customer = $1`
	_, err := db.Exec(ctx, tx, "move members of campaigns", `INSERT INTO campaign_members (campaign, customer, control, gone)
		SELECT campaign, $2::TEXT, control, gone FROM campaign_members WHERE `+ofCampaigns+` ON CONFLICT (campaign, customer) DO NOTHING`, from, to)
	if err == nil {
		_, err = db.Exec(ctx, tx, "remove a member of campaigns", `DELETE FROM campaign_members WHERE `+ofCampaigns, from)
	}
	return err
}
