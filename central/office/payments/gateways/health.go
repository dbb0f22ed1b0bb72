package gateways

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/payments/gateways/provider"
	"meridian/internal/pure/money"
)

// Values of CardGateway.Health.
const (
	healthWorking = "working"
	healthFailing = "failing"
	healthUnused  = "unused"
)

// Activities of a gateway. Each fails on its own, so that a good poll does not hide refused payments.
const (
	activityPayment = "payment"
	activityPoll    = "poll"
	activityWebhook = "webhook"
)

const (
	// testTimeout ends a test before the request's own time limit does.
	testTimeout = 8 * time.Second
	// failureGap bounds the writes that rejected webhooks cause, which anybody can send.
	failureGap = time.Minute
)

// outcome is how an activity last went.
type outcome struct {
	Gateway, Activity, Error string
	Failing                  bool
	FailedAt                 *time.Time
}

const selectHealth = `SELECT gateway, activity, failing, error, failed_at FROM card_health `

// withHealth adds the newest error that lasts, or else the newest of all.
func withHealth(g CardGateway, outcomes []outcome) CardGateway {
	var worked, failing bool
	for _, o := range outcomes {
		if o.Gateway != g.ID {
			continue
		}
		if o.FailedAt != nil && (o.Failing && !failing || o.Failing == failing && o.FailedAt.After(g.LastErrorAt)) {
			g.LastError, g.LastErrorAt = o.Error, o.FailedAt.UTC()
		}
		worked, failing = true, failing || o.Failing
	}
	switch {
	case failing:
		g.Health = healthFailing
	case worked:
		g.Health = healthWorking
	default:
		g.Health = healthUnused
	}
	return g
}

func errorText(err error) string {
	return strings.ToValidUTF8(strings.ReplaceAll(fmt.Sprintf("%.500s", err.Error()), "\x00", ""), "")
}

// observe stores how an activity went. It writes nothing while all goes well.
func (s *service) observe(ctx context.Context, gateway, activity string, failure error) {
	if errors.Is(ctx.Err(), context.Canceled) { // the payer has left, or the server stops
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Second)
	defer cancel()
	err := s.DB.Do(ctx, "cards.health", func(ctx context.Context, tx store.Tx) error {
		last, err := db.Row[outcome](ctx, tx, "read a gateway's health", selectHealth+`WHERE gateway = $1 AND activity = $2`, gateway, activity)
		switch {
		case errors.Is(err, store.ErrNotFound):
		case err != nil:
			return err
		case failure == nil && !last.Failing:
			return nil
		case failure != nil && last.Failing && activity == activityWebhook && s.Now().Sub(*last.FailedAt) < failureGap:
			return nil
		}
		if failure != nil {
			last.Error, last.FailedAt = errorText(failure), new(s.Now())
		}
		_, err = db.Exec(ctx, tx, "store a gateway's health",
			`INSERT INTO card_health (gateway, activity, failing, error, failed_at) VALUES ($1, $2, $3, $4, $5)
			ON CONFLICT (gateway, activity) DO UPDATE SET failing = excluded.failing, error = excluded.error, failed_at = excluded.failed_at`,
			gateway, activity, failure != nil, last.Error, last.FailedAt)
		return err
	})
	if err != nil {
		s.Log.Warn("a card gateway's health was not stored", "gateway", gateway, "error", err)
	}
}

func (s *service) loadGateway(ctx context.Context, id string) (gateway, error) {
	return store.Read(ctx, s.DB, "cards.gateway", func(ctx context.Context, tx store.Tx) (gateway, error) { return s.gateway(ctx, tx, id) })
}

// CardGatewayTest is the result of a gateway's test.
type CardGatewayTest struct {
	OK    bool   `json:"ok"`
	Error string `json:"error,omitempty"`
}

type byGateway struct {
	ID string `json:"-" path:"id"`
}

// test cannot prove the webhook's address and secret, so it leaves the health of webhooks as it is.
func (s *service) test(ctx context.Context, _ *api.Call, in byGateway) (CardGatewayTest, error) {
	g, err := s.loadGateway(ctx, in.ID)
	if err != nil {
		return CardGatewayTest{}, err
	}
	if _, can := s.provider(g).(provider.Tester); !can && !s.simulated(g) {
		return CardGatewayTest{Error: "this kind of gateway has no test: make a small payment instead"}, nil
	}
	failure := s.try(ctx, g)
	s.observe(ctx, g.ID, activityPayment, failure)
	if failure != nil {
		return CardGatewayTest{Error: errorText(failure)}, nil //nolint:nilerr // the failure is the result
	}
	s.observe(ctx, g.ID, activityPoll, nil)
	return CardGatewayTest{OK: true}, nil
}

func (s *service) try(ctx context.Context, g gateway) error {
	tester, ok := s.provider(g).(provider.Tester)
	switch {
	case !s.admitted(g):
		return errors.New("the gateway takes no real money: give a live key")
	case s.PublicURL(payPath) == "":
		return errors.New("the centre has no public address: enter it under Settings (public_url)")
	case !ok:
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, testTimeout)
	defer cancel()
	id := rand.Text()
	order := s.order(link{ID: id, Gateway: g.ID, Amount: 10 * money.Micro, Currency: cmp.Or(g.Currency, s.Installation.Currency)}, id)
	order.Description = "Connection test"
	return tester.Test(ctx, order)
}
