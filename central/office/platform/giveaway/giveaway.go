// Package giveaway is the one gate for every act that lowers what a customer pays. It records who gave how much and why,
// counts the value against the author's limits, and asks for a second person where a rule wants one.
// See docs/admin/giveaways.md.
package giveaway

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/money"
)

// Kind is a way to give.
type Kind string

// Kinds that the core books at once. It also counts them against the limits.
const (
	Credit     Kind = "manual_credit"
	CreditNote Kind = "credit_note"
	WriteOff   Kind = "write_off"
)

// Kinds that take effect later, or book nothing.
const (
	Discount   Kind = "discount"
	OwnPrice   Kind = "own_price"
	WaivedFee  Kind = "waived_fee"
	Backdating Kind = "backdating"
	Outage     Kind = "outage"
)

// limit returns the permission whose amount limit bounds a kind that the core does not count.
func (k Kind) limit() access.Permission {
	switch k {
	case Discount, WaivedFee, Outage:
		return access.BalancesAdjust
	case Backdating:
		return access.PaymentsTake
	default: // an own price is counted when the catalog publishes it
		return ""
	}
}

// Gift is one act of giving on one account.
type Gift struct {
	Kind Kind
	// Source is the id of the adjustment, note or write-off, or a key under which Resume finds the gift. The default is a
	// new id, or the key of AsRow.
	Source       string
	Account      string
	Subscription string
	Amount       money.Amount // the whole value over its duration, at the prices that the customer sees
	Currency     money.Currency
	Reason       string

	Begins time.Time // of a discount that is still to begin
	Meets  Rule      // the rule of approval that describes the gift, if any
	Terms  string    // what the approver needs to know besides the amount
}

// Give passes gifts through the gate, in the name of the context's author. Call it in the transaction that makes them.
func Give(ctx context.Context, tx store.Tx, env *feature.Env, gifts ...Gift) error {
	for i := range gifts {
		if err := give(ctx, tx, env, gifts[i]); err != nil {
			return err
		}
	}
	return nil
}

func give(ctx context.Context, tx store.Tx, env *feature.Env, g Gift) error {
	if g.Amount <= 0 {
		return nil
	}
	if earlier, resumed := ctx.Value(resumedKey{}).(promise); resumed {
		g.Kind = earlier.Kind
		if earlier.Recorded { // with its whole value
			g.Amount, g.Reason = 0, earlier.Reason
		}
		return g.record(ctx, tx, env)
	}
	api.Gives(ctx, api.Gift{
		Kind: string(g.Kind), Account: g.Account, Subscription: g.Subscription, Amount: g.Amount, Currency: g.Currency,
	})
	if limit := g.Kind.limit(); limit != "" {
		api.Count(ctx, api.Value{Limit: limit, Account: g.Account, Amount: g.Amount, Given: true})
	}
	needed, err := NeedsSecond(ctx, tx, env, g.Meets, access.BalancesAdjust)
	if err != nil {
		return err
	}
	if needed {
		detail := fmt.Sprintf("%s, worth %s %s, account %s", g.Terms, g.Amount, g.Currency, g.Account)
		access.AskApproval(ctx, access.Ask{Why: string(g.Meets), Detail: detail})
	}
	return g.record(ctx, tx, env)
}

// Record notes an act that gives nothing in all, so that Resume finds the author of its credit notes.
func Record(ctx context.Context, tx store.Tx, env *feature.Env, g Gift) error {
	return g.record(ctx, tx, env)
}

func (g *Gift) record(ctx context.Context, tx store.Tx, env *feature.Env) error {
	names := access.AuthorsOf(ctx)
	row, _ := ctx.Value(rowKey{}).(string)
	if g.Source == "" {
		g.Source = cmp.Or(row, env.NewID())
	}
	var begins *time.Time
	if g.Begins.After(env.Now()) && row == "" { // a mass change is held as a whole
		begins = &g.Begins
	}
	_, err := db.Exec(ctx, tx, "record a give-away", `INSERT INTO giveaways
			(source, account, at, kind, subscription, amount, currency, author, approver, reason, begins)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)
		ON CONFLICT (source, account) DO UPDATE SET amount = giveaways.amount + excluded.amount`,
		g.Source, g.Account, env.Now(), string(g.Kind), g.Subscription, int64(g.Amount), string(g.Currency),
		names.Author, names.Approver, g.Reason, begins)
	return err
}

// promise is a gift whose money is booked later.
type promise struct {
	Kind                     Kind
	Author, Approver, Reason string
	Recorded                 bool // by Give; an earlier release recorded nothing
}

type resumedKey struct{}

// Resume returns the context for booking a gift that was given earlier. Its credits and notes get that gift's kind, author
// and approver, whoever causes them to be booked.
func Resume(ctx context.Context, tx store.Tx, kind Kind, source, account string) (context.Context, error) {
	found, err := db.Rows[promise](ctx, tx, "read a give-away", `SELECT kind, author, approver, reason, TRUE AS recorded
		FROM giveaways WHERE source = $1 AND account = $2`, source, account)
	if err != nil {
		return ctx, err
	}
	earlier := append(found, promise{Kind: kind})[0]
	ctx = access.WithAuthors(ctx, access.Authors{Author: earlier.Author, Approver: earlier.Approver})
	return context.WithValue(ctx, resumedKey{}, earlier), nil
}

// Sources of the gifts that are looked up later.

// EndOf names the backdated end of a service.
func EndOf(subscription string) string { return "end/" + subscription }

// CorrectionOf names the correction of a mistake.
func CorrectionOf(id string) string { return "correction/" + id }

// OutageOf names a service's credit for an outage.
func OutageOf(outage, subscription string) string { return "outage/" + outage + "/" + subscription }

// PriceOf names a version of an own price.
func PriceOf(offering string, version uint32) string {
	return fmt.Sprintf("price/%s/%d", offering, version)
}
