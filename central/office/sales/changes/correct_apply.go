package changes

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/core/buckets"
	"meridian/central/core/orders"
	"meridian/central/core/payments"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/customers/care"
	"meridian/central/office/customers/timeline"
	"meridian/central/office/kit/change"
	"meridian/central/office/network/loginrules"
	"meridian/central/office/payments/gateways"
	"meridian/central/office/platform/giveaway"
	"meridian/central/office/platform/regionsettings"
	"meridian/central/office/sales/equipment"
	"meridian/central/office/sales/termination"
	"meridian/internal/pure/contract"
	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
	"meridian/internal/pure/region/loginrule"
	"meridian/internal/setting/reply"
)

// correct carries a correction out. Its credit notes follow once the region has answered: see correct_settle.go.
func (s *service) correct(ctx context.Context, tx store.Tx, r *change.Request) (out change.Receipt, _ error) {
	c, err := s.planCorrection(ctx, tx, r)
	if err != nil {
		return out, err
	}
	row := correctionRow{ID: s.NewID(), Account: c.sub.Account, Subscription: c.sub.ID, Mistake: c.mistake}
	row.CreatedAt = s.Now() // before all that it causes, whose messages its own replaces
	if err := s.giveCorrection(ctx, tx, c, row.ID); err != nil {
		return out, err
	}
	command, awaited := correctionCommand+row.ID, !c.sub.Terminated
	switch {
	case c.mistake == change.WrongPause:
		awaited, err = s.replacePause(ctx, tx, c, command)
	case c.outcome.Result == resultCancelled:
		out.Termination, err = s.takeSaleBack(ctx, tx, c, command)
	default:
		out, err = s.replaceServices(ctx, tx, c, command)
	}
	if err != nil {
		return out, err
	}
	row.Successor, row.Termination = out.Successor, out.Termination
	return out, s.keepCorrection(ctx, tx, &row, c, awaited)
}

// giveCorrection passes what the customer pays less through the gate for give-aways.
func (s *service) giveCorrection(ctx context.Context, tx store.Tx, c *correction, id string) error {
	account, err := s.Core.Accounts.Account(ctx, tx, "subscription", c.sub.Account)
	if err != nil {
		return err
	}
	gift := giveaway.Gift{Kind: giveaway.Backdating, Source: giveaway.CorrectionOf(id), Account: account.ID,
		Subscription: c.sub.ID, Amount: max(-c.total, 0), Currency: account.Currency, Reason: c.Reason}
	if gift.Amount == 0 {
		return giveaway.Record(ctx, tx, s.Env, gift)
	}
	if c.freeFrom.IsZero() {
		return giveaway.Give(ctx, tx, s.Env, gift)
	}
	until := c.now
	if next := c.services[0].next; next != nil {
		until = time.Unix(next.Now, 0).AddDate(0, 0, -1)
	}
	if days := c.services[0].settlement.Paused; len(days) > 0 {
		until = days[len(days)-1].Arrived.Add(-time.Second)
	}
	used, err := db.Value[int64](ctx, tx, "count days with traffic", `SELECT count(*) FROM published.traffic_days
		WHERE subscription = $1 AND day BETWEEN $2::DATE AND $3::DATE AND (bytes_in > 0 OR bytes_out > 0)`,
		c.sub.ID, c.date(c.freeFrom), c.date(until))
	if err != nil {
		return err
	}
	if used > 0 {
		gift.Meets = giveaway.OverTraffic
		gift.Terms = fmt.Sprintf("a correction from %s, days with traffic: %d", c.date(c.freeFrom), used)
	}
	return giveaway.Give(ctx, tx, s.Env, gift)
}

// takeSaleBack terminates a service that should not have been sold, and frees its login.
func (s *service) takeSaleBack(ctx context.Context, tx store.Tx, c *correction, command string) (string, error) {
	if _, err := s.voidWrongOrders(ctx, tx, c); err != nil {
		return "", err
	}
	t, err := s.Termination.Start(ctx, tx, termination.Request{Subscriptions: []string{c.sub.ID}, Reason: "other",
		Note: c.Reason, Cause: orders.ByCorrection, Command: command})
	if err != nil {
		return "", err
	}
	return t.ID, corerows.RenameLogin(ctx, tx, c.sub.ID, formerLogin(c.sub.Login, s.NewID()))
}

// formerLogin is the login of a subscription that has given up its own. id is a random one.
func formerLogin(login, id string) string {
	const kept, suffix = 200, 6 // bytes of the login, and of the id
	return strings.ToValidUTF8(login[:min(len(login), kept)], "") + "~" + id[max(len(id)-suffix, 0):]
}

// replaceServices begins the new subscriptions before it ends the old one, so that add-ons and the credit limit stay.
func (s *service) replaceServices(ctx context.Context, tx store.Tx, c *correction, command string) (out change.Receipt, _ error) {
	void, err := s.voidWrongOrders(ctx, tx, c)
	if err != nil {
		return out, err
	}
	if c.sub.Terminated && c.hasNext() {
		if err := s.restoreCreditLimit(ctx, tx, c); err != nil {
			return out, err
		}
		if err := gateways.ResumeAutomaticPayment(ctx, tx, s.Env, c.sub.Account, c.at.Add(-time.Minute)); err != nil {
			return out, err
		}
	}
	for _, x := range c.services {
		if err := s.Termination.ChargeMore(ctx, tx, x.exitFee); err != nil {
			return out, err
		}
		if x.next == nil {
			continue
		}
		if x.successor, err = s.replace(ctx, tx, c, x, void); err != nil {
			return out, err
		}
	}
	out.Successor = c.services[0].successor
	if !c.sub.Terminated {
		end := feed.Order{ID: command, Subscription: c.sub.ID, Action: feed.ActionTerminate}
		if _, err := s.place(ctx, tx, &change.Request{Order: end, Cause: orders.ByCorrection}); err != nil {
			return out, err
		}
	}
	for _, p := range c.away {
		p.Subscription = out.Successor
		if _, err := s.place(ctx, tx, new(change.Pause(p))); err != nil {
			return out, err
		}
	}
	if c.later == nil {
		return out, nil
	}
	user, _ := access.PrincipalFrom(ctx)
	c.later.Subscription = out.Successor
	made, err := s.makeChange(ctx, tx, &api.Call{User: user}, *c.later)
	out.SalesOrder, out.ScheduledAt = made.Order, made.ScheduledAt
	return out, err
}

// replace creates the subscription that takes a service's place, and gives it all that belongs to the service.
func (s *service) replace(ctx context.Context, tx store.Tx, c *correction, x *corrected, void []string) (string, error) {
	old := &x.old
	next := accounts.NewSubscription{
		ID: s.NewID(), Account: old.Account, Home: old.Home, Login: old.Login, Offering: x.next.Plan.ID,
		Address: old.Address, Birthday: old.Birthday,
		Replaces: &accounts.Replaced{Subscription: *old, WithPromotion: x.next.State.Promotion},
	}
	if old.Since != 0 {
		next.Since = time.Unix(old.Since, 0).UTC().Format(time.RFC3339)
	}
	if !x.plain {
		next.FirstDay = x.next.Now
		continued := contract.Continue(*x.next, old.ID)
		if continued.Joined = x.joined; c.mistake == change.WrongChange {
			continued.Changed = c.at.Unix()
		}
		if err := regionsettings.Put(ctx, s.Env, tx, timeline.ContinuedRef(next.ID), continued); err != nil {
			return "", err
		}
	}
	if err := care.PassDiscounts(ctx, tx, s.Env, old, next.ID); err != nil {
		return "", err
	}
	if err := s.passPromotions(ctx, tx, c, x, next.ID); err != nil {
		return "", err
	}
	if err := s.vacate(ctx, tx, old, next.ID); err != nil {
		return "", err
	}
	_, err := s.Core.Accounts.SubscribeTx(context.WithValue(ctx, selling{}, true), tx, []accounts.NewSubscription{next})
	if err != nil {
		return "", err
	}
	if err := s.passBelongings(ctx, tx, c, old.ID, next.ID, void); err != nil || x.termFrom.IsZero() {
		return next.ID, err
	}
	return next.ID, s.beginTerm(ctx, tx, next.ID, x.termFrom)
}

// vacate frees a subscription's login and fixed address for the next one.
func (s *service) vacate(ctx context.Context, tx store.Tx, old *accounts.Subscription, next string) error {
	if err := corerows.RenameLogin(ctx, tx, old.ID, formerLogin(old.Login, next)); err != nil || old.Address == "" {
		return err
	}
	if !old.Terminated {
		_, _, err := s.Core.Accounts.SetAddressTx(ctx, tx, accounts.NewAddress{Subscription: old.ID})
		return err
	}
	freed := *old // its region has freed the address already
	freed.Address = ""
	return s.DB.Accounts(tx).SaveAddress(ctx, freed)
}

// passPromotions gives the new subscription the records of the old one's promotions, and sells it that of the right plan.
func (s *service) passPromotions(ctx context.Context, tx store.Tx, c *correction, x *corrected, next string) error {
	if x.sold {
		offer, err := s.offerOf(ctx, tx, c)
		if err != nil {
			return err
		}
		offer.ID = "subscription/" + next
		if _, err := s.Core.Accounts.SellPromotionTx(ctx, tx, offer, next, ""); err != nil {
			return err
		}
	}
	records, err := s.Core.Accounts.Promotions(tx)
	if err != nil {
		return err
	}
	sales, err := s.promotionSales(ctx, tx, &x.old)
	if err != nil {
		return err
	}
	for _, sale := range sales {
		sale.Subscription = next
		if err := records.SavePromotionSale(ctx, sale); err != nil {
			return err
		}
	}
	return nil
}

func (s *service) passBelongings(ctx context.Context, tx store.Tx, c *correction, from, to string, void []string) error {
	if err := s.Termination.Continue(ctx, tx, c.sub.Account, from, to, void); err != nil {
		return err
	}
	_, err := db.Exec(ctx, tx, "pass minimum terms on", `UPDATE sales_orders SET subscription = $3
		WHERE customer = $1 AND subscription = $2 AND term_ends_at IS NOT NULL`, c.customer, from, to)
	if err != nil {
		return err
	}
	if err := equipment.PassRentals(ctx, tx, from, to); err != nil {
		return err
	}
	all := []string{loginrule.Circuit, loginrule.Remote, loginrule.Port, loginrule.MAC, loginrule.IMSI, loginrule.MSISDN, loginrule.Alias}
	if err := loginrules.PassIdentifiers(ctx, s.Env, tx, from, to, all); err != nil {
		return err
	}
	if err := s.Customers.PassServiceFields(ctx, tx, from, to, true); err != nil {
		return err
	}
	return s.passSettings(ctx, tx, from, to, reply.KindSubscription, loginrule.KindBinding, loginrule.KindHandover)
}

// passSettings copies some kinds of a subscription's settings for all regions.
func (s *service) passSettings(ctx context.Context, tx store.Tx, from, to string, kinds ...feed.SettingKind) error {
	for _, kind := range kinds {
		value, err := regionsettings.Get[json.RawMessage](ctx, tx, regionsettings.Ref{Kind: kind, Key: from})
		if err == nil && value != nil {
			err = regionsettings.Put(ctx, s.Env, tx, regionsettings.Ref{Kind: kind, Key: to}, *value)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// voidWrongOrders withdraws the promotion, the contract and the minimum term that a wrong sale or plan change has
// brought, and returns the orders of those terms. A term that a clerk has agreed stays with a service that goes on.
func (s *service) voidWrongOrders(ctx context.Context, tx store.Tx, c *correction) (void []string, _ error) {
	if c.mistake == change.WrongEnd {
		return nil, nil
	}
	next := c.services[0].next
	sales, err := s.promotionSales(ctx, tx, &c.sub)
	if err != nil {
		return nil, err
	}
	for _, sale := range sales {
		wrong := sale.Offering == c.sub.Offering && sale.Command == c.order.ID
		if wrong && (next == nil || next.Plan.ID != sale.Offering) {
			if err := s.Core.Accounts.ReleasePromotionTx(ctx, tx, sale.ID); err != nil {
				return nil, err
			}
		}
	}
	ids, err := db.Values[string](ctx, tx, "find a service's terms", `SELECT id FROM sales_orders
		WHERE customer = $1 AND subscription = $2 AND term_ends_at IS NOT NULL`, c.customer, c.sub.ID)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		o, err := s.load(ctx, tx, access.Principal{}, id)
		if err != nil {
			return nil, err
		}
		wrong := c.mistake == change.WrongSale || o.Command == c.order.ID
		if !wrong || !o.Offered && c.mistake == change.WrongSale && next != nil {
			continue
		}
		if err := s.Contracts.Void(ctx, tx, id); err != nil {
			return nil, err
		}
		void = append(void, id)
	}
	_, err = db.Exec(ctx, tx, "withdraw minimum terms",
		`UPDATE sales_orders SET term_ends_at = NULL WHERE id = ANY($1::TEXT[])`, void)
	return void, err
}

// restoreCreditLimit gives an account the limit back that it lost with its last service.
func (s *service) restoreCreditLimit(ctx context.Context, tx store.Tx, c *correction) error {
	b, err := s.Core.Payments.BalanceTx(ctx, tx, c.sub.Account)
	if err != nil || !b.Postpaid || b.Limit > 0 {
		return err
	}
	lost, err := db.Values[money.Amount](ctx, tx, "read a withdrawn credit limit", `SELECT amount FROM published.claims
		WHERE account = $1 AND kind = $2 AND at_us >= $3 ORDER BY at_us DESC LIMIT 1`,
		c.sub.Account, string(buckets.LimitLowered), c.at.Add(-time.Minute).UnixMicro())
	if len(lost) == 0 {
		return err
	}
	limit := payments.CreditLimit{Account: c.sub.Account, Amount: lost[0], Postpaid: true, UsageOnly: b.UsageOnly}
	return s.Core.Payments.SetCreditLimitTx(ctx, tx, limit)
}
