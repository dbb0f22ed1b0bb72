package mass

import (
	"context"
	"fmt"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/tz"
	"meridian/internal/pure/money"
)

// previewLife is how long after its preview a change can be started.
const previewLife = 7 * 24 * time.Hour

// admit checks that a change can start, and tells the API whether it needs a second person.
func (s *service) admit(ctx context.Context, tx store.Tx, call *api.Call, c *change) error {
	day := c.Terms.day(tz.Of(s.Installation))
	switch {
	case c.Customers == 0 && c.Terms.Action != MoveRouter:
		return fault.New(fault.Conflict, "id", c.ID, "every row is skipped", "preview another change")
	case s.Now().Sub(c.CreatedAt) > previewLife || !day.IsZero() && !day.After(s.Now()):
		return fault.New(fault.Conflict, "id", c.ID, "the preview is out of date", "preview the change again")
	}
	action := ActionNamed(c.Terms.Action)
	call.Approver = &api.Approver{Permission: action.Permission, Regions: c.Regions,
		Summary: fmt.Sprintf("Mass change %d: %s for %d customers", c.Number, action.Name, c.Customers)}
	if c.NeedsApproval != "" {
		call.Approver.Permission = access.BalancesAdjust
		access.AskApproval(ctx, access.Ask{Why: c.NeedsApproval, Detail: "see the preview"})
	}
	if action.Permission == access.BalancesAdjust {
		// Above the limit the API holds the request by itself, for an approver whose own limit is high enough.
		if within, err := s.countTotals(ctx, tx, call, c); err != nil || !within {
			return err
		}
		if err := s.countAccounts(ctx, tx, call, c); err != nil {
			return err
		}
	}
	return s.countCustomers(ctx, tx, call, c)
}

// countTotals holds a change's money against the user's limit, which all their mass changes of a day share.
func (s *service) countTotals(ctx context.Context, tx store.Tx, call *api.Call, c *change) (within bool, _ error) {
	totals, err := sumRows(ctx, tx, c.ID)
	if err != nil {
		return false, err
	}
	var values []api.Value
	for _, t := range totals {
		v := api.Value{Limit: access.BalancesAdjust, Object: "mass changes", Currency: t.Currency, Amount: t.Amount}
		v.Given = t.Amount < 0
		call.Approver.Summary += fmt.Sprintf(", %s %s", max(t.Amount, -t.Amount), t.Currency)
		values = append(values, v)
		api.Count(ctx, v)
	}
	_, within, err = s.API.AllowanceOf(call.User).Take(ctx, tx, values)
	return within, err
}

// countAccounts adds each account's money to what the user has booked on it today in any other way.
func (s *service) countAccounts(ctx context.Context, tx store.Tx, call *api.Call, c *change) error {
	if _, limited := call.User.Limits[access.BalancesAdjust]; !limited || call.Approved {
		return nil
	}
	values, err := db.Rows[api.Value](ctx, tx, "sum a mass change by account", `SELECT account, sum(amount)::INT8 AS amount
		FROM mass_rows WHERE mass_change = $1 AND state = 'ready' AND amount <> 0 GROUP BY account ORDER BY account`, c.ID)
	if err != nil {
		return err
	}
	for i := range values {
		values[i].Limit = access.BalancesAdjust
	}
	allowance := s.API.AllowanceOf(call.User)
	over, within, err := allowance.Take(ctx, tx, values)
	if err != nil {
		return err
	}
	if !within {
		call.NeedsSecond = true
		call.Approver.Summary += fmt.Sprintf("; %s has already booked %s today on account %s, and the limit is %s",
			call.User.Login, over.Used, over.Account, over.Most)
		return nil
	}
	if len(values) > WriteBatch { // their sums of the day do not fit into one transaction
		call.NeedsSecond = true
		call.Approver.Summary += fmt.Sprintf("; %s has an amount limit, and the change books on more than %d accounts",
			call.User.Login, WriteBatch)
		return nil
	}
	return allowance.Save(ctx, tx)
}

// countCustomers adds a change's customers to those of the user's other changes of the day that nobody has approved.
func (s *service) countCustomers(ctx context.Context, tx store.Tx, call *api.Call, c *change) error {
	const key = "customers of mass changes"
	if call.Approved {
		return nil
	}
	rules, err := loadSettings(ctx, tx)
	if err != nil {
		return err
	}
	today, err := s.API.DayTotals.Today(ctx, tx, call.User.ID, []string{key})
	if err != nil {
		return err
	}
	earlier := int64(today[key])
	if earlier+c.Customers <= rules.ApprovalAbove {
		return s.API.DayTotals.Add(ctx, tx, call.User.ID, map[string]money.Amount{key: money.Amount(c.Customers)})
	}
	call.NeedsSecond = true
	if earlier > 0 {
		call.Approver.Summary += fmt.Sprintf("; %s has already changed %d customers today", call.User.Login, earlier)
	}
	return nil
}
