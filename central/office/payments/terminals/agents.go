package terminals

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"regexp"
	"strings"
	"unicode"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/payments/bank"
	"meridian/central/office/payments/intake"
	"meridian/internal/pure/money"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
)

// What a payer may type to name an account.
const (
	ByNumber = "number"
	ByLogin  = "login"
	ByPhone  = "phone"
)

const minSecret = 16

// Settings describe an agent.
type Settings struct {
	Name        string         `json:"name" maxLength:"200"`
	Addresses   []string       `doc:"The addresses or networks that it calls from. Empty allows any, and needs a secret." json:"addresses,omitempty" maxItems:"100"`
	Currency    money.Currency `doc:"The default is the installation's. It cannot be changed." json:"currency,omitempty"`
	Min         string         `doc:"The smallest payment." json:"min,omitempty"`
	Max         string         `doc:"The largest payment." json:"max,omitempty"`
	IdentifyBy  []string       `doc:"What payers may type: number (the default), login, phone." json:"identify_by,omitempty" maxItems:"3"`
	Pattern     string         `doc:"A regular expression that the whole account must match." json:"account_pattern,omitempty" maxLength:"200"`
	Zone        string         `doc:"The time zone of its days. The default is the installation's." json:"zone,omitempty" maxLength:"100"`
	BankAccount string         `doc:"The account that it settles from. Bank imports credit no transfer from it." json:"bank_account,omitempty" maxLength:"200"`
	Branch      string         `doc:"The acquired branch whose customers its old contract numbers and logins mean." json:"branch,omitempty" maxLength:"20"`
	Disabled    bool           `doc:"Refuse new payments." json:"disabled,omitempty"`
}

// Agent is a terminal network or a bank that reports payments.
type Agent struct {
	ID string `json:"id"`
	Settings
	URL       string `doc:"What the agent calls. Only a path if public_url is not configured." json:"url"`
	HasSecret bool   `json:"has_secret"`
	Open      int    `doc:"Differences that wait for a person." json:"open_differences"`
}

// NewAgent is the request that adds an agent.
type NewAgent struct {
	ID string `doc:"Part of its URL, and its user name in HTTP Basic." json:"id"`
	Settings
	Secret string `doc:"Its password in HTTP Basic, of 16 characters or more." json:"secret,omitempty" maxLength:"200"`
}

// AgentChange is the request that replaces an agent's settings.
type AgentChange struct {
	ID string `json:"-" path:"id"`
	Settings
	Secret       string `doc:"A new password. Leave it out to keep the present one." json:"secret,omitempty" maxLength:"200"`
	RemoveSecret bool   `json:"remove_secret,omitempty"`
}

// agent is a stored agent.
type agent struct {
	ID       string
	Settings Settings
	Secret   []byte
	Open     int
}

func channel(agent string) string { return "agent." + agent }

var agentID = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,29}$`)

func loadAgent(ctx context.Context, tx store.Tx, id string) (*agent, error) {
	if agentID.MatchString(id) {
		rows, err := db.Rows[agent](ctx, tx, "read an agent", `SELECT id, settings, secret FROM payment_agents WHERE id = $1`, id)
		if err != nil {
			return nil, err
		}
		if len(rows) == 1 {
			return &rows[0], nil
		}
	}
	return nil, fault.Missing("id", id, "the agent", "check its id in the list of agents")
}

func (s *service) view(a agent) Agent {
	return Agent{ID: a.ID, Settings: a.Settings, URL: cmp.Or(s.PublicURL(osmpPath+a.ID), osmpPath+a.ID), HasSecret: a.Secret != nil, Open: a.Open}
}

func (s *service) getAgent(ctx context.Context, tx store.Tx, _ *api.Call, in byID) (Agent, error) {
	a, err := loadAgent(ctx, tx, in.ID)
	if err != nil {
		return Agent{}, err
	}
	a.Open, err = db.Value[int](ctx, tx, "count differences", `SELECT count(*) FROM agent_differences WHERE agent = $1 AND outcome = ''`, a.ID)
	return s.view(*a), err
}

type agentsRequest struct{ api.Page }

func (s *service) listAgents(ctx context.Context, tx store.Tx, _ *api.Call, in agentsRequest) (api.List[Agent], error) {
	var after string
	if err := db.ParseCursor(in.After, &after); err != nil {
		return api.List[Agent]{}, err
	}
	rows, err := db.Rows[agent](ctx, tx, "list agents", `SELECT a.id, a.settings, a.secret,
		(SELECT count(*) FROM agent_differences AS d WHERE d.agent = a.id AND d.outcome = '') AS open
		FROM payment_agents AS a WHERE a.id > $1 ORDER BY a.id LIMIT $2`, after, in.Limit+1)
	return api.ListOf(db.Column(rows, s.view), in.Limit, func(a Agent) string { return db.Cursor(a.ID) }), err
}

func (s *service) addAgent(ctx context.Context, tx store.Tx, c *api.Call, in NewAgent) (Agent, error) {
	if !agentID.MatchString(in.ID) {
		return Agent{}, fault.Bad("id", in.ID, "this cannot be an agent's id", "use 1 to 30 small letters, digits and hyphens, such as qiwi")
	}
	switch _, err := loadAgent(ctx, tx, in.ID); {
	case err == nil:
		return Agent{}, fault.New(fault.Exists, "id", in.ID, "an agent has this id already", "choose another id")
	case !fault.Is(err, fault.NotFound):
		return Agent{}, err
	}
	in.Currency = cmp.Or(in.Currency, s.Installation.Currency)
	return s.save(ctx, tx, c, &agent{ID: in.ID, Settings: in.Settings}, in.Secret)
}

func (s *service) changeAgent(ctx context.Context, tx store.Tx, c *api.Call, in AgentChange) (Agent, error) {
	a, err := loadAgent(ctx, tx, in.ID)
	if err != nil {
		return Agent{}, err
	}
	if in.Currency = cmp.Or(in.Currency, a.Settings.Currency); in.Currency != a.Settings.Currency {
		return Agent{}, fault.Bad("currency", string(in.Currency), "an agent's currency cannot be changed", "add another agent for the other currency")
	}
	c.Before = s.view(*a)
	if a.Settings = in.Settings; in.RemoveSecret {
		a.Secret = nil
	}
	return s.save(ctx, tx, c, a, in.Secret)
}

func (s *service) secretHash(agent, secret string) ([]byte, error) {
	return s.DataKey.Sum("agent secret", []byte(agent), []byte(secret))
}

func (s *service) save(ctx context.Context, tx store.Tx, call *api.Call, a *agent, secret string) (_ Agent, err error) {
	set := &a.Settings
	set.Name, set.Zone = strings.TrimSpace(set.Name), cmp.Or(set.Zone, s.Installation.Zone)
	if len(set.IdentifyBy) == 0 {
		set.IdentifyBy = []string{ByNumber}
	}
	var c fault.Collector
	set.check(&c, secret != "" || a.Secret != nil)
	c.Need(secret == "" || len(secret) >= minSecret, "secret", "", "the password is too short", "use 16 characters or more")
	if err := c.Err(); err != nil {
		return Agent{}, err
	}
	if err := cmp.Or(s.DataKey.Err(), payref.CheckBranch(ctx, tx, set.Branch)); err != nil {
		return Agent{}, err
	}
	if secret != "" {
		if a.Secret, err = s.secretHash(a.ID, secret); err != nil {
			return Agent{}, err
		}
	}
	if set.BankAccount != "" {
		if err := bank.AddAgent(ctx, tx, s.Env, bank.NewAgent{Name: set.Name, BankAccount: set.BankAccount}); err != nil {
			return Agent{}, err
		}
	}
	text, err := json.Marshal(set)
	if err != nil {
		return Agent{}, fmt.Errorf("encode an agent: %w", err)
	}
	call.Object = "agent/" + a.ID
	if err := s.Revocations.Record(ctx, tx, revokedAgent, a.ID, agentAccess{string(text), a.Secret}); err != nil {
		return Agent{}, err
	}
	_, err = db.Exec(ctx, tx, "store an agent", `INSERT INTO payment_agents (id, settings, secret) VALUES ($1, $2::TEXT::JSONB, $3)
		ON CONFLICT (id) DO UPDATE SET settings = excluded.settings, secret = excluded.secret`, a.ID, string(text), a.Secret)
	return s.view(*a), err
}

func plain(text string) bool { return !strings.ContainsFunc(text, unicode.IsControl) }

func (s *Settings) check(c *fault.Collector, hasSecret bool) {
	c.Need(s.Name != "" && plain(s.Name), "name", "", "the agent needs a name", "give one line of text")
	c.Need(plain(s.BankAccount), "bank_account", "", "this is not a bank account", "copy it from one of the agent's transfers")
	c.Need(s.Currency.Validate() == nil, "currency", string(s.Currency), "this is not a currency", "give its ISO 4217 code, such as EUR")
	c.Need(hasSecret || len(s.Addresses) > 0, "addresses", "", "anybody could report payments", "give the agent's addresses, a password, or both")
	for _, text := range s.Addresses {
		p, ok := network(text)
		c.Need(ok, "addresses", text, "this is not an address or a network", "write one on each line, such as 192.0.2.0/24")
		c.Need(!ok || hasSecret || p.Bits() >= 8, "addresses", text, "anybody could report payments", "give the agent's addresses, a password, or both")
	}
	for _, by := range s.IdentifyBy {
		c.Need(by == ByNumber || by == ByLogin || by == ByPhone, "identify_by", by, "an account cannot be found by this", "use number, login or phone")
	}
	_, err := regexp.Compile(s.Pattern)
	c.Need(err == nil && plain(s.Pattern), "account_pattern", s.Pattern, "this is not a regular expression", "write one such as [0-9]{6}")
	_, err = zones.Load("", s.Zone)
	c.Need(err == nil, "zone", s.Zone, "this is not a time zone", "give a name such as Europe/Moscow")
	for _, limit := range [][2]string{{"min", s.Min}, {"max", s.Max}} {
		if limit[1] != "" {
			_, err := intake.ParseAmount(limit[0], limit[1])
			c.Add(err)
		}
	}
	least, most := s.limits()
	c.Need(least <= most, "max", s.Max, "the largest payment is below the smallest", "correct one of them")
}

// limits returns the smallest and the largest payment.
func (s *Settings) limits() (least, most money.Amount) {
	least, most = 1, tariff.MaxPrice
	if amount, err := money.Parse(s.Min); err == nil {
		least = max(least, amount)
	}
	if amount, err := money.Parse(s.Max); err == nil {
		most = min(most, amount)
	}
	return least, most
}

// whole reports whether an amount has no more decimals than the currency.
func (s *Settings) whole(amount money.Amount) bool {
	step := money.Amount(money.Micro)
	for range s.Currency.Places() {
		step /= 10
	}
	return amount%step == 0
}

func (s *Settings) fitsPattern(account string) bool {
	pattern, err := regexp.Compile(cmp.Or(s.Pattern, ".*"))
	if err != nil {
		return false
	}
	pattern.Longest()
	return pattern.FindString(account) == account
}

func (s *Settings) admits(from netip.Addr) bool {
	for _, text := range s.Addresses {
		if p, ok := network(text); ok && p.Contains(from) {
			return true
		}
	}
	return len(s.Addresses) == 0
}

func network(text string) (netip.Prefix, bool) {
	if a, err := netip.ParseAddr(text); err == nil {
		return netip.PrefixFrom(a.Unmap(), a.Unmap().BitLen()), a.Zone() == ""
	}
	p, err := netip.ParsePrefix(text)
	return p, err == nil
}
