package mass

import (
	"bytes"
	"cmp"
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access/approvals"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/money"
)

func listChanges(ctx context.Context, tx store.Tx, call *api.Call, in api.Page) (out api.List[MassChange], _ error) {
	before := int64(1 << 62)
	if err := db.ParseCursor(in.After, &before); err != nil {
		return out, err
	}
	found, err := db.Rows[change](ctx, tx, "list mass changes", selectChanges+shownState+` FROM mass_changes AS c
		WHERE `+visible+` AND number < $2 ORDER BY number DESC LIMIT $3`, call.User.Regions, before, in.Limit+1)
	list := db.Column(found, change.shown)
	return api.ListOf(list, in.Limit, func(c MassChange) string { return db.Cursor(c.Number) }), err
}

// shown leaves out why a change was put on hold, once it waits no more.
func (c change) shown() MassChange {
	if (c.State == Done || c.State == Cancelled) && c.Problem == userDisabled {
		c.Problem = ""
	}
	return c.MassChange
}

type total struct {
	Currency        money.Currency
	Amount, Monthly money.Amount
}

func sumRows(ctx context.Context, tx store.Tx, id string) ([]total, error) {
	bounded := func(column string) string {
		return `greatest(least(sum(` + column + `), 9000000000000000000), -9000000000000000000)::INT8 AS ` + column
	}
	return db.Rows[total](ctx, tx, "sum a mass change", `SELECT currency, `+bounded("amount")+`, `+bounded("monthly")+`
		FROM mass_rows WHERE mass_change = $1 AND state NOT IN ('skipped', 'failed', 'cancelled')
			AND (amount <> 0 OR monthly <> 0) GROUP BY currency ORDER BY currency`, id)
}

func (s *service) get(ctx context.Context, tx store.Tx, call *api.Call, in byID) (MassChange, error) {
	const maxNotes = 20
	c, err := readChange(ctx, tx, call.User, in.ID)
	out := c.shown()
	if err != nil {
		return out, err
	}
	groups, err := db.Rows[MassNote](ctx, tx, "count rows", `SELECT state, note, count(*) AS count FROM mass_rows
		WHERE mass_change = $1 GROUP BY state, note ORDER BY count DESC, note, state`, c.ID)
	if err != nil {
		return out, err
	}
	if c.List != "" {
		out.SelectedBy = &MassFilter{List: c.List, Filter: c.Filter}
	}
	out.Rows = map[string]int64{}
	for _, g := range groups {
		if out.Rows[g.State] += g.Count; g.Note != "" && len(out.Notes) < maxNotes {
			out.Notes = append(out.Notes, g)
		}
	}
	totals, err := sumRows(ctx, tx, c.ID)
	if err != nil {
		return out, err
	}
	for _, t := range totals {
		out.Totals = append(out.Totals, MassTotal{string(t.Currency), t.Amount.String(), t.Monthly.String()})
	}
	err = s.explainWait(ctx, tx, &out)
	return out, err
}

// explainWait adds the approval that a change waits for, or the error of its job.
func (s *service) explainWait(ctx context.Context, tx store.Tx, c *MassChange) error {
	if c.State == Ready {
		p, found, err := s.API.Approvals.WaitingTx(ctx, tx, func(p approvals.Proposal) bool {
			return bytes.Contains(p.Body, []byte(c.ID))
		})
		if found {
			c.Proposal = p.ID
		}
		return err
	}
	job, err := s.Jobs.Get(ctx, tx, c.Job)
	if job.Error != "" {
		c.Problem = cmp.Or(c.Problem, "its job has failed; an admin finds the cause under Jobs")
	}
	if fault.Is(err, fault.NotFound) {
		return nil
	}
	return err
}

// MassRow is what a mass change does to one customer, account or service.
type MassRow struct {
	State string `enum:"previewing,ready,skipped,held,sent,scheduled,done,failed,cancelled" json:"state"`
	Note  string `doc:"Why it was skipped or has failed, or a warning." json:"note,omitempty"`
	Line  int64  `doc:"The line of the file, or the position among ids, that named nothing or was ambiguous." json:"line,omitempty"`

	Customer      string `json:"customer,omitempty"`
	Name          string `json:"name,omitempty" needs:"personal:read"`
	Account       string `json:"account,omitempty"`
	AccountNumber string `json:"account_number,omitempty"`
	Subscription  string `json:"subscription,omitempty"`
	Login         string `json:"login,omitempty" needs:"personal:read"`
	Region        string `json:"region,omitempty"`
	NAS           string `doc:"Of move_router: the row is this NAS." json:"nas,omitempty"`
	Pool          string `doc:"Of move_router: the row is this address pool." json:"pool,omitempty"`
	Offering      string `doc:"The plan at the time of the preview." json:"offering,omitempty"`
	Target        string `doc:"The new plan." json:"target,omitempty"`

	Amount     string    `doc:"As previewed; negative if the customer gains." json:"amount,omitempty" needs:"money:read"`
	Currency   string    `json:"currency,omitempty"`
	At         time.Time `doc:"When it takes effect, or was placed." json:"at,omitzero"`
	SalesOrder string    `json:"sales_order,omitempty"`
}

type rowsRequest struct {
	api.Page
	ID    string `json:"-" path:"id"`
	State string `enum:"previewing,ready,skipped,held,sent,scheduled,done,failed,cancelled" json:"-" query:"state"`
}

func (s *service) listRows(ctx context.Context, tx store.Tx, call *api.Call, in rowsRequest) (out api.List[MassRow], _ error) {
	if _, err := readChange(ctx, tx, call.User, in.ID); err != nil {
		return out, err
	}
	rows, err := db.Rows[row](ctx, tx, "list rows", `SELECT `+rowColumns+` FROM mass_rows WHERE mass_change = $1
		AND unit > $2 AND $3::TEXT IN ('', state) ORDER BY unit LIMIT $4`, in.ID, in.After, in.State, in.Limit+1)
	if err != nil {
		return out, err
	}
	page := api.ListOf(rows, in.Limit, func(r row) string { return r.Unit })
	names, err := ReadNames(ctx, tx, s.Env, db.Column(page.Items, func(r row) corerows.Owner {
		return corerows.Owner{Customer: r.Customer, Account: r.Account, Subscription: r.Subscription}
	}))
	out.Next, out.Items = page.Next, make([]MassRow, len(page.Items))
	for i, r := range page.Items {
		out.Items[i] = MassRow{State: r.State, Note: r.Note, Line: r.Line, Region: r.Region, Currency: r.Currency,
			Customer: r.Customer, Name: names.People[r.Customer], Account: r.Account, AccountNumber: names.Numbers[r.Account],
			Subscription: r.Subscription, Login: names.Logins[r.Subscription], Offering: r.Offering, Target: r.Target,
			At: r.EffectiveAt.UTC(), SalesOrder: r.SalesOrder}
		out.Items[i].NAS, out.Items[i].Pool = r.network()
		if r.Amount != 0 {
			out.Items[i].Amount = r.Amount.String()
		}
	}
	return out, err
}

// Names is read for each page, so that rows hold no personal data.
type Names struct{ People, Numbers, Logins map[string]string }

// ReadNames finds customers' names, account numbers and logins.
func ReadNames(ctx context.Context, tx store.Tx, env *feature.Env, rows []corerows.Owner) (Names, error) {
	type row = corerows.Owner
	n := Names{map[string]string{}, map[string]string{}, map[string]string{}}
	people, err := env.DB.Accounts(tx).Customers(ctx, db.Column(rows, func(r row) string { return r.Customer }))
	if err != nil {
		return n, err
	}
	for _, c := range people {
		n.People[c.ID] = c.Name
	}
	owned, err := records.AccountsByID(ctx, tx, db.Column(rows, func(r row) string { return r.Account }))
	if err != nil {
		return n, err
	}
	for _, a := range owned {
		n.Numbers[a.ID] = a.Number
	}
	subs, err := env.DB.Accounts(tx).Subscriptions(ctx, db.Column(rows, func(r row) string { return r.Subscription }))
	for i := range subs {
		n.Logins[subs[i].ID] = subs[i].Login
	}
	return n, err
}
