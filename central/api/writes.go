package api

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"net/http"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

// MaxImport is the most subscribers of one import.
const MaxImport = 500

func (a *API) createCustomer(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in customerBody
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	got, err := a.Accounts.CreateCustomersTx(ctx, tx, []accounts.NewCustomer{{ID: in.ID, Kind: in.Kind, Name: in.Name, Segment: in.Segment}})
	if err != nil {
		return outcome{}, err
	}
	c := got[0]
	return outcome{object: "customer/" + c.ID, after: customerOf(c)}, nil
}

// changeCustomer gives a customer another name or segment: what the body leaves out stays.
func (a *API) changeCustomer(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in changeCustomerRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	before, after, err := a.Accounts.ChangeCustomerTx(ctx, tx, accounts.CustomerChange(in))
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "customer/" + after.ID, before: customerOf(before), after: customerOf(after)}, nil
}

func (a *API) openAccount(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in accountBody
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	got, err := a.Accounts.OpenAccountsTx(ctx, tx, []accounts.NewAccount{{ID: in.ID, Customer: in.Customer, Currency: cmp.Or(in.Currency, a.Installation.Currency)}})
	if err != nil {
		return outcome{}, err
	}
	c := got[0]
	return outcome{object: "account/" + c.ID, after: accountOf(c)}, nil
}

// setOverdue takes over from billing since when an account owes an invoice.
func (a *API) setOverdue(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in setOverdueRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	since, err := parseInstant("since", in.Since)
	if err != nil {
		return outcome{}, err
	}
	before, after, err := a.Accounts.SetOverdueTx(ctx, tx, accounts.Overdue{Account: in.Account, Since: since / 1_000_000})
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "account/" + after.ID, before: accountOf(before), after: accountOf(after)}, nil
}

func (a *API) subscribe(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in subscribeRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	got, err := a.Accounts.SubscribeTx(ctx, tx, []accounts.NewSubscription{{ID: in.ID, Account: in.Account, Home: in.Home,
		Login: in.Login, Password: in.Password, Offering: in.Offering, Channel: in.Channel, Address: in.Address, Since: in.Since, Birthday: in.Birthday, ReferredBy: in.ReferredBy, PromoCode: in.PromoCode}})
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "subscription/" + got[0].ID, after: subscriptionOf(got[0])}, nil
}

func (a *API) setAddress(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in setAddressRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	before, after, err := a.Accounts.SetAddressTx(ctx, tx, accounts.NewAddress{Subscription: in.Subscription, Address: in.Address})
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "subscription/" + after.ID, before: subscriptionOf(before), after: subscriptionOf(after)}, nil
}

func (a *API) setBirthday(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in setBirthdayRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	before, after, err := a.Accounts.SetBirthdayTx(ctx, tx, accounts.NewBirthday{Subscription: in.Subscription, Birthday: in.Birthday})
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "subscription/" + after.ID, before: subscriptionOf(before), after: subscriptionOf(after)}, nil
}

func (a *API) setPassword(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in setPasswordRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	before, after, err := a.Accounts.SetPasswordTx(ctx, tx, accounts.NewPassword{Subscription: in.Subscription, Password: in.Password})
	if err != nil {
		return outcome{}, err
	}
	// That it changed is told by the version; neither password is written down.
	return outcome{object: "subscription/" + after.ID, before: passwordOf(before), after: passwordOf(after)}, nil
}

// paymentKey makes a caller's key its own among all operators'.
func paymentKey(r request) string { return r.operator.ID + "/" + r.key }

func (a *API) deposit(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in depositRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	sum, err := amount("amount", in.Amount)
	if err != nil {
		return outcome{}, err
	}
	got, err := a.Payments.DepositsTx(ctx, tx, []payments.Deposit{{Key: paymentKey(r), Account: in.Account, Amount: sum,
		Currency: cmp.Or(in.Currency, a.Installation.Currency), Method: in.Method, Reference: in.Reference}})
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "payment/" + got[0].ID, after: paymentOf(got[0])}, nil
}

// chargeback books a payment that the bank or card company took back.
func (a *API) chargeback(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in chargebackRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	taken := payments.Taken{Payment: in.Payment, Reason: in.Reason}
	if in.Amount != "" {
		var err error
		if taken.Amount, err = amount("amount", in.Amount); err != nil {
			return outcome{}, err
		}
		if taken.Amount == 0 {
			return outcome{}, fault.Bad("amount", in.Amount, "a chargeback must be more than zero", "give a positive amount, or omit it to reverse the whole payment")
		}
	}
	claim, err := a.Payments.ChargebackTx(ctx, tx, taken)
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "claim/" + claim.ID, after: claimOf(claim)}, nil
}

func (a *API) placeOrder(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in placeOrderRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	notBefore, err := parseInstant("not_before", in.NotBefore)
	if err != nil {
		return outcome{}, err
	}
	expires, err := parseInstant("expires", in.Expires)
	if err != nil {
		return outcome{}, err
	}
	o := feed.Order{ID: in.ID, Subscription: in.Subscription, Action: feed.Action(in.Action), NotBefore: notBefore / 1e6, Expires: expires / 1e6,
		IfVersion: in.IfVersion, Offering: in.Offering, To: in.To, Reason: in.Reason}
	if in.Amount != "" {
		if o.Amount, err = amount("amount", in.Amount); err != nil {
			return outcome{}, err
		}
	}
	before, err := a.Accounts.Subscription(ctx, tx, "subscription", in.Subscription)
	if err != nil {
		return outcome{}, err
	}
	placed, err := a.Orders.SellTx(ctx, tx, o, orders.Terms{Channel: in.Channel, PromoCode: in.PromoCode})
	if err != nil {
		return outcome{}, err
	}
	body := orderOf(placed)
	if a.OrderWarnings != nil {
		body.Warnings, err = a.OrderWarnings(ctx, tx, placed.Order)
	}
	return outcome{object: "order/" + placed.ID, before: subscriptionOf(before), after: body}, err
}

func (a *API) createRegion(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in createRegionRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	created, err := a.Registry.CreateTx(ctx, tx, in.Name)
	if err != nil {
		return outcome{}, err
	}
	return outcome{object: "region/" + created.Name, after: regionOf(created)}, nil
}

// releaseRegion lets a region speak again that a signed head had put on hold.
func (a *API) releaseRegion(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in releaseRegionRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	if in.Reason == "" || len(in.Reason) > 500 {
		return outcome{}, fault.Bad("reason", in.Reason, "a release needs a reason", "say what was found and done, in 1 to 500 bytes")
	}
	released, err := a.Regions.ReleaseTx(ctx, tx, in.Region, in.DiscardHeads)
	if err != nil {
		return outcome{}, err
	}
	before := releaseBody{Region: released.Region, Node: released.Node, Held: released.Reason, HeldAt: instant(released.At)}
	after := before
	after.Reason = in.Reason
	for _, h := range released.Discarded { // the audit log keeps what was given up
		after.Discarded = append(after.Discarded, hex.EncodeToString(h.Raw))
	}
	return outcome{object: "region/" + released.Region, before: before, after: after}, nil
}

func (a *API) createOperator(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in createOperatorRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	if len(in.Token) < access.MinToken {
		return outcome{}, fault.Bad("token", "", "the token is too short", fmt.Sprintf("give at least %d random characters", access.MinToken))
	}
	if err := a.CheckRegions(ctx, tx, "regions", in.Regions); err != nil {
		return outcome{}, err
	}
	before, o, err := a.Access.CreateUserTx(ctx, tx, access.NewUser{Login: in.Login, Role: in.Role, Regions: in.Regions, TokenHash: access.HashToken(in.Token)})
	if err != nil {
		return outcome{}, err
	}
	did := outcome{object: "operator/" + o.ID, after: operatorOf(o)}
	if before.ID != "" {
		did.before = operatorOf(before)
	}
	return did, nil
}

// revokeOperator ends an operator's token.
func (a *API) revokeOperator(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in revokeOperatorRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	o, changed, err := a.Access.RevokeTx(ctx, tx, in.Login)
	if err != nil {
		return outcome{}, err
	}
	before := o
	before.Revoked = !changed
	return outcome{object: "operator/" + o.ID, before: operatorOf(before), after: operatorOf(o)}, nil
}

// getOperators lists who may call, and who was revoked.
func (a *API) getOperators(r *http.Request) (any, error) {
	list, err := a.Access.Operators(r.Context())
	if err != nil {
		return nil, err
	}
	out := make([]map[string]any, len(list))
	for i, o := range list {
		out[i] = operatorOf(o)
	}
	return map[string]any{"operators": out}, nil
}

func operatorOf(o access.Operator) map[string]any {
	out := map[string]any{"id": o.ID, "login": o.Login, "role": o.Role, "revoked": o.Revoked}
	if o.Scope != "" {
		out["regions"] = o.Scope.Names()
	}
	return out
}

// subscriber is one line of an import: a person with an account, a subscription
// and perhaps a first deposit. IDs may be left out.
type subscriber struct {
	CustomerID     string                `json:"customer_id"`
	AccountID      string                `json:"account_id"`
	SubscriptionID string                `json:"subscription_id"`
	Kind           accounts.CustomerKind `json:"kind"`
	Name           string                `json:"name"`
	Currency       money.Currency        `json:"currency"`
	Home           string                `json:"home"`
	Login          string                `json:"login"`
	Password       string                `json:"password"`
	Offering       string                `json:"offering"`
	Deposit        string                `json:"deposit"`
	Method         string                `json:"method"`
	Segment        string                `json:"segment"`
	Channel        string                `json:"channel"`
	Address        string                `json:"address"`
	Since          string                `json:"since"`
	Birthday       string                `json:"birthday"`
	ReferredBy     string                `json:"referred_by"`
	Phone          string                `json:"phone"`
	Email          string                `json:"email"`
}

type importedBody struct {
	Customer     string `json:"customer"`
	Account      string `json:"account"`
	Subscription string `json:"subscription"`
	Payment      string `json:"payment,omitempty"`
}

// importSubscribers takes over up to MaxImport subscribers with their contracts, all or none:
// of an offering whose sale is over, too.
func (a *API) importSubscribers(ctx context.Context, tx store.Tx, r request) (outcome, error) {
	var in importSubscribersRequest
	if err := decode(r.body, &in); err != nil {
		return outcome{}, err
	}
	n := len(in.Subscribers)
	if n == 0 || n > MaxImport {
		return outcome{}, fault.New(fault.TooLarge, "subscribers", fmt.Sprint(n), "an import takes 1 to 500 subscribers", "split it into smaller requests")
	}
	customers := make([]accounts.NewCustomer, n)
	for i, s := range in.Subscribers {
		kind := s.Kind
		if kind == "" {
			kind = accounts.Individual
		}
		customers[i] = accounts.NewCustomer{ID: s.CustomerID, Kind: kind, Name: s.Name, Segment: s.Segment}
	}
	people, err := a.Accounts.CreateCustomersTx(ctx, tx, customers)
	if err != nil {
		return outcome{}, err
	}
	if err := a.importContacts(ctx, tx, in.Subscribers, people); err != nil {
		return outcome{}, err
	}
	fresh := make([]accounts.NewAccount, n)
	for i, s := range in.Subscribers {
		fresh[i] = accounts.NewAccount{ID: s.AccountID, Customer: people[i].ID, Currency: cmp.Or(s.Currency, a.Installation.Currency)}
	}
	opened, err := a.Accounts.OpenAccountsTx(ctx, tx, fresh)
	if err != nil {
		return outcome{}, err
	}
	subs := make([]accounts.NewSubscription, n)
	for i, s := range in.Subscribers {
		subs[i] = accounts.NewSubscription{ID: s.SubscriptionID, Account: opened[i].ID, Home: s.Home, Login: s.Login, Password: s.Password, Offering: s.Offering, Channel: s.Channel, TakenOver: true, Address: s.Address, Since: s.Since, Birthday: s.Birthday,
			ReferredBy: s.ReferredBy}
	}
	made, err := a.Accounts.SubscribeTx(ctx, tx, subs)
	if err != nil {
		return outcome{}, err
	}
	list := make([]importedBody, n)
	for i := range list {
		list[i] = importedBody{Customer: people[i].ID, Account: opened[i].ID, Subscription: made[i].ID}
	}
	if err := a.importDeposits(ctx, tx, r, in.Subscribers, list); err != nil {
		return outcome{}, err
	}
	return outcome{object: fmt.Sprintf("subscribers/%d", n), after: map[string]any{"subscribers": list}}, nil
}

func (a *API) importDeposits(ctx context.Context, tx store.Tx, r request, in []subscriber, list []importedBody) error {
	var deposits []payments.Deposit
	var at []int
	for i, s := range in {
		if s.Deposit == "" {
			continue
		}
		sum, err := amount(fmt.Sprintf("[%d].deposit", i), s.Deposit)
		if err != nil {
			return err
		}
		method := s.Method
		if method == "" {
			method = "import"
		}
		// No caller's key has a space, so none is that of a deposit by itself.
		deposits = append(deposits, payments.Deposit{Key: fmt.Sprintf("%s %d", paymentKey(r), i), Account: list[i].Account, Amount: sum,
			Currency: cmp.Or(s.Currency, a.Installation.Currency), Method: method, Opening: true})
		at = append(at, i)
	}
	if len(deposits) == 0 {
		return nil
	}
	paid, err := a.Payments.DepositsTx(ctx, tx, deposits)
	if err != nil {
		return err
	}
	for k, i := range at {
		list[i].Payment = paid[k].ID
	}
	return nil
}

// orderByID reads one order.
func (a *API) orderByID(ctx context.Context, tx store.Tx, id string) (orders.Order, error) {
	found, err := a.OrderRows(tx).Get(ctx, []string{id})
	if err != nil {
		return orders.Order{}, err
	}
	if len(found) == 0 {
		return orders.Order{}, fault.Missing("id", id, "the order", "check the order id")
	}
	return found[0], nil
}
