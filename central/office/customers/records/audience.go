package records

import (
	"context"
	"fmt"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
)

// Audience selects the recipients of a mailing by the customer list's filters, except those on personal data.
// It covers all regions.
type Audience struct {
	Region     string    `doc:"The home region." json:"region,omitempty" maxLength:"200"`
	Offering   string    `doc:"The id of a plan." json:"offering,omitempty" maxLength:"200"`
	Status     string    `enum:"active,unpaid,barred,terminated" json:"status,omitempty"`
	State      string    `doc:"Unlike status, it knows pauses and suspensions for debt." enum:"active,unpaid,suspended,paused,barred,terminated" json:"state,omitempty"`
	Branch     string    `doc:"The id of the acquired branch that an account came from." json:"branch,omitempty" maxLength:"200"`
	Balance    string    `enum:"negative,zero,positive" json:"balance,omitempty"`
	MinBalance string    `json:"min_balance,omitempty"`
	MaxBalance string    `json:"max_balance,omitempty"`
	Kind       string    `enum:"individual,company" json:"kind,omitempty"`
	Segment    string    `json:"segment,omitempty" maxLength:"200"`
	Tag        string    `json:"tag,omitempty" maxLength:"200"`
	Language   string    `doc:"The language in the customer's profile." json:"language,omitempty" maxLength:"20"`
	Risk       string    `doc:"A risk group of the churn model." enum:"high,medium,low" json:"risk,omitempty"`
	From       time.Time `doc:"Only customers created at or after this time." json:"from,omitzero"`
	To         time.Time `doc:"Only customers created before this time." json:"to,omitzero"`

	// FileOf keeps only the customers in the file of the campaign with this id.
	FileOf string `json:"-"`
}

// Recipient is a customer of an Audience.
type Recipient struct{ ID, Language string }

const (
	audienceFrom = ` FROM customers AS c LEFT JOIN customer_profiles AS p ON p.customer = c.id WHERE `
	languageSQL  = `coalesce(p.details::JSONB ->> 'language', '')`
	riskSQL      = `(SELECT r.risk_group FROM published.churn_risks AS r WHERE r.customer = c.id)`
)

func (a *Audience) query(user access.Principal) *query {
	f := customerFilter{
		Listing: Listing{From: a.From, To: a.To}, Branch: a.Branch,
		ServiceFilter: ServiceFilter{Region: a.Region, Offering: a.Offering, Status: a.Status, State: a.State},
		BalanceFilter: BalanceFilter{Balance: a.Balance, MinBalance: a.MinBalance, MaxBalance: a.MaxBalance}, Kind: a.Kind, Segment: a.Segment, Tag: a.Tag,
	}
	q := f.query(user)
	q.Filter(languageSQL+" = ?", a.Language)
	q.Filter(riskSQL+" = ?", a.Risk)
	q.Filter("c.id IN (SELECT customer FROM published.campaign_files WHERE campaign = ?)", a.FileOf)
	q.And(`p.details::JSONB ->> 'erased_at' IS NULL`)
	q.And(notMergedSQL)
	return q
}

// consents is the condition that a customer has agreed to a purpose.
func (q *query) consents(purpose string) string {
	return `p.details::JSONB @> ` + q.Arg(fmt.Sprintf(`{"consents":[{"purpose":%q,"given":true}]}`, purpose)) + `::TEXT::JSONB`
}

// Check reports the filters that are wrong, or that the user may not use. The other methods assume that it has passed.
func (a *Audience) Check(user access.Principal) error {
	if user.Limited() {
		return fault.New(fault.Forbidden, "", "", "a mailing covers all regions", "ask a user without a region limit")
	}
	return a.query(user).faults.Err()
}

// Count returns how many customers match, and how many of them have agreed to a purpose.
func (a *Audience) Count(ctx context.Context, tx store.Tx, purpose string) (matching, consenting int64, err error) {
	q := a.query(access.Principal{})
	text := `SELECT count(*) AS matching, count(*) FILTER (WHERE ` + q.consents(purpose) + `) AS consenting` + audienceFrom + q.SQL()
	n, err := db.Row[struct{ Matching, Consenting int64 }](ctx, tx, "count an audience", text, q.Args...)
	return n.Matching, n.Consenting, err
}

// Recipients lists the matching customers who have agreed to a purpose, in the order of their ids.
func (a *Audience) Recipients(ctx context.Context, tx store.Tx, purpose, after string, limit int) ([]Recipient, error) {
	q := a.query(access.Principal{})
	q.And(q.consents(purpose))
	q.And("c.id > ?", after)
	text := `SELECT c.id, ` + languageSQL + ` AS language` + audienceFrom + q.SQL() + ` ORDER BY c.id LIMIT ` + q.Arg(limit)
	return db.Rows[Recipient](ctx, tx, "list an audience", text, q.Args...)
}
