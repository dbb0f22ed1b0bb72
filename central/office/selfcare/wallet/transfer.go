package wallet

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/orders"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

const (
	transfersListed    = 20
	transferHistory    = 30 * day
	maxTransfersPerDay = 20 // of one account; each is an order to its region
)

// Transfers is what an account can send, and what it has sent.
type Transfers struct {
	Most      string     `doc:"Your own money, within the provider's limits. Credit and bonuses cannot be sent." json:"most"`
	NoService bool       `doc:"The account has no service, so it cannot send money." json:"no_service,omitempty"`
	Recent    []Transfer `doc:"The newest 20 of the last 30 days." json:"recent,omitempty"`

	From time.Time `doc:"Present while transfers wait after a change of contacts or access." json:"from,omitzero"`
}

// Transfer is money sent to another account. The holder of that account is never named.
type Transfer struct {
	To       string         `doc:"The recipient's account number." json:"to"`
	Amount   string         `json:"amount"`
	Currency money.Currency `json:"currency"`
	State    string         `doc:"A preview has none." enum:"pending,done,failed" json:"state,omitempty"`
	At       time.Time      `json:"at,omitzero"`
	Left     string         `doc:"The balance after this and all pending transfers. Not in a list." json:"left,omitempty"`
}

// sender is an account as the source of transfers.
type sender struct {
	OwnAccount
	sent       []orders.Order
	pending    money.Amount // ordered, and not yet taken from the balance
	own, limit money.Amount
	waitsUntil time.Time // zero if it can send now
}

func (s *service) sender(ctx context.Context, tx store.Tx, c *portal.Call, account string) (out sender, err error) {
	if out.OwnAccount, err = readAccount(ctx, tx, c, account); err != nil {
		return out, err
	}
	if out.waitsUntil, err = c.TransfersWait(ctx, tx, out.Customer); err != nil {
		return out, err
	}
	now, limits := s.Core.Orders.Now(), s.Core.Orders.Transfers
	if out.sent, err = s.DB.Orders(tx).TransfersOf(ctx, account, now.Add(-transferHistory).UnixMicro()); err != nil {
		return out, fmt.Errorf("list the transfers of account %s: %w", account, err)
	}
	today := 0
	for i := range out.sent {
		o := &out.sent[i]
		if o.Status == orders.Open {
			out.pending += o.Amount
		}
		if o.Status == orders.Open || o.Status == orders.Executed && o.DoneAt > now.Add(-day).UnixMicro() {
			limits.Day, today = limits.Day-o.Amount, today+1
		}
	}
	if today < maxTransfersPerDay {
		out.limit = max(min(limits.Once, limits.Day), 0)
	}
	payable, err := s.Core.Payments.PayableTx(ctx, tx, account)
	out.own = max(payable-out.pending, 0)
	return out, err
}

func (s *service) transfers(ctx context.Context, tx store.Tx, c *portal.Call, in byAccount) (out Transfers, _ error) {
	from, err := s.sender(ctx, tx, c, in.Account)
	if err != nil {
		return out, err
	}
	var most money.Amount
	if out.NoService, out.From = from.Subscription == "", from.waitsUntil; !out.NoService && out.From.IsZero() {
		most = min(from.own, from.limit)
	}
	out.Most = (most - most%from.Currency.MinorUnit()).String()
	slices.SortFunc(from.sent, func(a, b orders.Order) int { return cmp.Compare(b.PlacedAt, a.PlacedAt) })
	sent := from.sent[:min(len(from.sent), transfersListed)]
	recipients, err := readAccounts(ctx, tx, c, `a.id = ANY($2::TEXT[])`, db.Column(sent, func(o orders.Order) string { return o.To }))
	numbers, states := map[string]string{}, map[string]string{orders.Open: "pending", orders.Executed: "done", orders.Refused: "failed"}
	for _, a := range recipients {
		numbers[a.ID] = a.Number
	}
	out.Recent = db.Column(sent, func(o orders.Order) Transfer {
		return Transfer{To: numbers[o.To], Amount: o.Amount.String(), Currency: from.Currency, State: states[o.Status], At: time.UnixMicro(o.PlacedAt).UTC()}
	})
	return out, err
}

// TransferRequest says how much goes where.
type TransferRequest struct {
	Account string `json:"-" own:"account" path:"account"`
	To      string `doc:"The recipient's account number." example:"100024" json:"to" maxLength:"40" own:"-"`
	Amount  string `example:"5.00" form:"decimal" json:"amount" maxLength:"30"`
}

// recipient gives one refusal for an account that is unknown, closed or in another currency.
func recipient(ctx context.Context, tx store.Tx, c *portal.Call, from *sender, typed string) (OwnAccount, error) {
	number, ok := normal.AccountNumber(typed)
	if !ok {
		return OwnAccount{}, fault.Bad("to", typed, "this is not an account number", "check each digit")
	}
	switch found, err := readAccounts(ctx, tx, c, `a.number = $2`, number); {
	case err != nil:
		return OwnAccount{}, err
	case len(found) == 0 || found[0].ID == from.ID || found[0].Currency != from.Currency ||
		found[0].Subscription == "" && !slices.Contains(c.Units, found[0].Customer):
		return OwnAccount{}, fault.Bad("to", typed, "money cannot be sent to this account", "check each digit")
	default:
		return found[0], nil
	}
}

func (s *service) planTransfer(ctx context.Context, tx store.Tx, c *portal.Call, in TransferRequest) (out Transfer, order feed.Order, _ error) {
	from, err := s.sender(ctx, tx, c, in.Account)
	if err != nil {
		return out, order, err
	}
	amount, err := parseAmount("amount", in.Amount, from.Currency)
	switch {
	case err != nil:
		return out, order, err
	case from.Subscription == "":
		return out, order, fault.New(fault.Conflict, "", "", "an account without a service cannot send money", "contact support")
	case !from.waitsUntil.IsZero():
		return out, order, fault.New(fault.Conflict, "", "", "transfers wait for a day after a change of contacts or access", "try again tomorrow")
	case amount > from.own:
		return out, order, fault.Bad("amount", in.Amount, "you can send only your own money, not credit or bonuses", "enter a smaller amount")
	case amount > from.limit:
		return out, order, fault.Bad("amount", in.Amount, "this is above the limit for transfers", "send less, or try again tomorrow")
	}
	to, err := recipient(ctx, tx, c, &from, in.To)
	if err != nil {
		return out, order, err
	}
	b, err := s.Core.Payments.BalanceTx(ctx, tx, from.ID)
	return Transfer{To: to.Number, Amount: amount.String(), Currency: from.Currency, Left: (b.Balance - from.pending - amount).String()},
		feed.Order{Subscription: from.Subscription, Action: feed.ActionTransfer, To: to.ID, Amount: amount, Reason: "self-care"}, err
}

func (s *service) previewTransfer(ctx context.Context, tx store.Tx, c *portal.Call, in TransferRequest) (Transfer, error) {
	out, _, err := s.planTransfer(ctx, tx, c, in)
	return out, err
}

type confirmedTransfer struct {
	TransferRequest
	portal.Fresh
}

func (s *service) sendTransfer(ctx context.Context, tx store.Tx, c *portal.Call, in confirmedTransfer) (Transfer, error) {
	out, order, err := s.planTransfer(ctx, tx, c, in.TransferRequest)
	if err != nil {
		return out, err
	}
	placed, err := s.Core.Orders.PlaceTx(ctx, tx, order)
	if fault.Is(err, fault.Invalid) || fault.Is(err, fault.Conflict) || fault.Is(err, fault.NotFound) { // these name the recipient's id
		return out, fault.New(fault.Conflict, "", "", "the transfer is not possible now", "contact support")
	}
	out.State, out.At = "pending", time.UnixMicro(placed.PlacedAt).UTC()
	c.Object, c.After = "order/"+placed.ID, out
	return out, err
}
