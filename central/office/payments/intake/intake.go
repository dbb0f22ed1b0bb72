// Package intake is the one path by which payments enter from every channel: the API, bank statements, cash desks,
// terminals and card gateways. It also reverses them by the channel's id, and pays credit balances out.
//
// A payment is unique by its channel and the channel's id. The pair becomes the payment's key, which has a unique
// index and is never deleted.
//
//	got, err := service.Receive(ctx, intake.Payment{Channel: "card.main", ID: "pi_1", Account: account, Amount: sum, Method: "card"})
//	// got.Repeated is true if pi_1 was booked before. Answer the gateway with success either way.
package intake

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/accounts"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/collections"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/billing/invoices/valuedate"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/money"
)

// MaxID is the longest id of a channel's payment or reversal, in bytes.
const MaxID = 150

// Service takes and reverses payments.
type Service struct {
	env *feature.Env
	// CheckEntered refuses a payment without a channel's id that may be a voucher from before a restore. Package
	// vouchers sets it while the server starts.
	CheckEntered func(ctx context.Context, tx store.Tx, entered ...Payment) error
}

// Register builds the service, and adds its routes and pages.
func Register(env *feature.Env) *Service {
	s := &Service{env: env}
	s.routes()
	registerPages(env.Console)
	return s
}

// Payment is money that a channel reports.
type Payment struct {
	Channel   string // such as bank or card.main
	ID        string // the channel's id of the payment
	Account   string
	Amount    money.Amount
	Currency  money.Currency // default: the installation's
	Method    string         // such as bank, card or cash; default: Channel
	Reference string         // shown with the payment, and kept when the customer is erased
	Invoice   string         // the id of the invoice to settle first; optional, and not checked
	Received  string         // the day on which the bank or agent got the money, as YYYY-MM-DD; default: today
}

// Receipt is a booked payment.
type Receipt struct {
	payments.Payment
	Repeated bool // it was booked by an earlier report
}

// KeyPrefix begins the key of every payment that has a channel. No other key begins so.
const KeyPrefix = "channel:"

// Key is the payments.Payment.Key of a channel's payment.
func Key(channel, id string) string { return KeyPrefix + channel + ":" + id }

var channelName = regexp.MustCompile(`^[a-z0-9][a-z0-9._-]{0,39}$`)

func checkChannel(c *fault.Collector, field, channel string) {
	c.Need(channelName.MatchString(channel), field, channel, "this is not a channel's name",
		"use 1 to 40 small letters, digits, dots and hyphens, such as bank")
}

func checkID(c *fault.Collector, field, id string) {
	c.Need(id != "" && len(id) <= MaxID && id == strings.TrimSpace(id) && utf8.ValidString(id) && !strings.ContainsFunc(id, unicode.IsControl),
		field, "", "the channel's id is missing or malformed", fmt.Sprintf("give 1 to %d bytes, without control characters or surrounding spaces", MaxID))
}

// Receive is ReceiveTx for one payment, in a transaction of its own. It returns after the commit.
func (s *Service) Receive(ctx context.Context, p Payment) (Receipt, error) {
	return once(ctx, s.env.DB, "intake.receive", func(ctx context.Context, tx store.Tx) (Receipt, error) {
		if err := store.ByKey(ctx, tx); err != nil {
			return Receipt{}, err
		}
		got, err := s.ReceiveTx(ctx, tx, p)
		if err != nil {
			return Receipt{}, err
		}
		return got[0], nil
	})
}

// once runs a transaction again if a simultaneous one has stored the same key.
func once[T any](ctx context.Context, runner store.Runner, name string, fn func(context.Context, store.Tx) (T, error)) (T, error) {
	out, err := store.Run(ctx, runner, name, fn)
	if errors.Is(err, store.ErrExists) {
		return store.Run(ctx, runner, name, fn)
	}
	return out, err
}

// ReceiveTx books payments, each at most once, and returns them in the order given. A repeat gets the first payment
// whatever has become of its account; one with another account, amount or currency is a fault.Conflict.
// If the error wraps store.ErrExists, a simultaneous report won: run the transaction again.
func (s *Service) ReceiveTx(ctx context.Context, tx store.Tx, in ...Payment) ([]Receipt, error) {
	var c fault.Collector
	for i := range in {
		checkChannel(&c, accounts.Path(len(in), i, "channel"), in[i].Channel)
		checkID(&c, accounts.Path(len(in), i, "channel_payment_id"), in[i].ID)
	}
	if err := c.Err(); err != nil || len(in) == 0 {
		return nil, err
	}
	keys := db.Column(in, func(p Payment) string { return Key(p.Channel, p.ID) })
	before, err := s.env.Core.Payments.Stores(tx).ByKeys(ctx, keys)
	if err != nil {
		return nil, fmt.Errorf("look up the channels' ids: %w", err)
	}
	out := make([]Receipt, len(in))
	var fresh []payments.Deposit
	var targets []invoices.Target
	var days []string
	for i, p := range in {
		p.Currency = cmp.Or(p.Currency, s.env.Installation.Currency)
		at := slices.IndexFunc(before, func(b payments.Payment) bool { return b.Key == keys[i] })
		if at < 0 {
			fresh = append(fresh, payments.Deposit{
				Key: keys[i], Account: p.Account, Amount: p.Amount, Currency: p.Currency,
				Method: cmp.Or(p.Method, p.Channel), Reference: p.Reference,
			})
			days = append(days, p.Received)
			if p.Invoice != "" {
				targets = append(targets, invoices.Target{Key: keys[i], Invoice: p.Invoice})
			}
			continue
		}
		if out[i] = (Receipt{before[at], true}); out[i].Account != p.Account || out[i].Amount != p.Amount || out[i].Currency != p.Currency {
			return nil, fault.New(fault.Conflict, accounts.Path(len(in), i, "channel_payment_id"), p.ID,
				"the channel has already reported this id with another account or amount", "check the payment with the channel; a new payment needs a new id")
		}
	}
	made, err := s.deposit(ctx, tx, fresh, targets, days)
	if err != nil {
		return nil, err
	}
	for i := range out {
		if !out[i].Repeated {
			out[i].Payment, made = made[0], made[1:]
		}
	}
	return out, nil
}

// deposit books payments. days has the value date of each.
func (s *Service) deposit(
	ctx context.Context, tx store.Tx, in []payments.Deposit, targets []invoices.Target, days []string,
) ([]payments.Payment, error) {
	if len(in) == 0 {
		return nil, nil
	}
	if err := refuseReplaced(ctx, tx, in); err != nil {
		return nil, err
	}
	if err := invoices.NameInvoices(ctx, tx, targets...); err != nil {
		return nil, err
	}
	made, err := s.env.Core.Payments.DepositsTx(ctx, tx, in)
	if err != nil {
		return nil, err
	}
	dates := make([]valuedate.Date, len(made))
	for i := range made {
		dates[i] = valuedate.Date{Payment: made[i].ID, Day: days[i], At: made[i].At}
	}
	earlier, err := valuedate.Record(ctx, tx, s.env, dates...)
	if err != nil {
		return nil, err
	}
	return made, collections.ReviewLateFees(ctx, tx, s.env, earlier)
}

// refuseReplaced keeps money off an account that was rolled back and has moved again.
func refuseReplaced(ctx context.Context, tx store.Tx, in []payments.Deposit) error {
	successors, err := payref.Returned(ctx, tx, db.Column(in, func(d payments.Deposit) string { return d.Account }))
	for i, d := range in {
		if successor := successors[d.Account]; successor != "" {
			return fault.New(fault.Conflict, accounts.Path(len(in), i, "account"), d.Account,
				"the account was rolled back, and a later wave has replaced it", "pay into account "+successor)
		}
	}
	return err
}

// Find returns a channel's payment, or a fault.NotFound.
func (s *Service) Find(ctx context.Context, tx store.Tx, channel, id string) (payments.Payment, error) {
	found, err := s.env.Core.Payments.Stores(tx).ByKeys(ctx, []string{Key(channel, id)})
	if err != nil {
		return payments.Payment{}, fmt.Errorf("look up a payment of %s: %w", channel, err)
	}
	if len(found) == 0 {
		return payments.Payment{}, fault.Missing("channel_payment_id", id, "the payment", "check the channel and its id of the payment")
	}
	return found[0], nil
}
