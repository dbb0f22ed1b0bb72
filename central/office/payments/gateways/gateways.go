// Package gateways takes card payments on the hosted pages of gateways. See docs/office/cards.md.
//
// Staff create a link. When the payer follows it, a checkout is opened at the gateway. Only the gateway's verified
// notice, or its answer to an automatic charge, moves money. Package provider holds the gateways' protocols.
package gateways

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"regexp"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/central/office/payments/bank"
	"meridian/central/office/payments/gateways/provider"
	"meridian/central/office/payments/intake"
	"meridian/central/office/platform/outbox"
	"meridian/internal/pure/money"
	"meridian/internal/send/webhook"
)

// Events. The data of each has gateway.
const (
	EventDeclined    events.Kind = "card.declined" // an automatic payment; data: reason, number (of the invoice), final
	EventCardSaved   events.Kind = "card.saved"
	EventCardRemoved events.Kind = "card.removed"
)

const (
	channelPrefix = "card." // followed by the gateway's id
	callTimeout   = 20 * time.Second
	sealedGateway = "card gateway"
)

type service struct {
	*feature.Env
	intake *intake.Service
	people *records.Service
	guard  webhook.Guard
	client *http.Client
}

// Register adds the routes, pages and jobs.
func Register(env *feature.Env, c *records.Service, payments *intake.Service) {
	s := &service{Env: env, intake: payments, people: c, guard: outbox.Guard(env)}
	s.client = s.guard.Client(callTimeout)
	env.API.Enum("card-gateways", db.Column(allKinds(), func(k provider.Gateway) string { return k.Kind }))
	s.routes()
	s.publicRoutes()
	s.jobs()
	s.holdAfterRestore()
	registerPages(env.Console)
	c.Hold(records.Holder{Name: "cards", Export: exportCustomer, Erase: eraseCustomer})
}

// CardGateway is a merchant account at a gateway, without its secrets.
type CardGateway struct {
	ID         string         `doc:"Its payments have the channel card.ID." json:"id"`
	Kind       string         `enum:"@card-gateways" json:"kind"`
	Name       string         `json:"name,omitempty" maxLength:"100"`
	Currency   money.Currency `doc:"The only currency that it takes. Default: any." json:"currency,omitempty"`
	Disabled   bool           `doc:"No new payment starts. Webhooks are still booked." json:"disabled,omitempty"`
	MerchantID string         `doc:"The id of the shop or the integration, if the gateway needs one." json:"merchant_id,omitempty"`
	PublicKey  string         `doc:"If the gateway needs one." json:"public_key,omitempty" maxLength:"500"`
	APIURL     string         `doc:"Replaces the address of the gateway's API." json:"api_url,omitempty"`
	WebhookURL string         `doc:"The address to enter at the gateway. Ignored in a request." json:"webhook_url,omitempty"`
	ReceiptVAT string         `doc:"Send fiscal receipts, with this VAT on top-ups. An invoice has its own rates. Default: no receipts." enum:"none,0,5,7,10,20,22" json:"receipt_vat,omitempty"`
	TaxSystem  string         `doc:"The code that receipts state, for a cash register with several tax systems." enum:"1,2,3,4,5,6" json:"tax_system,omitempty"`

	Health      string    `doc:"In the list. Ignored in a request." enum:"working,failing,unused" json:"health,omitempty"`
	LastError   string    `doc:"In the list. Ignored in a request." json:"last_error,omitempty"`
	LastErrorAt time.Time `json:"last_error_at,omitzero"`
}

type saveGatewayRequest struct {
	CardGateway
	SecretKey     string `doc:"Leave it out to keep the stored one." json:"secret_key,omitempty" maxLength:"500"`
	WebhookSecret string `doc:"The secret that signs webhooks. Leave it out to keep the stored one." json:"webhook_secret,omitempty" maxLength:"500"`
	APIKey        string `doc:"A second key, with which lost callbacks are found. Leave it out to keep the stored one." json:"api_key,omitempty" maxLength:"1000"`
	PayoutAccount string `doc:"A bank account from which the gateway pays out. It is added to the payment agents." json:"payout_account,omitempty" maxLength:"200"`
}

func (in saveGatewayRequest) settings() provider.Settings {
	return provider.Settings{
		APIURL: in.APIURL, SecretKey: in.SecretKey, WebhookSecret: in.WebhookSecret, MerchantID: in.MerchantID,
		PublicKey: in.PublicKey, APIKey: in.APIKey, ReceiptVAT: in.ReceiptVAT, TaxSystem: in.TaxSystem,
	}
}

type gateway struct {
	CardGateway
	Sealed   []byte
	PolledAt *time.Time // nil until a gateway of an earlier version is first polled
	settings provider.Settings
}

const selectGateways = `SELECT id, kind, name, currency, disabled, sealed, polled_at FROM card_gateways `

func (s *service) unseal(g *gateway) error {
	plain, err := s.DataKey.Open(sealedGateway, g.ID, g.Sealed)
	if err == nil {
		err = json.Unmarshal(plain, &g.settings)
	}
	g.MerchantID, g.PublicKey, g.APIURL, g.WebhookURL = g.settings.MerchantID, g.settings.PublicKey, g.settings.APIURL, s.PublicURL(webhookPath+g.ID)
	g.ReceiptVAT, g.TaxSystem = g.settings.ReceiptVAT, g.settings.TaxSystem
	return err
}

var (
	gatewayID = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,29}$`)
	number    = regexp.MustCompile(`^[1-9][0-9]{0,17}$`)
)

func (s *service) gateway(ctx context.Context, tx store.Tx, id string) (g gateway, err error) {
	err = store.ErrNotFound
	if gatewayID.MatchString(id) {
		g, err = db.Row[gateway](ctx, tx, "read a card gateway", selectGateways+`WHERE id = $1`, id)
	}
	if errors.Is(err, store.ErrNotFound) {
		return g, fault.Missing("gateway", id, "the card gateway", "choose one from the list of card gateways")
	} else if err != nil {
		return g, err
	}
	err = s.unseal(&g)
	return g, err
}

// usable says whether a new payment may start.
func (s *service) usable(g gateway) bool {
	return !g.Disabled && s.admitted(g)
}

// admitted is false for a gateway that takes no real money, unless this is a test installation.
func (s *service) admitted(g gateway) bool {
	return s.Outside.TestGateway || kindOf(g.Kind).Kind != kindTest && !isTestKey(g.Kind, g.settings.SecretKey)
}

// provider returns the test gateway for every gateway of a sandbox.
func (s *service) provider(g gateway) provider.Provider {
	if s.Sandbox != nil && g.Kind != kindTest {
		return testGateway{step: s.ownProvider(g).Step}
	}
	return s.ownProvider(g)
}

func (s *service) ownProvider(g gateway) provider.Provider {
	cfg := provider.Config{Settings: g.settings, Client: s.client, Now: s.Wall, AllowTest: s.Outside.TestGateway}
	return kindOf(g.Kind).New(cfg)
}

func (s *service) savesCards(g gateway) bool {
	_, ok := s.provider(g).(provider.Charger)
	return ok
}

// minimum is the least amount that a gateway is known to take, also in a sandbox.
func minimum(g gateway, c money.Currency) money.Amount {
	if least := kindOf(g.Kind).Minimum; least != nil {
		return least(c)
	}
	return 0
}

func (s *service) allGateways(ctx context.Context, tx store.Tx) ([]gateway, error) {
	list, err := db.Rows[gateway](ctx, tx, "list card gateways", selectGateways+`WHERE id > '' ORDER BY id`)
	if err != nil {
		return nil, err
	}
	for i := range list {
		if err := s.unseal(&list[i]); err != nil {
			return nil, err
		}
	}
	return list, nil
}

func (s *service) listGateways(ctx context.Context, tx store.Tx, _ *api.Call, in api.Page) (api.List[CardGateway], error) {
	var after string
	if err := db.ParseCursor(in.After, &after); err != nil {
		return api.List[CardGateway]{}, err
	}
	list, err := s.allGateways(ctx, tx)
	if err != nil {
		return api.List[CardGateway]{}, err
	}
	outcomes, err := db.Rows[outcome](ctx, tx, "read the gateways' health", selectHealth+`WHERE gateway > $1 ORDER BY gateway, activity`, after)
	var out []CardGateway
	for _, g := range list {
		if g.ID > after {
			out = append(out, withHealth(g.CardGateway, outcomes))
		}
	}
	return api.ListOf(out, in.Limit, func(g CardGateway) string { return db.Cursor(g.ID) }), err
}

func (s *service) checkGateway(in saveGatewayRequest) error {
	var c fault.Collector
	const testRemedy = "use a live gateway, or set test_gateway on a test installation"
	c.Need(gatewayID.MatchString(in.ID), "id", in.ID, "this is not a gateway's id",
		"use 1 to 30 small letters, digits and hyphens, such as cards")
	c.Need(in.Currency == "" || in.Currency.Validate() == nil, "currency", string(in.Currency),
		"this is not a currency", "give a code such as EUR, or leave it out")
	c.Need(in.Kind != kindTest || s.Outside.TestGateway || in.Disabled, "kind", in.Kind, "the test gateway is off", testRemedy)
	c.Need(in.Kind == kindTest || in.SecretKey != "", "secret_key", "", "the secret key is missing", copySecret)
	c.Need(!isTestKey(in.Kind, in.SecretKey) || s.Outside.TestGateway ||
		in.Disabled, "secret_key", "", "a test key would credit accounts without money", testRemedy)
	checkFields(&c, in.Kind, in.settings())
	if in.APIURL != "" {
		if err := s.guard.CheckURL(in.APIURL); err != nil {
			c.Add(fault.Bad("api_url", "", err.Error(), "leave it out, or give the gateway's own address"))
		}
		c.Need(strings.HasPrefix(in.APIURL, "https://") || s.Outside.TestGateway, "api_url", "",
			"the secret key would travel unencrypted", "give an https:// address")
	}
	return c.Err()
}

func (s *service) saveGateway(ctx context.Context, tx store.Tx, c *api.Call, in saveGatewayRequest) (CardGateway, error) {
	in.APIURL, in.Name = strings.TrimRight(in.APIURL, "/"), cmp.Or(strings.TrimSpace(in.Name), in.ID)
	in.Health, in.LastError, in.LastErrorAt = "", "", time.Time{}
	old, err := s.gateway(ctx, tx, in.ID)
	switch {
	case fault.Is(err, fault.NotFound):
	case err != nil:
		return CardGateway{}, err
	case old.Kind != in.Kind:
		return CardGateway{}, fault.New(fault.Conflict, "kind", in.Kind, "a gateway's kind cannot change", "add a gateway with another id")
	default:
		c.Before = old.CardGateway
		if old.APIURL == in.APIURL { // stored secrets never go to a new address
			in.SecretKey, in.WebhookSecret = cmp.Or(in.SecretKey, old.settings.SecretKey), cmp.Or(in.WebhookSecret, old.settings.WebhookSecret)
			in.APIKey = cmp.Or(in.APIKey, old.settings.APIKey)
		}
	}
	if err := s.checkGateway(in); err != nil {
		return CardGateway{}, err
	}
	settings := in.settings()
	if settings != old.settings {
		if _, err := db.Exec(ctx, tx, "forget a gateway's health", `DELETE FROM card_health WHERE gateway = $1`, in.ID); err != nil {
			return CardGateway{}, err
		}
	}
	plain, err := json.Marshal(settings) //nolint:gosec // sealed below
	if err != nil {
		return CardGateway{}, err
	}
	sealed, err := s.DataKey.Seal(sealedGateway, in.ID, plain)
	if err != nil {
		return CardGateway{}, err
	}
	if in.PayoutAccount != "" {
		if err := bank.AddAgent(ctx, tx, s.Env, bank.NewAgent{Name: in.Name, BankAccount: in.PayoutAccount}); fault.Is(err, fault.Invalid) {
			return CardGateway{}, fault.Bad("payout_account", "", "this is not a bank account", "copy it from one of the gateway's transfers")
		} else if err != nil {
			return CardGateway{}, err
		}
	}
	_, err = db.Exec(ctx, tx, "store a card gateway", `INSERT INTO card_gateways (id, kind, name, currency, disabled,
		sealed, polled_at) VALUES ($1, $2, $3, $4, $5, $6, $7)
		ON CONFLICT (id) DO UPDATE SET name = excluded.name, currency = excluded.currency, disabled = excluded.disabled, sealed = excluded.sealed`,
		in.ID, in.Kind, in.Name, string(in.Currency), in.Disabled, sealed, s.Wall())
	c.Object, in.WebhookURL = "card-gateway/"+in.ID, s.PublicURL(webhookPath+in.ID)
	return in.CardGateway, err
}
