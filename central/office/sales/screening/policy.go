package screening

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/customers/records"
	"meridian/internal/pure/money"
	"meridian/internal/send/webhook"
)

// Conditions of rules.
const (
	whenDebt       = "debt"
	whenWrittenOff = "written_off"
	whenNoDocument = "no_document"
	whenCompany    = "company"
	whenTenure     = "tenure"
)

const (
	maxRules     = 20
	maxTenure    = 600 // months
	sealedSecret = "credit check secret"
)

// Decision is a credit class, or a refusal.
type Decision struct {
	Class   string `doc:"The id of a credit class." json:"class,omitempty" maxLength:"40"`
	Decline bool   `doc:"Refuse the applicant instead." json:"decline,omitempty"`
}

func (d Decision) check(field string, classes []postpaid.CreditClass) error {
	known := slices.ContainsFunc(classes, func(c postpaid.CreditClass) bool { return c.ID == d.Class })
	if d.Decline && d.Class == "" || !d.Decline && known {
		return nil
	}
	return fault.Bad(field, d.Class, "the decision is not valid", "choose an existing credit class, or decline without one")
}

// Rule decides for the applicants who meet its condition.
type Rule struct {
	When    string `enum:"debt,written_off,no_document,company,tenure" json:"when"`
	AtLeast string `doc:"An amount in the installation's currency for debt and written_off, or months for tenure." json:"at_least,omitempty" maxLength:"30"`
	Decision
}

// Policy says how credit is checked.
type Policy struct {
	Rules     []Rule `doc:"The first rule that applies decides." json:"rules" maxItems:"20" nullable:"false"`
	Otherwise string `doc:"The class if no rule applies." json:"otherwise" maxLength:"40"`
	URL       string `doc:"An outside service that decides, unless a rule declines." json:"url,omitempty"`
	Secret    string `doc:"The key that signs its requests. It is never returned. Leave it out to keep it." json:"secret,omitempty" maxLength:"200"`
	Wait      bool   `doc:"If the service fails, a person decides instead of the rules." json:"wait_when_down,omitempty"`

	sealed []byte
}

func defaultPolicy() Policy {
	return Policy{Otherwise: postpaid.StandardClass, Rules: []Rule{
		{When: whenWrittenOff, Decision: Decision{Class: "restricted"}},
		{When: whenDebt, Decision: Decision{Class: "restricted"}},
		{When: whenCompany, Decision: Decision{Class: postpaid.BusinessClass}},
		{When: whenTenure, AtLeast: "12", Decision: Decision{Class: "trusted"}},
	}}
}

// facts is what rules know about an applicant.
type facts struct {
	*records.Record
	blocked    bool
	debts      []Debt         // also of strong duplicates
	since, now time.Time      // since is the start of the oldest running service, or zero
	currency   money.Currency // of the rules
}

// owes reports whether the debts of one sort reach an amount. A debt in another currency reaches any.
func (f *facts) owes(writtenOff bool, least money.Amount) bool {
	var sum money.Amount
	for _, d := range f.debts {
		if d.WrittenOff != writtenOff {
			continue
		}
		if sum += d.amount; sum >= least || d.Currency != string(f.currency) {
			return true
		}
	}
	return false
}

func (r *Rule) applies(f *facts) bool {
	switch r.When {
	case whenDebt, whenWrittenOff:
		least, _ := money.Parse(r.AtLeast) // empty is zero
		return f.owes(r.When == whenWrittenOff, least)
	case whenNoDocument:
		return f.Document == nil && f.TaxNumber == ""
	case whenCompany:
		return f.Kind == "company"
	case whenTenure:
		months, _ := strconv.Atoi(r.AtLeast) // empty is zero
		return !f.since.IsZero() && !f.since.AddDate(0, months, 0).After(f.now)
	}
	return false
}

// decide applies the rules, and names the one that decided.
func (p *Policy) decide(f *facts) (_ Decision, rule string) {
	if f.blocked {
		return Decision{Decline: true}, "blocklist"
	}
	for _, r := range p.Rules {
		if r.applies(f) {
			return r.Decision, r.When
		}
	}
	return Decision{Class: p.Otherwise}, "otherwise"
}

func (r *Rule) checkThreshold(field string, currency money.Currency) error {
	switch r.AtLeast = strings.TrimSpace(r.AtLeast); {
	case r.AtLeast == "":
		return nil
	case r.When == whenDebt || r.When == whenWrittenOff:
		_, err := postpaid.ParseSum(field, r.AtLeast, currency)
		return err
	case r.When != whenTenure:
		return fault.Bad(field, r.AtLeast, "this condition has no threshold", "leave it empty")
	}
	if months, err := strconv.Atoi(r.AtLeast); err != nil || months < 0 || months > maxTenure {
		return fault.Bad(field, r.AtLeast, "this is not a number of months", "write 0 to 600")
	}
	return nil
}

func loadPolicy(ctx context.Context, tx store.Tx) (Policy, error) {
	rows, err := db.Rows[struct {
		Policy string
		Secret []byte
	}](ctx, tx, "read the credit policy", `SELECT policy, secret FROM credit_policy WHERE id = 1`)
	if len(rows) == 0 {
		return defaultPolicy(), err
	}
	p := Policy{sealed: rows[0].Secret}
	err = json.Unmarshal([]byte(rows[0].Policy), &p)
	return p, err
}

func (s *Service) setPolicy(ctx context.Context, tx store.Tx, c *api.Call, in Policy) (Policy, error) {
	before, err := loadPolicy(ctx, tx)
	if err != nil {
		return Policy{}, err
	}
	classes, err := postpaid.Classes(ctx, tx, s.env)
	if err != nil {
		return Policy{}, err
	}
	var faults fault.Collector
	for i := range in.Rules {
		faults.Add(in.Rules[i].checkThreshold(ruleField(i, "at_least"), postpaid.DefaultCurrency(s.env)))
		faults.Add(in.Rules[i].check(ruleField(i, "class"), classes))
	}
	faults.Add(Decision{Class: in.Otherwise}.check("otherwise", classes))
	if err := faults.Err(); err != nil {
		return Policy{}, err
	}
	sealed, err := s.sealSecret(&in, before.sealed)
	if err != nil {
		return Policy{}, err
	}
	c.Before, in.Secret = before, ""
	text, _ := json.Marshal(in) //nolint:gosec // the secret was just removed, and strings always encode
	_, err = db.Exec(ctx, tx, "store the credit policy", `INSERT INTO credit_policy (id, policy, secret) VALUES (1, $1, $2)
		ON CONFLICT (id) DO UPDATE SET policy = excluded.policy, secret = excluded.secret`, string(text), sealed)
	return in, err
}

func ruleField(i int, name string) string { return fmt.Sprintf("rules[%d].%s", i, name) }

// sealSecret validates the outside service's settings, and returns its sealed key.
func (s *Service) sealSecret(in *Policy, old []byte) ([]byte, error) {
	if in.URL == "" {
		return nil, nil
	}
	if err := s.guard.CheckURL(in.URL); err != nil {
		return nil, fault.Bad("url", "", "this address cannot be called", err.Error())
	}
	if in.Secret == "" && old != nil {
		return old, nil
	}
	secret, err := webhook.ParseSecret(in.Secret)
	if err != nil {
		return nil, fault.Bad("secret", "", "the signing key is missing or malformed", err.Error())
	}
	return s.env.DataKey.Seal(sealedSecret, "", secret)
}
