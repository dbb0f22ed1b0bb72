package portal

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/kit/throttle"
)

// Limits of failed sign-ins.
const (
	failureWindow = 15 * time.Minute
	perPair       = 5   // in a window, for one login from one network; passwords and codes count apart
	perNetwork    = 100 // in a window, for all logins from one network
	// perCustomer is wrong passwords in an hour from anywhere. Past it, the right one is refused in the same words,
	// because another refusal would show that the customer exists. Codes still work.
	perCustomer = 30

	// resetWindow is how long after a sign-in by code a password can be set without the old one.
	resetWindow = 15 * time.Minute
)

const tooManyTries = "there were too many wrong tries"

func (p *Portal) accountRoutes() {
	op := func(path, id, summary, description string) Op {
		return Op{Path: APIPath + path, ID: id, Summary: summary, Description: description, Tag: "Sign-in", Capability: Always}
	}
	public := func(o Op) Op { o.Public = true; return o }
	Query(p, public(op("sign-in", "sign-in", "Sign in with a password or a code", "")), p.signIn)
	Query(p, public(op("sign-in/code", "send-sign-in-code", "Send a sign-in code", "The response is the same for an unknown login.")), p.wantSignInCode)
	Get(p, public(op("branding", "get-branding", "Get the operator's name, colour and support contact", "")), getBranding)
	GetFile(p, public(op("openapi.json", "get-openapi", "Get this description", "")), "application/json", p.openAPI())
	Query(p, op("sign-out", "sign-out", "End this session", ""), p.signOut)
	Get(p, op("me", "get-me", "Get the customer and what they can do", ""), p.getMe)
	Post(p, op("password", "set-portal-password", "Set the self-care password", "It ends the customer's other sessions and voids their codes."), p.setPassword)
	codes := op("codes", "send-code", "Send a fresh code", "It is valid for 10 minutes, for one change of its purpose.")
	codes.Private = true
	Query(p, codes, p.sendFreshCode)
}

type signInRequest struct {
	Login    string `doc:"A phone number, e-mail address, account number or service login." json:"login" maxLength:"254" minLength:"1"`
	Password string `json:"password,omitempty" maxLength:"128"`
	Code     string `doc:"In place of the password: a sign-in code, or an access code from support." json:"code,omitempty" maxLength:"40"`
	Remember bool   `doc:"Stay signed in for 30 days." json:"remember,omitempty"`
	Device   string `doc:"From an earlier sign-in." json:"device,omitempty" maxLength:"40"`
}

func passwordOf(ctx context.Context, tx store.Tx, customer string) (string, error) {
	return db.Value[string](ctx, tx, "read a password", `SELECT coalesce(max(hash), '') FROM portal_passwords WHERE customer = $1`, customer)
}

// attempt is a sign-in that counts as failed until it succeeds, which keeps parallel guesses within the limits.
type attempt struct {
	customer, hash string
	rightCode      bool
	claim          string // under which the right code is reserved
	quotas         []throttle.Quota
}

func (p *Portal) beginAttempt(ctx context.Context, tx store.Tx, from, method string, in signInRequest) (a attempt, err error) {
	login, err := p.counted(in.Login)
	if err != nil {
		return a, err
	}
	name := "portal failures from " + throttle.Network(from)
	a.quotas = []throttle.Quota{
		{Name: name, Limit: perNetwork, Window: failureWindow},
		{Name: name + " " + method + login, Limit: perPair, Window: failureWindow},
	}
	if err := p.guard.Take(ctx, tx, tooManyTries, a.quotas...); err != nil {
		return a, err
	}
	if a.customer, err = p.people.Identify(ctx, tx, in.Login); err != nil {
		return a, err
	}
	if in.Code != "" {
		x := proof{purpose: forSignIn, code: in.Code}
		if digits, _ := normal.Digits(in.Code); len(digits) == accessDigits {
			x.purpose = forAccess
		}
		a.claim = rand.Text()
		a.rightCode, err = p.claimCode(ctx, tx, a.customer, x, a.claim)
		return a, err
	}
	own := hourly(perCustomer, "passwords of", cmp.Or(a.customer, login))
	if err := p.guard.Take(ctx, tx, tooManyTries, own); fault.Is(err, fault.Throttled) {
		return a, nil
	} else if err != nil {
		return a, err
	}
	a.quotas = append(a.quotas, own)
	a.hash, err = passwordOf(ctx, tx, a.customer)
	return a, err
}

func (p *Portal) signIn(ctx context.Context, c *Call, in signInRequest) (out Session, err error) {
	method, wrong := "password", fault.Bad("password", "", "the sign-in details are wrong", "check them, or sign in with a code")
	if in.Login = strings.TrimSpace(in.Login); in.Code != "" {
		method, wrong = "code", errWrongCode("code")
	}
	a, err := store.Run(ctx, p.env.DB, "portal.attempt", func(ctx context.Context, tx store.Tx) (attempt, error) {
		return p.beginAttempt(ctx, tx, c.From, method, in)
	})
	right := a.rightCode
	if err == nil && in.Code == "" {
		right, err = p.passwords.Matches(ctx, a.hash, in.Password)
	}
	if err != nil {
		return out, err
	}
	if !right {
		return out, wrong
	}
	return store.Run(ctx, p.env.DB, "portal.sign-in", func(ctx context.Context, tx store.Tx) (Session, error) {
		if valid, err := a.redeem(ctx, tx); err != nil {
			return out, err
		} else if !valid {
			return out, wrong
		}
		if err := p.guard.Refund(ctx, tx, a.quotas...); err != nil {
			return out, err
		}
		if err := p.count(ctx, tx, a.customer, Day{SignIns: 1, Visits: 1}); err != nil {
			return out, err
		}
		row := access.Audit{Operator: customerPrefix + a.customer, From: c.From, Action: "self-care sign-in", Object: "customer/" + a.customer}
		if err := p.audit(ctx, tx, row, map[string]string{"method": method}); err != nil {
			return out, err
		}
		started, err := p.startSession(ctx, tx, sessionRow{Customer: a.customer, ByCode: a.rightCode, Remember: in.Remember})
		if err == nil {
			started.Device, err = p.rememberDevice(ctx, tx, a.customer, in.Device)
		}
		return started, err
	})
}

// redeem spends a right code. It reports false if a change has voided the code or the password since they were checked.
func (a *attempt) redeem(ctx context.Context, tx store.Tx) (bool, error) {
	if a.rightCode {
		n, err := db.Exec(ctx, tx, "spend a sign-in code", `DELETE FROM portal_codes WHERE customer = $1 AND claim = $2`, a.customer, a.claim)
		return n > 0, err
	}
	hash, err := passwordOf(ctx, tx, a.customer)
	return hash == a.hash, err
}

func (p *Portal) signOut(ctx context.Context, c *Call, _ struct{}) (struct{}, error) {
	return struct{}{}, p.env.DB.Do(ctx, "portal.sign-out", func(ctx context.Context, tx store.Tx) error {
		_, err := db.Exec(ctx, tx, "end a session", `DELETE FROM portal_sessions WHERE token_hash = $1`, c.visit.session.TokenHash)
		return err
	})
}

// Me is the customer of a session.
type Me struct {
	Customer       string       `json:"customer"`
	Name           string       `json:"name"`
	Capabilities   []Capability `doc:"What is switched on." json:"capabilities"`
	ReadOnly       bool         `doc:"An agent looks on." json:"read_only"`
	HasPassword    bool         `json:"has_password"`
	CanSetPassword bool         `doc:"The session began with a code in the last 15 minutes, so a new password needs no current one." json:"can_set_password"`
}

func (p *Portal) mayReset(s *session) bool {
	return s.ByCode && p.env.Wall().Sub(s.CreatedAt) < resetWindow
}

func (p *Portal) getMe(ctx context.Context, c *Call, _ struct{}) (Me, error) {
	hash, err := store.Read(ctx, p.env.DB, "portal.me", func(ctx context.Context, tx store.Tx) (string, error) { return passwordOf(ctx, tx, c.Customer) })
	return Me{
		Customer: c.Customer, Name: c.visit.session.record.Name, ReadOnly: c.Viewing, HasPassword: hash != "", CanSetPassword: p.mayReset(c.visit.session),
		Capabilities: slices.DeleteFunc(Capabilities(), func(x Capability) bool { return !c.On(x) }),
	}, err
}

type passwordRequest struct {
	Current  string `doc:"Not needed within 15 minutes of a sign-in by code." json:"current,omitempty" maxLength:"128"`
	Password string `doc:"12 to 128 characters." example:"a few unrelated words" json:"password" maxLength:"128"`
}

func (p *Portal) checkCurrent(ctx context.Context, customer, password string) error {
	hash, err := store.Run(ctx, p.env.DB, "portal.current", func(ctx context.Context, tx store.Tx) (string, error) {
		if err := p.guard.Take(ctx, tx, tooManyTries, hourly(2*perPair, "password changes of", customer)); err != nil {
			return "", err
		}
		return passwordOf(ctx, tx, customer)
	})
	if err != nil {
		return err
	}
	if right, err := p.passwords.Matches(ctx, hash, password); err != nil || right {
		return err
	}
	return fault.Bad("current", "", "the current password is wrong", "check it, or sign in with a code")
}

func (p *Portal) setPassword(ctx context.Context, c *Call, in passwordRequest) (out struct{}, err error) {
	s := c.visit.session
	if !p.mayReset(s) {
		if err := p.checkCurrent(ctx, c.Customer, in.Current); err != nil {
			return out, err
		}
	}
	hash, err := p.passwords.Hash(ctx, "password", in.Password)
	if err != nil {
		return out, err
	}
	return out, p.env.DB.Do(ctx, "portal.password", func(ctx context.Context, tx store.Tx) error {
		n, err := db.Exec(ctx, tx, "use up the sign-in code", `UPDATE portal_sessions SET by_code = false WHERE token_hash = $1`, s.TokenHash)
		if err != nil {
			return err
		}
		if n == 0 {
			return errSignedOut()
		}
		if err := p.recordPasswordEnd(ctx, tx, c.Customer); err != nil {
			return err
		}
		if _, err := db.Exec(ctx, tx, "set a password", `INSERT INTO portal_passwords (customer, hash) VALUES ($1, $2)
			ON CONFLICT (customer) DO UPDATE SET hash = excluded.hash`, c.Customer, hash); err != nil {
			return err
		}
		if err := p.people.ChangeAccess(ctx, tx, c.Customer, records.AccessPassword); err != nil {
			return err
		}
		return p.audit(ctx, tx, access.Audit{Operator: c.User.Login, From: c.From, Action: "POST /my/api/password", Object: "customer/" + c.Customer}, nil)
	})
}

func errSignedOut() error {
	return fault.New(fault.Unauthenticated, "Authorization", "", "you are not signed in, or the session has ended", "sign in")
}
