package gateways

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/payments/gateways/provider"
	"meridian/central/office/payments/intake"
	"meridian/internal/pure/money"
)

// returnPrefix begins the channel's id of the payment that gives a reversal back. The reversal's id follows.
const returnPrefix = "back-"

// takenBack is what the gateway has given back to the payer, by the set of one payment's accepted notices. A gateway may
// report the same money both as single refunds and as running totals, so the larger of the two counts.
func takenBack(all []notice) money.Amount {
	var singles, total, disputes money.Amount
	for _, n := range all {
		undoes := func(o notice) bool { return o.Kind == provider.Reinstated && o.ID == n.ID && o.Problem == "" }
		switch {
		case n.Problem != "" || slices.ContainsFunc(all, undoes):
		case n.Kind == provider.Refund:
			singles += n.Amount
		case n.Kind == provider.RefundTotal:
			total = max(total, n.Amount)
		case n.Kind == provider.Chargeback:
			disputes += n.Amount - partReturned(all, &n)
		}
	}
	return max(singles, total) + disputes
}

// partReturned is what a lost dispute has returned.
func partReturned(all []notice, dispute *notice) money.Amount {
	for _, n := range all {
		if n.Kind == provider.Reinstated && n.ID == dispute.ID+provider.PartSuffix && n.Problem == "" {
			return min(n.Amount, dispute.Amount)
		}
	}
	return 0
}

// unbooked is what the account must still give back, or get again if it is negative. It never gives back more than it got.
func unbooked(all []notice, paid *notice) money.Amount {
	due := min(takenBack(all), paid.Amount)
	for _, n := range all {
		switch n.Kind {
		case provider.Paid:
		case provider.Reinstated:
			due += n.Booked
		default:
			due -= n.Booked
		}
	}
	return due
}

// reverseWaiting books the reversals among one payment's notices, once the payment itself is booked. Each books the
// difference that it makes to unbooked, so the sum does not depend on their order.
func (s *service) reverseWaiting(ctx context.Context, tx store.Tx, all []notice) error {
	at := slices.IndexFunc(all, func(n notice) bool { return n.Kind == provider.Paid && n.Problem == "" })
	var waiting []*notice
	for i := range all {
		switch n := &all[i]; {
		case n.Problem != problemNoPayment || n.Dismissed:
		case n.Kind == provider.Reinstated: // first, so that its reversal is not booked at all
			waiting = slices.Insert(waiting, 0, n)
		default:
			waiting = append(waiting, n)
		}
	}
	if at < 0 || len(waiting) == 0 {
		return nil
	}
	paid := &all[at]
	for _, n := range waiting {
		var err error
		switch n.Account, n.Problem = paid.Account, ""; {
		case n.Currency != paid.Currency || n.Ref != "" && n.Ref != paid.Ref:
			n.Problem = problemMismatch
		case n.Kind == provider.Reinstated:
			err = s.giveBack(ctx, tx, n, paid, all)
		default:
			err = s.reverse(ctx, tx, n, paid, all)
		}
		if refused(err) {
			n.Problem = problemRefused
		} else if err != nil {
			return err
		}
		if err := n.save(ctx, tx); err != nil {
			return err
		}
	}
	return s.noteExcess(ctx, tx, paid, takenBack(all)-paid.Amount)
}

// reverse takes money from the payment, and then from the payments that gave earlier reversals back.
func (s *service) reverse(ctx context.Context, tx store.Tx, n, paid *notice, all []notice) error {
	reason := "Card refund "
	if n.Kind == provider.Chargeback { // the holder objects, so the card is not charged again
		reason = "Card chargeback "
		if err := s.removeCard(ctx, tx, n.Account); err != nil {
			return err
		}
	}
	sources := []string{n.Payment}
	for _, o := range all {
		if o.Kind == provider.Reinstated && o.Booked > 0 {
			sources = append(sources, returnPrefix+o.ID)
		}
	}
	var parts []intake.Reversal
	due, channel, id := unbooked(all, paid), channelPrefix+n.Gateway, n.ID
	for _, source := range sources {
		p, err := s.intake.Find(ctx, tx, channel, source)
		if err != nil {
			return err
		}
		claimed, err := s.Core.Payments.Buckets(tx).ClaimedOf(ctx, p.ID)
		if err != nil {
			return err
		}
		if part := min(due, p.Amount-money.Amount(claimed)); part > 0 {
			parts = append(parts, intake.Reversal{Channel: channel, PaymentID: source, ID: id, Amount: part, Reason: reason + n.ID})
			due, id = due-part, n.ID+"."+strconv.Itoa(len(parts))
		}
	}
	if due > 0 { // a person has reversed the payment too
		n.Problem = problemRefused
		return nil
	}
	for _, part := range parts {
		if _, err := s.intake.ReverseTx(ctx, tx, part); err != nil {
			return err
		}
		n.Booked += part.Amount
	}
	return nil
}

// giveBack credits a failed refund or a won dispute as a new payment, as far as it was reversed.
func (s *service) giveBack(ctx context.Context, tx store.Tx, n, paid *notice, all []notice) error {
	id := strings.TrimSuffix(n.ID, provider.PartSuffix)
	if slices.ContainsFunc(all, func(o notice) bool { return o.ID == id && (o.Dismissed || o.Problem == problemRefused) }) {
		n.Problem = problemReinstated
		return nil
	}
	due := -unbooked(all, paid)
	if due <= 0 {
		return nil
	}
	l, err := linkOf(ctx, tx, n.Gateway, paid.Ref)
	if err != nil {
		return err
	}
	_, err = s.intake.ReceiveTx(ctx, tx, intake.Payment{Channel: channelPrefix + n.Gateway, ID: returnPrefix + n.ID, Account: n.Account,
		Amount: due, Currency: n.Currency, Method: "card", Reference: n.ID, Invoice: l.Invoice})
	if err == nil {
		n.Booked = due
	}
	return err
}

// noteExcess lists what went back beyond the payment, as when all of a partly refunded payment is disputed.
func (s *service) noteExcess(ctx context.Context, tx store.Tx, paid *notice, excess money.Amount) error {
	n := notice{Payment: paid.Payment, Gateway: paid.Gateway, Kind: provider.RefundTotal, ID: problemExcess, Account: paid.Account,
		Amount: excess, Currency: paid.Currency, Problem: problemExcess, ReceivedAt: s.Now()}
	if excess > 0 {
		return n.save(ctx, tx)
	}
	_, err := db.Exec(ctx, tx, "forget an excess", `DELETE FROM card_notices WHERE payment = $1 AND gateway = $2 AND kind = $3 AND id = $4`,
		n.Payment, n.Gateway, string(n.Kind), n.ID)
	return err
}
