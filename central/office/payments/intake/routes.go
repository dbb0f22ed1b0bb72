package intake

import (
	"cmp"
	"context"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/payments"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/tz"
	"meridian/internal/pure/money"
)

const tag = "Payments"

func (s *Service) routes() {
	a, account := s.env.API, api.Refs{"account": api.AccountRef}
	api.Post(a, api.Op{
		Path: "/v1/deposits", ID: "take-payment", Summary: "Book a payment", Tag: tag,
		Description: "With channel and channel_payment_id it is booked once, whoever reports it and whenever.",
		Permission:  access.PaymentsTake, Scope: api.ByRef, Refs: account, Amount: "amount",
	}, s.takePayment)
	api.Group(a, "/v1/deposits", s.takePayments)
	api.Post(a, api.Op{
		Path: "/v1/deposits/reverse", ID: "reverse-channel-payment", Summary: "Reverse a payment by its channel's id", Tag: tag,
		Permission: access.PaymentsReverse, Scope: api.National, Amount: "amount",
	}, s.reversePayment)
	readtx.Get(s.env, api.Op{
		Path: "/v1/deposits/duplicates", ID: "list-duplicate-payments", Summary: "List probable duplicate payments", Tag: tag,
		Description: "A payment leaves the list when it or the earlier one is reversed, or when it is dismissed.",
		Permission:  access.PaymentsReverse, Scope: api.National,
	}, s.listDuplicates)
	api.Post(a, api.Op{
		Path: "/v1/deposits/duplicates/dismiss", ID: "dismiss-duplicate-payment", Summary: "Mark a payment as no duplicate", Tag: tag,
		Permission: access.PaymentsReverse, Scope: api.National,
	}, dismissDuplicate)
	readtx.Get(s.env, api.Op{
		Path: "/v1/accounts/{id}/payable", ID: "get-payable", Summary: "Get the amount that can be paid out", Tag: tag,
		Permission: access.MoneyRead, Scope: api.ByRef, Refs: api.Refs{"id": api.AccountRef},
	}, s.getPayable)
	api.Post(a, api.Op{
		Path: "/v1/payouts", ID: "pay-out", Summary: "Pay out a credit balance", Tag: tag,
		Description: "It books the payout. Hand over the money only after a response with status 201.",
		Permission:  access.BalancesAdjust, Scope: api.ByRef, Refs: account, Amount: "amount",
	}, s.payOut)
}

// ParseAmount reads a request's amount, which must be more than zero.
func ParseAmount(field, text string) (money.Amount, error) {
	sum, err := money.Parse(text)
	if err != nil {
		return 0, fault.Bad(field, text, "not a valid amount", `write a decimal in quotes with at most six places, e.g. "25.00"`)
	}
	if sum <= 0 {
		return 0, fault.Bad(field, text, "the amount must be more than zero", `write e.g. "25.00"`)
	}
	return sum, nil
}

// DepositRequest is the request to book a payment.
type DepositRequest struct {
	Account   string         `json:"account"`
	Amount    string         `flag:",required" help:"the amount as a {decimal}, such as 5.00" json:"amount"`
	Currency  money.Currency `json:"currency,omitempty"`
	Method    string         `help:"payment {method}, such as bank, card or desk" json:"method"`
	Reference string         `help:"the payer's {reference}" json:"reference,omitempty"`
	Channel   string         `doc:"Where the payment came from, such as a gateway's name." help:"the {name} of the channel that the payment came through" json:"channel,omitempty"`
	ID        string         `doc:"The channel's id of the payment." help:"the channel's {id} of the payment; with --channel, it is credited once for ever" json:"channel_payment_id,omitempty"`
	Invoice   string         `doc:"The number or id of the invoice to settle first." help:"the {number} of the invoice to settle first" json:"invoice,omitempty"`
	Received  string         `doc:"The day on which the bank or agent got the money, at most 90 days ago. Default: today." help:"the {day} on which the bank got the money, as YYYY-MM-DD (default: today)" json:"received_on,omitempty"`

	NotDuplicate bool `doc:"Credit it although it seems to repeat a statement's transfer or, after a restore, a voucher." help:"credit it although it seems to repeat a statement's transfer or, after a restore, a voucher" json:"not_duplicate,omitempty"`
}

// Deposit is the response of POST /v1/deposits.
type Deposit struct {
	ID          string         `json:"id"`
	Account     string         `json:"account"`
	Amount      string         `json:"amount"`
	Currency    money.Currency `json:"currency"`
	Method      string         `json:"method"`
	Reference   string         `json:"reference,omitempty" needs:"personal:read"`
	At          string         `json:"at"`
	Channel     string         `json:"channel,omitempty"`
	ChannelID   string         `json:"channel_payment_id,omitempty"`
	Repeated    bool           `doc:"The channel had reported it before, so nothing was added." json:"repeated,omitempty"`
	DuplicateOf string         `doc:"The id of an earlier payment that this one probably repeats. Both are credited." json:"probable_duplicate_of,omitempty"`
}

func (s *Service) takePayment(ctx context.Context, tx store.Tx, c *api.Call, in DepositRequest) (Deposit, error) {
	out, err := s.takePayments(ctx, tx, []*api.Call{c}, []DepositRequest{in})
	if err != nil {
		return Deposit{}, err
	}
	return out[0], nil
}

// takePayments books the payments that have a channel's id, and then the others.
func (s *Service) takePayments(ctx context.Context, tx store.Tx, calls []*api.Call, in []DepositRequest) ([]Deposit, error) {
	if err := store.ByKey(ctx, tx); err != nil {
		return nil, err
	}
	var withID, withoutID, unconfirmed []Payment
	var keys []string
	for i := range in {
		if err := s.checkReceived(in[i].Received); err != nil {
			return nil, err
		}
		p, err := in[i].payment(ctx, tx)
		switch {
		case err != nil:
			return nil, err
		case in[i].hasID():
			withID = append(withID, p)
		default:
			withoutID, keys = append(withoutID, p), append(keys, calls[i].User.ID+"/"+calls[i].Key)
			if !in[i].NotDuplicate {
				unconfirmed = append(unconfirmed, p)
			}
		}
	}
	if err := s.CheckEntered(ctx, tx, unconfirmed...); err != nil {
		return nil, err
	}
	receipts, err := s.ReceiveTx(ctx, tx, withID...)
	if err != nil {
		return nil, err
	}
	entered, err := s.receiveWithoutID(ctx, tx, keys, withoutID)
	if err != nil {
		return nil, err
	}
	out := make([]Deposit, len(in))
	var unchecked []payments.Payment
	var confirmed []string
	made := entered
	for i, call := range calls {
		var got Receipt
		request := &in[i]
		if request.hasID() {
			got, receipts = receipts[0], receipts[1:]
		} else {
			got.Payment, made = made[0], made[1:]
		}
		switch {
		case got.Repeated:
		case request.NotDuplicate:
			confirmed = append(confirmed, got.ID)
		default:
			unchecked = append(unchecked, got.Payment)
		}
		call.Object = "payment/" + got.ID
		out[i] = Deposit{ID: got.ID, Account: got.Account, Amount: got.Amount.String(), Currency: got.Currency, Method: got.Method, Reference: got.Reference,
			At: time.UnixMicro(got.At).UTC().Format(time.RFC3339Nano), Channel: request.Channel, ChannelID: request.ID,
			Repeated: got.Repeated}
	}
	duplicateOf, err := s.checkRepeats(ctx, tx, entered, unchecked)
	if err != nil {
		return nil, err
	}
	for i := range out {
		out[i].DuplicateOf = duplicateOf[out[i].ID]
	}
	return out, ConfirmSecond(ctx, tx, confirmed...)
}

func (in *DepositRequest) hasID() bool { return in.Channel != "" || in.ID != "" }

func (in *DepositRequest) payment(ctx context.Context, tx store.Tx) (p Payment, err error) {
	p = Payment{Channel: in.Channel, ID: in.ID, Account: in.Account, Currency: in.Currency, Method: in.Method,
		Reference: in.Reference,
		Received:  in.Received}
	if err := checkOpen(in.Channel); err != nil {
		return p, err
	}
	if p.Amount, err = ParseAmount("amount", in.Amount); err != nil {
		return p, err
	}
	p.Invoice, err = InvoiceOf(ctx, tx, "invoice", in.Account, in.Invoice)
	return p, err
}

// maxDaysBack bounds a value date that a person or a program enters.
const maxDaysBack = 90

func (s *Service) checkReceived(text string) error {
	if text == "" {
		return nil
	}
	today := invoices.Day(s.env.Now().In(tz.Of(s.env.Installation)))
	day, err := time.Parse(time.DateOnly, text)
	if err != nil || day.After(today) || day.Before(today.AddDate(0, 0, -maxDaysBack)) {
		return fault.Bad("received_on", text, "this is not one of the last 90 days",
			"write it as YYYY-MM-DD, or leave it out")
	}
	return nil
}

// checkOpen refuses the channels whose payments need a shift or a voucher.
func checkOpen(channel string) error {
	if channel == "cashdesk" || channel == "voucher" {
		return fault.Bad("channel", channel, "this channel has routes of its own", "use /v1/cash/receipts or /v1/vouchers/redeem, or name another channel")
	}
	return nil
}

// receiveWithoutID books payments once for their users' idempotency keys. An account's second payment waits for its first.
func (s *Service) receiveWithoutID(
	ctx context.Context, tx store.Tx, keys []string, in []Payment,
) (all []payments.Payment, _ error) {
	for len(all) < len(in) {
		var deposits []payments.Deposit
		var targets []invoices.Target
		var days []string
		for i := len(all); i < len(in); i++ {
			p := &in[i]
			if slices.ContainsFunc(deposits, func(d payments.Deposit) bool { return d.Account == p.Account }) {
				break
			}
			deposits = append(deposits, payments.Deposit{Key: keys[i], Account: p.Account, Amount: p.Amount,
				Currency: cmp.Or(p.Currency, s.env.Installation.Currency), Method: p.Method, Reference: p.Reference})
			days = append(days, p.Received)
			if p.Invoice != "" {
				targets = append(targets, invoices.Target{Key: keys[i], Invoice: p.Invoice})
			}
		}
		made, err := s.deposit(ctx, tx, deposits, targets, days)
		if err != nil {
			return nil, err
		}
		all = append(all, made...)
	}
	return all, nil
}

// InvoiceOf returns the id of an account's invoice, given its number or id. An empty name gives an empty id.
func InvoiceOf(ctx context.Context, tx store.Tx, field, account, name string) (string, error) {
	if name == "" {
		return "", nil
	}
	found, err := db.Values[string](ctx, tx, "find an invoice", `SELECT i.id FROM invoice_shares AS s JOIN published.invoices AS i ON i.id = s.invoice
		WHERE s.account = $1 AND (i.id = $2 OR i.number = $2 OR i.kind = 'opening_debt' AND i.reason = $2) AND i.number <> ''
		ORDER BY i.open DESC LIMIT 1`, account, name)
	if err == nil && len(found) == 0 {
		err = fault.Bad(field, name, "the account has no such invoice", "check the number, or leave it out to settle the oldest invoice")
	}
	return cmp.Or(found...), err
}

type reversalRequest struct {
	Channel   string `json:"channel"`
	PaymentID string `json:"channel_payment_id"`
	ID        string `doc:"The channel's id of the reversal. Each of several partial reversals needs its own." json:"reversal_id,omitempty"`
	Amount    string `doc:"The default is all that is not reversed yet." json:"amount,omitempty"`
	Reason    string `json:"reason"`
}

type reversalResponse struct {
	ID       string         `json:"id"`
	Payment  string         `json:"payment"`
	Account  string         `json:"account"`
	Amount   string         `json:"amount"`
	Currency money.Currency `json:"currency"`
	Repeated bool           `doc:"The channel had reported it before, so nothing more was taken." json:"repeated,omitempty"`
}

func (s *Service) reversePayment(ctx context.Context, tx store.Tx, c *api.Call, in reversalRequest) (out reversalResponse, err error) {
	if err := checkOpen(in.Channel); err != nil {
		return out, err
	}
	r := Reversal{Channel: in.Channel, PaymentID: in.PaymentID, ID: in.ID, Reason: in.Reason}
	if in.Amount != "" {
		if r.Amount, err = ParseAmount("amount", in.Amount); err != nil {
			return out, err
		}
	}
	got, err := s.ReverseTx(ctx, tx, r)
	if err != nil {
		return out, err
	}
	c.Object = "claim/" + got.Claim
	return reversalResponse{
		ID: got.Claim, Payment: got.Payment.ID, Account: got.Payment.Account, Amount: got.Amount.String(),
		Currency: got.Payment.Currency, Repeated: got.Repeated,
	}, nil
}
