package leads

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/office/sales/dealers"
)

// NewLead is the request of POST /v1/leads. It needs a name, and a phone number or an e-mail address.
type NewLead struct {
	Applicant
	Source  string `doc:"The default is api. The user owns a lead from a call." enum:"call,api" json:"source,omitempty"`
	Comment string `json:"comment,omitempty" maxLength:"2000"`
	Consent bool   `doc:"The person agreed to be contacted." json:"consent,omitempty"`
}

func (s *Service) create(ctx context.Context, tx store.Tx, c *api.Call, in NewLead) (Lead, error) {
	l := s.newLead(s.env.NewID(), &in)
	if l.Region = cmp.Or(l.Region, cmp.Or(c.User.Regions...)); l.Source == "call" {
		l.Owner = c.User.Login
	}
	if err := s.check(ctx, tx, l, &Lead{Owner: l.Owner}); err != nil {
		return Lead{}, err
	}
	return s.commit(ctx, tx, c, l, Entry{Kind: stateNew, Detail: l.Source, Text: in.Comment})
}

// newLead makes a lead whose first call is due at once.
func (s *Service) newLead(id string, in *NewLead) *Lead {
	now := s.env.Now().UTC()
	l := &Lead{ID: id, Applicant: in.Applicant, State: stateNew, Source: cmp.Or(in.Source, "api"), CreatedAt: now, NextCall: &now}
	if l.Kind = cmp.Or(l.Kind, "individual"); in.Consent {
		l.ConsentAt = &now
	}
	return l
}

// check validates the contacts, and the references that differ from before.
func (s *Service) check(ctx context.Context, tx store.Tx, l, before *Lead) (err error) {
	var problems fault.Collector
	l.check(&problems)
	err = problems.Err()
	if l.Code = dealers.Normalize(l.Code); err == nil && l.Code != before.Code {
		var source dealers.Source
		source, err = dealers.Resolve(ctx, tx, "code", l.Code)
		l.Dealer = source.DealerName
	}
	if err == nil && l.Region != "" && l.Region != before.Region {
		err = s.env.API.CheckRegions(ctx, tx, "region", []string{l.Region})
	}
	if err == nil && l.Offering != "" && l.Offering != before.Offering {
		_, err = s.env.Core.Catalog.Latest(ctx, tx, "offering", l.Offering)
	}
	if err != nil || l.Owner == "" || l.Owner == before.Owner && l.Region == before.Region {
		return err
	}
	owner, err := s.env.Core.Access.PrincipalByLoginTx(ctx, tx, l.Owner)
	if errors.Is(err, store.ErrNotFound) || err == nil && (owner.Revoked || !owner.Can(access.SalesWrite) || !owner.InRegion(l.Region)) {
		return fault.Bad("owner", l.Owner, "this user cannot work on the lead", "give the login of a colleague who works on leads in its region")
	}
	return err
}

// commit saves a lead, and returns it without personal data, because the response is stored and audited.
func (s *Service) commit(ctx context.Context, tx store.Tx, c *api.Call, l *Lead, e Entry) (Lead, error) {
	err := s.save(ctx, tx, l, e)
	c.Object, l.Contact = "lead/"+l.ID, Contact{}
	return *l, err
}

func errClosed(id string) error {
	return fault.New(fault.Conflict, "lead", id, "the lead is closed or has an order", "reopen the lead, or work on its order or customer")
}

func (s *Service) loadOpen(ctx context.Context, tx store.Tx, user access.Principal, id string) (*Lead, error) {
	l, err := s.load(ctx, tx, user, id)
	if err == nil && !l.open() {
		return nil, errClosed(id)
	}
	return l, err
}

type changeRequest struct {
	ID       string  `json:"-" path:"id"`
	Name     *string `doc:"Here and below, a field that is left out stays, and an empty one is removed." json:"name,omitempty"`
	Phone    *string `json:"phone,omitempty"`
	Email    *string `json:"email,omitempty"`
	Address  *string `json:"address,omitempty"`
	Kind     *string `enum:"individual,company" json:"kind,omitempty"`
	Region   *string `json:"region,omitempty" maxLength:"200"`
	Offering *string `json:"offering,omitempty" maxLength:"200"`
	Code     *string `json:"code,omitempty" maxLength:"100"`
	Owner    *string `json:"owner,omitempty" maxLength:"200"`
}

func (s *Service) change(ctx context.Context, tx store.Tx, c *api.Call, in changeRequest) (Lead, error) {
	l, err := s.loadOpen(ctx, tx, c.User, in.ID)
	if err != nil {
		return Lead{}, err
	}
	before := *l
	for field, value := range map[*string]*string{&l.Name: in.Name, &l.Phone: in.Phone, &l.Email: in.Email, &l.Address: in.Address,
		&l.Kind: in.Kind, &l.Region: in.Region, &l.Offering: in.Offering, &l.Code: in.Code, &l.Owner: in.Owner} {
		if value != nil {
			*field = *value
		}
	}
	if l.Region == "" && c.User.Limited() {
		return Lead{}, fault.Bad("region", "", "this field is required", "fill it in")
	}
	if err := s.check(ctx, tx, l, &before); err != nil {
		return Lead{}, err
	}
	e := Entry{Kind: entryChanged}
	if l.Owner != before.Owner {
		e = Entry{Kind: entryAssigned, Detail: l.Owner}
	}
	before.Contact = Contact{}
	c.Before = before
	return s.commit(ctx, tx, c, l, e)
}

type noteRequest struct {
	ID       string     `json:"-" path:"id"`
	Text     string     `json:"text" maxLength:"2000"`
	NextCall *time.Time `doc:"Within a year. Without it, no call is planned." json:"next_call,omitempty"`
}

func (s *Service) addNote(ctx context.Context, tx store.Tx, c *api.Call, in noteRequest) (Lead, error) {
	var problems fault.Collector
	now := s.env.Now()
	problems.Need(strings.TrimSpace(in.Text) != "", "text", "", "this field is required", "fill it in")
	problems.Need(in.NextCall == nil || in.NextCall.After(now.AddDate(0, 0, -1)) && in.NextCall.Before(now.AddDate(1, 0, 0)),
		"next_call", "", "the next call is in the past or too far ahead", "choose a time within a year")
	l, err := s.loadOpen(ctx, tx, c.User, in.ID)
	if err = cmp.Or(err, problems.Err()); err != nil {
		return Lead{}, err
	}
	l.State, l.NextCall, l.Owner = stateContacted, in.NextCall, cmp.Or(l.Owner, c.User.Login)
	return s.commit(ctx, tx, c, l, Entry{Kind: stateContacted, Text: in.Text})
}

type lossRequest struct {
	ID     string `json:"-" path:"id"`
	Reason string `enum:"no_coverage,price,competitor,unreachable,duplicate,spam,other" json:"reason"`
	Text   string `json:"text,omitempty" maxLength:"2000"`
}

func (s *Service) lose(ctx context.Context, tx store.Tx, c *api.Call, in lossRequest) (Lead, error) {
	l, err := s.loadOpen(ctx, tx, c.User, in.ID)
	if err != nil {
		return Lead{}, err
	}
	l.State, l.Reason = stateLost, in.Reason
	return s.commit(ctx, tx, c, l, Entry{Kind: stateLost, Detail: in.Reason, Text: in.Text})
}

func (s *Service) reopen(ctx context.Context, tx store.Tx, c *api.Call, in byID) (Lead, error) {
	l, err := s.load(ctx, tx, c.User, in.ID)
	if err != nil {
		return Lead{}, err
	}
	if l.State != stateLost {
		return Lead{}, fault.New(fault.Conflict, "lead", l.ID, "only a lost lead can be reopened", "check the lead's status")
	}
	l.State, l.Reason, l.NextCall = stateContacted, "", new(s.env.Now().UTC())
	return s.commit(ctx, tx, c, l, Entry{Kind: entryReopened})
}
