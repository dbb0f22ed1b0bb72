package screening

import (
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/jobs"
)

// States of a credit check.
const (
	Pending  = "pending" // the outside service is being asked
	Manual   = "manual"  // it failed, and a person must decide
	Decided  = "decided"
	Declined = "declined"
)

// Who decided.
const (
	byRules   = "rules"
	byOutside = "outside"
	byPerson  = "person"
)

// CreditDecided is the event of a decision. Its data: check, state, class.
const CreditDecided events.Kind = "credit_check.decided" //nolint:gosec // no credential

// CreditCheck is one check of a customer's credit.
type CreditCheck struct {
	ID        string    `json:"id"`
	Order     string    `db:"sales_order" json:"order,omitempty"`
	Customer  string    `json:"customer"`
	State     string    `enum:"pending,manual,decided,declined" json:"state"`
	Class     string    `json:"class,omitempty"`
	Source    string    `enum:"rules,outside,person" json:"source,omitempty"`
	Rule      string    `doc:"The condition of the rule that decided, blocklist, or otherwise." json:"rule,omitempty"`
	Problem   string    `doc:"How the outside service failed." json:"problem,omitempty"`
	Account   string    `doc:"The account that was given the class." json:"account,omitempty"`
	CreatedAt time.Time `json:"created_at"`
	DecidedBy string    `json:"decided_by,omitempty"`
}

// stands reports whether checking again must not replace the check.
func (k *CreditCheck) stands() bool {
	return k.State == Pending || k.Source == byPerson || k.Source == byOutside && k.State == Declined
}

// CheckCredit checks a customer for an order, which may be empty. The rules decide at once, and the outside service
// after the commit. It returns the order's last check instead if that is pending, a person's decision, or the outside
// service's refusal.
func (s *Service) CheckCredit(ctx context.Context, tx store.Tx, order, customer string) (CreditCheck, error) {
	k, err := s.CreditCheckOf(ctx, tx, order)
	if err != nil || k.Customer == customer && k.stands() {
		return k, err
	}
	policy, f, err := s.gather(ctx, tx, customer)
	if err != nil {
		return k, err
	}
	k = CreditCheck{ID: s.env.NewID(), Order: order, Customer: customer, State: Pending, CreatedAt: s.env.Now().UTC().Truncate(time.Microsecond)}
	if _, err := db.Exec(ctx, tx, "store a credit check", `INSERT INTO credit_checks
		(id, customer, seq, sales_order, state, class, source, rule, problem, account, created_at, decided_by)
		VALUES ($1, $2, (SELECT count(*) FROM credit_checks WHERE customer = $2), $3, $4, '', '', '', '', '', $5, '')`,
		k.ID, customer, order, k.State, k.CreatedAt); err != nil {
		return k, err
	}
	if d, rule := policy.decide(f); policy.URL == "" || d.Decline {
		k.Source, k.Rule = byRules, rule
		err = s.decide(ctx, tx, &k, d)
	} else {
		_, err = s.env.Jobs.Enqueue(ctx, tx, jobs.Request{Kind: askJob, Args: k.ID})
	}
	return k, err
}

// gather reads the policy, and a customer's facts from all regions.
func (s *Service) gather(ctx context.Context, tx store.Tx, customer string) (p Policy, f *facts, err error) {
	f = &facts{now: s.env.Now(), currency: postpaid.DefaultCurrency(s.env)}
	if f.Record, err = s.identify(ctx, tx, &Applicant{Customer: customer}); err != nil {
		return p, f, err
	}
	if f.ErasedAt != nil {
		return p, f, fault.New(fault.Conflict, "customer", customer, "the customer's personal data has been erased", "create a new customer")
	}
	found, err := s.Screen(ctx, tx, access.Principal{}, Applicant{Customer: customer})
	if err != nil {
		return p, f, err
	}
	f.blocked, f.debts = len(found.Blocked) > 0, found.Debts
	for _, d := range found.Duplicates {
		if d.Strong {
			f.debts = append(f.debts, d.Debts...)
		}
	}
	since, err := db.Value[int64](ctx, tx, "read a customer's tenure",
		`SELECT coalesce(min(CASE WHEN s.since > 0 THEN s.since * 1000000 ELSE s.created_at END), 0)
		FROM published.accounts AS a JOIN published.subscriptions AS s ON s.account = a.id WHERE a.customer = $1 AND NOT s.terminated`, customer)
	if err != nil {
		return p, f, err
	}
	if since > 0 {
		f.since = time.UnixMicro(since)
	}
	p, err = loadPolicy(ctx, tx)
	return p, f, err
}

// decide stores a decision, and notes its class in the customer's profile.
func (s *Service) decide(ctx context.Context, tx store.Tx, k *CreditCheck, d Decision) error {
	if k.State, k.Class = Decided, d.Class; d.Decline {
		k.State = Declined
	} else if _, err := s.people.Change(ctx, tx, &api.Call{},
		records.Change{Customer: k.Customer, Fields: records.Fields{CreditClass: &d.Class}}); err != nil {
		return err
	}
	if err := saveCheck(ctx, tx, k); err != nil {
		return err
	}
	return s.env.Events.Emit(ctx, tx, events.Event{
		Kind: CreditDecided, Customer: k.Customer,
		Data: map[string]string{"check": k.ID, "state": k.State, "class": k.Class},
	})
}

// ApplyClass gives an account the class that an order's check decided. A class that staff gave the account stays.
func (s *Service) ApplyClass(ctx context.Context, tx store.Tx, order, account string) error {
	k, err := s.CreditCheckOf(ctx, tx, order)
	if err != nil || k.State != Decided {
		return err
	}
	given, err := db.Values[string](ctx, tx, "read the class given last", `SELECT class FROM credit_checks WHERE customer = $1 AND account = $2
		ORDER BY seq DESC LIMIT 1`, k.Customer, account)
	if err != nil {
		return err
	}
	if assigned, err := postpaid.AssignClass(ctx, tx, account, k.Class, given); !assigned {
		return err
	}
	k.Account = account
	return saveCheck(ctx, tx, &k)
}

type checkRequest struct {
	Customer string `json:"customer" minLength:"1"`
}

func (s *Service) checkRoute(ctx context.Context, tx store.Tx, c *api.Call, in checkRequest) (CreditCheck, error) {
	c.Object = "customer/" + in.Customer
	return s.CheckCredit(ctx, tx, "", in.Customer)
}

type decisionRequest struct {
	ID string `json:"-" path:"id"`
	Decision
}

func (s *Service) decideRoute(ctx context.Context, tx store.Tx, c *api.Call, in decisionRequest) (CreditCheck, error) {
	found, err := loadCheck(ctx, tx, c.User, in.ID)
	k := found.CreditCheck
	if err != nil {
		return k, err
	}
	if k.Account != "" {
		return k, fault.New(fault.Conflict, "id", k.ID, "the account has this class already", "change it on the customer's page")
	}
	if last, err := s.CreditCheckOf(ctx, tx, k.Order); err != nil {
		return k, err
	} else if k.Order != "" && last.ID != k.ID {
		return k, fault.New(fault.Conflict, "id", k.ID, "the order has a newer check", "decide that one")
	}
	classes, err := postpaid.Classes(ctx, tx, s.env)
	if err != nil {
		return k, err
	}
	if err := in.check("class", classes); err != nil {
		return k, err
	}
	c.Object, c.Before = "customer/"+k.Customer, k
	k.Source, k.Rule, k.DecidedBy = byPerson, "", c.User.Login
	err = s.decide(ctx, tx, &k, in.Decision)
	return k, err
}
