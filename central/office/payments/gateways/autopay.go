package gateways

import (
	"context"
	"errors"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/payments/gateways/provider"
	"meridian/internal/pure/money"
)

const (
	runJob     = "cards.run"
	chargeJob  = "cards.charge"
	sealedCard = "saved card"

	day         = 24 * time.Hour
	maxTries    = 3                 // for one invoice with one card
	retryAfter  = 3*day - time.Hour // a daily run may start a little earlier than the last
	cardsInStep = 20
)

// SavedCard says that a gateway keeps a card for an account.
type SavedCard struct {
	Gateway string    `json:"gateway"`
	SavedAt time.Time `json:"saved_at"`
	EndedAt time.Time `db:"-" doc:"Since then it is not used, because the last service was terminated." json:"ended_at,omitzero"`

	TopUp      string `doc:"Charged when a prepaid balance is less than top_up_below." json:"top_up,omitempty" needs:"money:read"`
	TopUpBelow string `json:"top_up_below,omitempty" needs:"money:read"`
}

type card struct {
	SavedCard
	Account string
	Sealed  []byte

	Threshold, Refill money.Amount // of top-ups; there are none if Threshold is zero
}

func (c card) public() SavedCard {
	if c.Threshold > 0 {
		c.TopUp, c.TopUpBelow = c.Refill.String(), c.Threshold.String()
	}
	return c.SavedCard
}

const selectCards = `SELECT account, gateway, sealed, saved_at, top_up_below AS threshold, top_up_amount AS refill
	FROM card_tokens `

// readCard returns the zero card if the account has none.
func readCard(ctx context.Context, tx store.Tx, account string) (card, error) {
	c, err := db.Row[card](ctx, tx, "read a saved card", selectCards+`WHERE account = $1`, account)
	if errors.Is(err, store.ErrNotFound) {
		return card{}, nil
	}
	return c, err
}

func (s *service) saveCard(ctx context.Context, tx store.Tx, l link, token string) error {
	sealed, err := s.DataKey.Seal(sealedCard, l.Account, []byte(token))
	if err != nil {
		return err
	}
	if err := s.recordCardEnd(ctx, tx, l.Account); err != nil {
		return err
	}
	if err := s.dropEndedCard(ctx, tx, l.Account); err != nil {
		return err
	}
	if _, err := db.Exec(ctx, tx, "save a card", `INSERT INTO card_tokens (account, gateway, sealed, saved_at,
		top_up_below, top_up_amount) VALUES ($1, $2, $3, $4, $5, $6)
		ON CONFLICT (account) DO UPDATE SET gateway = excluded.gateway, sealed = excluded.sealed, saved_at = excluded.saved_at,
			top_up_below = excluded.top_up_below, top_up_amount = excluded.top_up_amount`,
		l.Account, l.Gateway, sealed, s.Now(), int64(l.TopUpBelow), int64(l.Amount)); err != nil {
		return err
	}
	// A repeated notice must not bring back a card that was removed.
	if _, err := db.Exec(ctx, tx, "use up an offer to save a card", `UPDATE card_links SET save_card = false WHERE id = $1`, l.ID); err != nil {
		return err
	}
	return s.Events.Emit(ctx, tx, events.Event{Kind: EventCardSaved, Account: l.Account, Data: map[string]string{"gateway": l.Gateway}})
}

func (s *service) removeCard(ctx context.Context, tx store.Tx, account string) error {
	if err := s.endCard(ctx, tx, account); err != nil {
		return err
	}
	if _, err := db.Exec(ctx, tx, "remove a saved card", `DELETE FROM card_tokens WHERE account = $1`, account); err != nil {
		return err
	}
	return s.dropEndedCard(ctx, tx, account)
}

// endCard announces the end of an account's card. It also withdraws the offers of earlier links, whose payment would
// bring a card back.
func (s *service) endCard(ctx context.Context, tx store.Tx, account string) error {
	if err := s.recordCardEnd(ctx, tx, account); err != nil {
		return err
	}
	if _, err := db.Exec(ctx, tx, "withdraw offers to save a card", `UPDATE card_links SET save_card = false
		WHERE account = $1 AND save_card`, account); err != nil {
		return err
	}
	c, err := readCard(ctx, tx, account)
	if err != nil || c.Account == "" {
		return err
	}
	removed := events.Event{Kind: EventCardRemoved, Account: account, Data: map[string]string{"gateway": c.Gateway}}
	return s.Events.Emit(ctx, tx, removed)
}

func (s *service) removeCardRoute(ctx context.Context, tx store.Tx, c *api.Call, in byAccount) (CardPayments, error) {
	c.Object = "account/" + in.Account
	if err := s.removeCard(ctx, tx, in.Account); err != nil {
		return CardPayments{}, err
	}
	return s.overview(ctx, tx, nil, in)
}

const ofCustomer = `account IN (SELECT id FROM published.accounts WHERE customer = $1)`

func exportCustomer(ctx context.Context, tx store.Tx, customer string) (any, error) {
	cards, err := db.Rows[card](ctx, tx, "export saved cards", selectCards+`WHERE `+ofCustomer+` ORDER BY account`, customer)
	if err != nil {
		return nil, err
	}
	ended, err := endedCards(ctx, tx, ofCustomer, customer)
	return append(db.Column(cards, card.public), ended...), err
}

func eraseCustomer(ctx context.Context, tx store.Tx, customer string) error {
	for _, table := range []string{"card_tokens", "ended_card_tokens"} {
		if _, err := db.Exec(ctx, tx, "erase saved cards", `DELETE FROM `+table+` WHERE `+ofCustomer, customer); err != nil {
			return err
		}
	}
	_, err := db.Exec(ctx, tx, "close payment links", `UPDATE card_links SET save_card = false, checkout_url = '',
		state = CASE WHEN state = 'open' THEN 'cancelled' ELSE state END WHERE `+ofCustomer, customer)
	return err
}

func (s *service) jobs() {
	s.Jobs.Schedule(jobs.Kind{Name: runJob, Run: jobs.Steps(s.run)}, jobs.Every(day))
	s.Jobs.Register(jobs.Kind{Name: chargeJob, Run: s.charge})
	s.Jobs.Register(jobs.Kind{Name: closeJob, Run: s.closeUnwanted})
	s.Jobs.ScheduleChore(jobs.Kind{Name: pollJob, Run: s.poll}, jobs.Every(pollEvery)) // a sandbox has no gateway to ask
}

// CardRun is a search for invoices to charge.
type CardRun struct {
	Job string `doc:"It starts one further job for each charge." json:"job"`
}

func (s *service) startRun(ctx context.Context, tx store.Tx, _ *api.Call, _ struct{}) (CardRun, error) {
	ids, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: runJob})
	if err != nil {
		return CardRun{}, err
	}
	return CardRun{Job: ids[0]}, nil
}

func (s *service) run(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
	cards, err := db.Rows[card](ctx, tx, "list saved cards", selectCards+`WHERE account > $1 ORDER BY account LIMIT $2`, p.Checkpoint, cardsInStep)
	if err != nil {
		return err
	}
	for _, c := range cards {
		if err := s.plan(ctx, tx, c); err != nil {
			return err
		}
		if err := s.planTopUp(ctx, tx, c); err != nil {
			return err
		}
		p.Checkpoint, p.Done = c.Account, p.Done+1
	}
	if p.Finished = len(cards) < cardsInStep; p.Finished {
		return s.forgetEndedCards(ctx, tx)
	}
	return nil
}

// plan stores an automatic payment for each due invoice of a card's account. Its id is the charge's idempotency key.
// An invoice that is too small to charge is carried over to the next one, whose surplus settles the oldest open items.
func (s *service) plan(ctx context.Context, tx store.Tx, c card) error {
	open, err := openInvoices(ctx, tx, c.Account)
	if err != nil || len(open) == 0 {
		return err
	}
	g, err := s.gateway(ctx, tx, c.Gateway)
	if err != nil || !s.usable(g) {
		return err
	}
	earlier, err := db.Rows[link](ctx, tx, "list earlier card payments", selectLinks+`WHERE account = $1 AND (automatic OR state = 'paid')`, c.Account)
	if err != nil {
		return err
	}
	now := s.Now()
	disputed, err := s.disputed(ctx, tx, c.Account)
	if err != nil {
		return err
	}
	least, err := s.leastCharge(ctx, tx, g, c.Account, open[0].Currency)
	if err != nil {
		return err
	}
	var carried money.Amount
	mayCarry := !slices.ContainsFunc(earlier, func(l link) bool { return l.State == stateOpen }) // that one may carry it already
	for _, v := range open {
		// The card holder has agreed to pay invoices. A chargeback above all must not be taken again.
		if !v.Kind.IsDocument() || v.Due.After(now) || slices.Contains(disputed, v.ID) || !mayCharge(earlier, v.ID, c, now) {
			mayCarry = false // a surplus would pay this item
			continue
		}
		l := link{Gateway: g.ID, Account: c.Account, Invoice: v.ID, InvoiceNumber: v.Number, Currency: v.Currency, Automatic: true,
			Amount: roundUp(v.Open+carried, s.provider(g).Step(v.Currency))}
		if l.Amount < least {
			if mayCarry {
				carried += v.Open
			}
			continue
		}
		if err := s.enqueue(ctx, tx, l); err != nil {
			return err
		}
		carried = 0
	}
	return nil
}

// leastCharge is the gateway's minimum. That of a converted currency is known only from the amounts that it has refused.
func (s *service) leastCharge(ctx context.Context, tx store.Tx, g gateway, account string, c money.Currency) (money.Amount, error) {
	refused, err := db.Value[int64](ctx, tx, "find amounts that were too small", `SELECT coalesce(max(amount), 0) FROM card_links
		WHERE account = $1 AND gateway = $2 AND reason = $3`, account, g.ID, provider.TooSmall)
	return max(minimum(g, c), money.Amount(refused)+s.provider(g).Step(c)), err
}

func (s *service) disputed(ctx context.Context, tx store.Tx, account string) ([]string, error) {
	return db.Values[string](ctx, tx, "list disputed invoices", `SELECT invoice FROM collection_holds
		WHERE account = $1 AND released_at IS NULL AND (last_day IS NULL OR last_day >= $2::DATE)`, account, s.Now().Add(-day).UTC().Format(time.DateOnly))
}

// enqueue stores an automatic payment and the job that sends it.
func (s *service) enqueue(ctx context.Context, tx store.Tx, l link) error {
	if err := s.addLink(ctx, tx, &l); err != nil {
		return err
	}
	if err := addCheckout(ctx, tx, l, l.ID); err != nil {
		return err
	}
	_, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: chargeJob, Args: l.ID})
	return err
}

// mayCharge refuses an invoice whose charge is under way or unknown, or was paid: a refund must not be taken again.
func mayCharge(earlier []link, invoice string, c card, now time.Time) bool {
	tries := 0
	for _, l := range earlier {
		switch {
		case l.Invoice != invoice:
		case l.State == stateOpen || l.State == statePaid:
			return false
		case l.State == stateDeclined && !l.CreatedAt.Before(c.SavedAt):
			if tries++; now.Sub(l.CreatedAt) < retryAfter {
				return false
			}
		}
	}
	return tries < maxTries
}

// charge sends one automatic payment. After an error or a crash it is repeated with the same idempotency key.
func (s *service) charge(ctx context.Context, r *jobs.Run) error {
	var id string
	if err := r.Decode(&id); err != nil {
		return err
	}
	type plan struct {
		link    link
		gateway gateway
		token   []byte // nil if nothing is to be sent
	}
	p, err := store.Run(ctx, s.DB, "cards.charge", func(ctx context.Context, tx store.Tx) (p plan, err error) {
		if p.link, err = readLink(ctx, tx, id); err != nil || p.link.State != stateOpen || s.Now().Sub(p.link.CreatedAt) > provider.ChargeWindow {
			return p, err
		}
		if p.gateway, err = s.gateway(ctx, tx, p.link.Gateway); err == nil {
			p.token, err = s.tokenFor(ctx, tx, p.link, p.gateway, r.Attempt == 1)
		}
		return p, err
	})
	charger, ok := s.provider(p.gateway).(provider.Charger)
	if err != nil || p.token == nil || !ok {
		return err
	}
	n, err := charger.Charge(ctx, s.order(p.link, id), string(p.token))
	s.observe(ctx, p.gateway.ID, activityPayment, err)
	if err != nil {
		return err
	}
	if s.simulated(p.gateway) {
		return s.bookTest(ctx, p.link, n, string(p.token) == testToken+dispute)
	}
	return s.bookCharge(ctx, p.link, n)
}

// bookCharge books the gateway's answer about an automatic payment.
func (s *service) bookCharge(ctx context.Context, l link, n provider.Notice) error {
	if n.Kind == "" {
		return s.markCharge(ctx, l.ID, stateOpen, reasonProcessing)
	}
	return s.book(ctx, l.Gateway, n)
}

// markCharge changes an automatic payment, unless a webhook has decided it meanwhile.
func (s *service) markCharge(ctx context.Context, id, state, reason string) error {
	return s.DB.Do(ctx, "cards.mark", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "change an automatic payment", `UPDATE card_links SET state = $2, reason = $3
			WHERE id = $1 AND state = 'open'`, id, state, reason)
		return err
	})
}

// wanted says whether the invoice is still unpaid, or the top-up still needed.
func (s *service) wanted(ctx context.Context, tx store.Tx, l link, g gateway, c card) (bool, error) {
	if l.Invoice == "" {
		needed, err := s.needsTopUp(ctx, tx, c)
		return needed && c.Refill == l.Amount, err
	}
	least, err := s.leastCharge(ctx, tx, g, l.Account, l.Currency)
	if err != nil {
		return false, err
	}
	open, err := openInvoices(ctx, tx, l.Account)
	var carried money.Amount
	for _, v := range open {
		if v.ID == l.Invoice {
			return roundUp(v.Open+carried, s.provider(g).Step(l.Currency)) >= l.Amount, err
		}
		if v.Open < least {
			carried += v.Open
		}
	}
	return false, err
}

// tokenFor returns nil if the charge is no longer wanted. Only before the first attempt is it then certain that no
// money was taken. Later the payment stays open for the gateway's webhook, or for the poll.
func (s *service) tokenFor(ctx context.Context, tx store.Tx, l link, g gateway, first bool) ([]byte, error) {
	c, err := readCard(ctx, tx, l.Account)
	if err != nil {
		return nil, err
	}
	wanted, err := s.wanted(ctx, tx, l, g, c)
	switch {
	case err != nil:
		return nil, err
	case c.Gateway == g.ID && s.usable(g) && wanted:
		return s.DataKey.Open(sealedCard, c.Account, c.Sealed)
	case first:
		return nil, setState(ctx, tx, l.ID, stateCancelled, "")
	}
	return nil, nil
}
