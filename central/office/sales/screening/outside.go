package screening

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"time"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/billing/postpaid"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/platform/outbox"
	"meridian/internal/format/bounded"
	"meridian/internal/send/webhook"
)

const (
	askJob         = "credit_check.ask"
	outsideTimeout = 10 * time.Second
)

// Inquiry is the body of a request to the outside service, which responds with a Decision.
type Inquiry struct {
	Type     string `json:"type"`
	Customer string `json:"customer"`
	Kind     string `json:"kind"`
	Name     string `json:"name"`
	records.Personal
	Debts     []Debt   `json:"debts,omitempty"`
	Suggested string   `json:"suggested_class"`
	Classes   []string `json:"classes"`
}

// question is what the job has read for a pending check.
type question struct {
	policy  Policy
	facts   *facts // nil if the check is no longer pending
	classes []postpaid.CreditClass
}

func pendingCheck(ctx context.Context, tx store.Tx, id string) (CreditCheck, error) {
	found, err := readChecks(ctx, tx, `k.id = $1 AND k.state = 'pending'`, id)
	return cmp.Or(found...).CreditCheck, err
}

// ask calls the outside service between two transactions. It does not retry, because an applicant is waiting.
func (s *Service) ask(ctx context.Context, job *jobs.Run) error {
	var id string
	if err := job.Decode(&id); err != nil {
		return err
	}
	q, err := store.Read(ctx, s.env.DB, "screening.ask", func(ctx context.Context, tx store.Tx) (q question, _ error) {
		k, err := pendingCheck(ctx, tx, id)
		if k.ID == "" {
			return q, err
		}
		if q.policy, q.facts, err = s.gather(ctx, tx, k.Customer); err == nil {
			q.classes, err = postpaid.Classes(ctx, tx, s.env)
		}
		return q, err
	})
	if err != nil || q.facts == nil {
		return err
	}
	fallback, rule := q.policy.decide(q.facts)
	decision, failure := s.call(ctx, id, &q, fallback.Class)
	return job.Commit(ctx, func(ctx context.Context, tx store.Tx, _ *jobs.Job, p *jobs.Progress) error {
		p.Finished = true
		k, err := pendingCheck(ctx, tx, id)
		switch {
		case k.ID == "": // a person was faster
			return err
		case failure == nil:
			k.Source = byOutside
			return s.decide(ctx, tx, &k, decision)
		case q.policy.Wait:
			k.State, k.Problem = Manual, failure.Error()
			return saveCheck(ctx, tx, &k)
		}
		k.Source, k.Rule, k.Problem = byRules, rule, failure.Error()
		return s.decide(ctx, tx, &k, fallback)
	})
}

// call returns errors that never quote the response, which may hold personal data.
func (s *Service) call(ctx context.Context, id string, q *question, suggested string) (d Decision, _ error) {
	if q.policy.URL == "" {
		return d, errors.New("the outside service was switched off")
	}
	secret, err := s.env.DataKey.Open(sealedSecret, "", q.policy.sealed)
	if err != nil {
		return d, err
	}
	f := q.facts
	personal := f.Personal
	personal.OwnPersonal = nil // the operator's own fields are not for an outside service
	body, err := json.Marshal(Inquiry{Type: "credit_check.requested", Customer: f.ID, Kind: f.Kind, Name: f.Name,
		Personal: personal, Debts: f.debts,
		Suggested: suggested, Classes: db.Column(q.classes, func(c postpaid.CreditClass) string { return c.ID })})
	if err != nil {
		return d, err
	}
	if s.env.Sandbox != nil { // the check continues as when the service does not respond
		return d, cmp.Or(outbox.Send(ctx, s.env, outbox.Item{Key: id, Kind: outbox.Partner, Customer: f.ID,
			Topic:   "credit_check.requested",
			Content: outbox.Content{To: outbox.Host(q.policy.URL), Text: string(body), Private: true}}), webhook.ErrSandbox)
	}
	reply, err := webhook.Post(ctx, s.client, q.policy.URL, webhook.Message{ID: id, At: s.env.Wall(), Body: body}, secret)
	if err == nil && (bounded.JSON([]byte(reply.Body), &d) != nil || d.check("class", q.classes) != nil) {
		err = errors.New("the response is not JSON of at most 512 bytes with a known class or decline")
	}
	return d, err
}
