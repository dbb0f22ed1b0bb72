package dealers

import (
	"cmp"
	"context"
	"crypto/rand"
	"regexp"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/offerings"
	"meridian/central/office/kit/feature"
	"meridian/internal/pure/tariff"
)

// FormPath is the public form of package leads, which takes a code in the parameter ref.
const FormPath = feature.PublicPath + "apply"

var (
	dealerCode   = regexp.MustCompile(`^[A-Z0-9]{3,20}$`)
	referralCode = regexp.MustCompile(`^[A-Z2-7]{4}-[A-Z2-7]{4}$`)
)

// Normalize returns a code as it is stored.
func Normalize(code string) string { return strings.ToUpper(strings.TrimSpace(code)) }

// Source is who a code belongs to: a dealer, or the account of a referring customer.
type Source struct{ Code, Dealer, DealerName, Referrer string }

// Resolve finds the owner of a code. An empty code has the zero Source. An unknown code, a disabled dealer's, and that
// of an account without service are refused under field.
func Resolve(ctx context.Context, tx store.Tx, field, code string) (_ Source, err error) {
	var found []Source
	switch code = Normalize(code); {
	case code == "":
		return Source{}, nil
	case dealerCode.MatchString(code):
		found, err = db.Rows[Source](ctx, tx, "find a dealer", `SELECT code, code AS dealer, name AS dealer_name
			FROM dealers WHERE code = $1 AND NOT disabled`, code)
	case referralCode.MatchString(code):
		found, err = db.Rows[Source](ctx, tx, "find a referrer", `SELECT code, account AS referrer FROM referral_codes AS r
			WHERE code = $1 AND EXISTS (SELECT 1 FROM published.subscriptions AS s WHERE s.account = r.account AND NOT s.terminated)`, code)
	}
	if len(found) == 0 {
		return Source{}, cmp.Or[error](err, fault.Bad(field, "", "this code is unknown or no longer valid", "check the code, or leave it empty"))
	}
	return found[0], nil
}

// Referrer returns the value of ReferredBy for an account's next subscription. It is empty unless the code is a
// customer's and the core accepts the referral: the buyer never had a subscription, and the currencies match.
func Referrer(ctx context.Context, tx store.Tx, code, account string) (string, error) {
	if code = Normalize(code); !referralCode.MatchString(code) {
		return "", nil
	}
	found, err := db.Values[string](ctx, tx, "check a referral", `SELECT r.account FROM referral_codes AS r
		JOIN published.accounts AS theirs ON theirs.id = r.account JOIN published.accounts AS own ON own.id = $2
		WHERE r.code = $1 AND theirs.currency = own.currency AND EXISTS (SELECT 1 FROM published.subscriptions AS s WHERE s.account = r.account)
			AND NOT EXISTS (SELECT 1 FROM published.accounts AS a JOIN published.subscriptions AS s ON s.account = a.id
			WHERE a.customer = own.customer)`, code, account)
	return cmp.Or(found...), err
}

// links returns the function that makes a code's link.
func (s *Service) links(ctx context.Context, tx store.Tx) (func(code string) string, error) {
	on, err := db.Value[bool](ctx, tx, "check the public form", `SELECT EXISTS (SELECT 1 FROM lead_settings WHERE id = 1 AND form_enabled)`)
	return func(code string) string {
		if !on {
			return ""
		}
		return s.env.PublicURL(FormPath + "?ref=" + code)
	}, err
}

// Referral is what a customer gives to friends.
type Referral struct {
	Code     string `json:"code"`
	Link     string `doc:"Absent without a public address, or while the public form is off." json:"link,omitempty"`
	Joined   int64  `doc:"How many new customers were connected with the code." json:"joined"`
	Rewarded bool   `doc:"One of the account's plans has a running referral promotion." json:"rewarded"`
}

type byAccount struct {
	ID string `json:"-" path:"id"`
}

func (s *Service) getReferral(ctx context.Context, _ *api.Call, in byAccount) (Referral, error) {
	return store.Run(ctx, s.env.DB, "dealers.referral", func(ctx context.Context, tx store.Tx) (Referral, error) {
		if _, err := s.env.Core.Accounts.Account(ctx, tx, "id", in.ID); err != nil {
			return Referral{}, err
		}
		out, err := assignCode(ctx, tx, in.ID)
		if err != nil {
			return out, err
		}
		link, err := s.links(ctx, tx)
		if err != nil {
			return out, err
		}
		out.Link = link(out.Code)
		out.Rewarded, err = s.rewarded(ctx, tx, in.ID)
		return out, err
	})
}

// assignCode returns an account's code. For an account without one, it draws codes until one is free.
func assignCode(ctx context.Context, tx store.Tx, account string) (Referral, error) {
	for {
		found, err := db.Rows[Referral](ctx, tx, "read a referral code", `SELECT code, joined FROM referral_codes WHERE account = $1`, account)
		if err != nil || len(found) > 0 {
			return cmp.Or(found...), err
		}
		random := strings.NewReplacer("O", "X", "I", "Y").Replace(rand.Text()) // they look like digits
		if _, err := db.Exec(ctx, tx, "assign a referral code", `INSERT INTO referral_codes (account, code, joined) VALUES ($1, $2, 0) ON CONFLICT DO NOTHING`,
			account, random[:4]+"-"+random[4:8]); err != nil {
			return Referral{}, err
		}
	}
}

func (s *Service) rewarded(ctx context.Context, tx store.Tx, account string) (bool, error) {
	ids, err := db.Values[string](ctx, tx, "read an account's plans", `SELECT DISTINCT offering
		FROM published.subscriptions WHERE account = $1 AND NOT terminated`, account)
	if len(ids) == 0 {
		return false, err
	}
	plans, err := offerings.Load(ctx, tx, s.env, ids...)
	running := func(p tariff.Promotion) bool { return p.Kind == tariff.Referral && p.Runs(s.env.Now().Unix()) }
	return slices.ContainsFunc(plans, func(o offerings.Versioned) bool { return slices.ContainsFunc(o.Promotions, running) }), err
}
