package gateways

import (
	"context"
	"errors"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/payments/gateways/provider"
	"meridian/central/office/payments/intake"
	"meridian/internal/pure/money"
)

// Why a notice is not booked.
const (
	problemNoCheckout = "no_checkout"
	problemMismatch   = "mismatch"
	problemNoPayment  = "no_payment" // a reversal that waits for its payment
	problemRefused    = "refused"
	problemReinstated = "reinstated" // of a reversal that a person has booked
	problemExcess     = "excess"     // more went back to the payer than they had paid
)

// notice is a stored provider.Notice.
type notice struct {
	Payment, Gateway string
	Kind             provider.Kind
	ID, Ref, Account string
	Amount, Booked   money.Amount
	Currency         money.Currency
	Problem          string
	Dismissed        bool
	ReceivedAt       time.Time
}

const selectNotices = `SELECT payment, gateway, kind, id, ref, account, amount, currency, booked, problem, dismissed, received_at FROM card_notices `

func (n *notice) save(ctx context.Context, tx store.Tx) error {
	_, err := db.Exec(ctx, tx, "store a gateway's notice", `INSERT INTO card_notices (payment, gateway, kind, id, ref,
		account, amount, currency, booked, problem, received_at)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11) ON CONFLICT (payment, gateway, kind, id) DO UPDATE SET ref = excluded.ref,
			account = excluded.account, amount = excluded.amount, currency = excluded.currency, booked = excluded.booked, problem = excluded.problem`,
		n.Payment, n.Gateway, string(n.Kind), n.ID, n.Ref, n.Account, int64(n.Amount), string(n.Currency), int64(n.Booked), n.Problem, n.ReceivedAt)
	return err
}

// book applies a notice in one transaction. It may come any number of times, and in any order with others.
func (s *service) book(ctx context.Context, gateway string, n provider.Notice) error {
	if n.Kind == "" {
		return nil
	}
	apply := func(ctx context.Context, tx store.Tx) error { return s.apply(ctx, tx, gateway, n) }
	err := s.DB.Do(ctx, "cards.notice", apply)
	if errors.Is(err, store.ErrExists) { // a simultaneous repeat won
		err = s.DB.Do(ctx, "cards.notice", apply)
	}
	return err
}

// linkOf returns the zero link if the gateway has no such checkout.
func linkOf(ctx context.Context, tx store.Tx, gateway, ref string) (link, error) {
	l, err := db.Row[link](ctx, tx, "find a checkout", selectLinks+`WHERE id = (SELECT link FROM card_checkouts WHERE ref = $1 AND gateway = $2)`, ref, gateway)
	if errors.Is(err, store.ErrNotFound) {
		return link{}, nil
	}
	return l, err
}

func (s *service) apply(ctx context.Context, tx store.Tx, gateway string, in provider.Notice) error {
	l, err := linkOf(ctx, tx, gateway, in.Ref)
	if err != nil {
		return err
	}
	if in.Kind == provider.Declined {
		return s.decline(ctx, tx, l, in.Reason, in.Final)
	}
	all, err := db.Rows[notice](ctx, tx, "read a payment's notices", selectNotices+`WHERE payment = $1 AND gateway = $2
		ORDER BY received_at, kind, id`, in.Payment, gateway)
	if err != nil {
		return err
	}
	at := slices.IndexFunc(all, func(n notice) bool { return n.Kind == in.Kind && n.ID == in.ID })
	if at < 0 {
		at, all = len(all), append(all, notice{Payment: in.Payment, Gateway: gateway, Kind: in.Kind, ID: in.ID, ReceivedAt: s.Now(), Problem: problemNoPayment})
	}
	n := &all[at]
	if n.Problem != "" && n.Problem != problemReinstated && !n.Dismissed { // new, or worth another try
		n.Ref, n.Account, n.Amount, n.Currency, n.Problem = in.Ref, l.Account, in.Amount, in.Currency, problemNoPayment
		if n.Kind == provider.Paid {
			err = s.credit(ctx, tx, l, n)
		}
		if err != nil {
			return err
		}
		if err := n.save(ctx, tx); err != nil {
			return err
		}
	}
	if n.Kind == provider.Paid && n.Problem == "" && l.SaveCard && in.Token != "" {
		if err := s.saveCard(ctx, tx, l, in.Token); err != nil {
			return err
		}
	}
	return s.reverseWaiting(ctx, tx, all)
}

// credit books a payment even if its link is cancelled, expired or paid already, because the money has been taken.
func (s *service) credit(ctx context.Context, tx store.Tx, l link, n *notice) error {
	switch {
	case l.ID == "":
		n.Problem = problemNoCheckout
		return nil
	case n.Amount != l.Amount || n.Currency != l.Currency:
		n.Problem = problemMismatch
		return nil
	}
	_, err := s.intake.ReceiveTx(ctx, tx, intake.Payment{Channel: channelPrefix + n.Gateway, ID: n.Payment, Account: l.Account,
		Amount: n.Amount, Currency: n.Currency, Method: "card", Reference: n.Payment, Invoice: l.Invoice})
	if refused(err) {
		n.Problem = problemRefused
		return nil
	} else if err != nil {
		return err
	}
	n.Problem, n.Booked = "", n.Amount
	if err := setState(ctx, tx, l.ID, statePaid, ""); err != nil {
		return err
	}
	if err := dropSession(ctx, tx, l.Account, n.Ref, n.Gateway); err != nil {
		return err
	}
	return s.closeSessions(ctx, tx, l)
}

// refused says that the core declined to move the money, and would do so again.
func refused(err error) bool {
	return (fault.Is(err, fault.Conflict) || fault.Is(err, fault.Invalid)) && !errors.Is(err, store.ErrExists)
}

// decline ends an automatic payment. A payment link stays open, so that the payer can try another card.
func (s *service) decline(ctx context.Context, tx store.Tx, l link, reason string, final bool) error {
	if l.State != stateOpen {
		return nil
	}
	if !l.Automatic {
		return setState(ctx, tx, l.ID, stateOpen, reason)
	}
	if reason == provider.TooSmall { // the card is not at fault, and the amount waits for the next charge
		return setState(ctx, tx, l.ID, stateCancelled, reason)
	}
	if err := setState(ctx, tx, l.ID, stateDeclined, reason); err != nil {
		return err
	}
	data := map[string]string{"gateway": l.Gateway, "reason": reason, "number": l.InvoiceNumber}
	saved, err := readCard(ctx, tx, l.Account)
	if err == nil && final && saved.Account != "" && !saved.SavedAt.After(l.CreatedAt) { // a newer card is not at fault
		data["final"] = "true"
		err = s.removeCard(ctx, tx, l.Account)
	}
	if err != nil {
		return err
	}
	declined := events.Event{Kind: EventDeclined, Account: l.Account, Amount: l.Amount, Currency: l.Currency, Data: data}
	return s.Events.Emit(ctx, tx, declined)
}

// CardNoticeKey names a notice.
type CardNoticeKey struct {
	Gateway string `json:"gateway"`
	Payment string `doc:"The gateway's id of the payment." json:"payment"`
	Kind    string `enum:"paid,refund,refund_total,chargeback,reinstated" json:"kind"`
	ID      string `json:"id"`
}

// CardNotice is a gateway's report that is not booked.
type CardNotice struct {
	CardNoticeKey
	Problem    string         `enum:"no_checkout,mismatch,no_payment,refused,reinstated,excess" json:"problem"`
	Account    string         `json:"account,omitempty"`
	Customer   string         `json:"customer,omitempty"`
	Amount     string         `json:"amount" needs:"money:read"`
	Currency   money.Currency `json:"currency"`
	ReceivedAt time.Time      `json:"received_at"`
}

func listProblems(ctx context.Context, tx store.Tx, _ *api.Call, in api.Page) (api.List[CardNotice], error) {
	var after CardNoticeKey
	if err := db.ParseCursor(in.After, &after.Payment, &after.Gateway, &after.Kind, &after.ID); err != nil {
		return api.List[CardNotice]{}, err
	}
	type row struct {
		CardNotice
		Sum money.Amount
	}
	rows, err := db.Rows[row](ctx, tx, "list unbooked notices", `SELECT payment, gateway, kind, id, problem, account, amount AS sum, currency, received_at,
			COALESCE((SELECT a.customer FROM published.accounts AS a WHERE a.id = n.account), '') AS customer
		FROM card_notices AS n WHERE problem <> '' AND NOT dismissed AND (payment, gateway, kind, id) > ($1, $2, $3, $4)
		ORDER BY payment, gateway, kind, id LIMIT $5`, after.Payment, after.Gateway, after.Kind, after.ID, in.Limit+1)
	return api.ListOf(db.Column(rows, func(r row) CardNotice {
		r.Amount = r.Sum.String()
		return r.CardNotice
	}), in.Limit, func(n CardNotice) string { return db.Cursor(n.Payment, n.Gateway, n.Kind, n.ID) }), err
}

func dismissProblem(ctx context.Context, tx store.Tx, c *api.Call, in CardNoticeKey) (CardNoticeKey, error) {
	n, err := db.Exec(ctx, tx, "dismiss a notice", `UPDATE card_notices SET dismissed = true
		WHERE payment = $1 AND gateway = $2 AND kind = $3 AND id = $4 AND problem <> ''`, in.Payment, in.Gateway, in.Kind, in.ID)
	if err == nil && n == 0 {
		err = fault.Missing("id", in.ID, "the unbooked notice", "reload the list")
	}
	c.Object = "card-gateway/" + in.Gateway
	return in, err
}
