package leads

import (
	"context"
	"fmt"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/normal"
	"meridian/central/office/kit/feature"
	"meridian/central/office/sales/dealers"
)

type filter struct {
	api.Page
	State string `doc:"open is new or contacted. due is new or contacted with a call that is due, the longest waiting first." enum:"all,open,due,new,contacted,ordered,won,lost" query:"state"`
	Query string `doc:"The beginnings of a name's words, or a whole phone number." maxLength:"100" query:"q"`
	Owner string `doc:"A login, or - for leads without an owner." query:"owner"`
	Code  string `doc:"A dealer's or a referral code." query:"code"`
}

func visibleTo(user access.Principal) *db.Where {
	var where db.Where
	if user.Limited() {
		where.And(`region = ANY(?::TEXT[])`, user.Regions)
	}
	return &where
}

func (s *Service) search(where *db.Where, user access.Principal, text string) error {
	if text != "" && !user.Can(access.PersonalRead) {
		return fault.New(fault.Forbidden, "q", "", "your role cannot search by personal data",
			"ask an admin for a role with the permission "+string(access.PersonalRead))
	}
	if phone, ok := normal.Phone(text); ok {
		sum, err := s.phoneSum(phone)
		where.And(`phone_sum = ?`, sum)
		return err
	}
	for _, word := range normal.Words(text) {
		where.And(`strpos(words, ?::TEXT) > 0`, " "+word)
	}
	return nil
}

func (s *Service) list(ctx context.Context, tx store.Tx, c *api.Call, in filter) (out api.List[Lead], _ error) {
	where, beyond, order := visibleTo(c.User), `(created_at, id) < (?, ?)`, `created_at DESC, id DESC`
	if err := s.search(where, c.User, in.Query); err != nil {
		return out, err
	}
	switch in.State {
	case "", "all":
	case "open":
		where.And(`state IN ('new', 'contacted')`)
	case "due":
		where.And(`state IN ('new', 'contacted') AND next_call <= ?`, s.env.Now())
		beyond, order = `(next_call, id) > (?, ?)`, `next_call, id`
	default:
		where.And(`state = ?`, in.State)
	}
	if in.Owner == "-" {
		where.And(`owner = ''`)
	} else {
		where.Filter(`owner = ?`, in.Owner)
	}
	if in.Code != "" {
		where.And(`code = ?`, dealers.Normalize(in.Code))
	}
	if err := where.After(in.After, beyond, new(time.Time), new(string)); err != nil {
		return out, err
	}
	found, err := s.read(ctx, tx, fmt.Sprintf("%s ORDER BY %s LIMIT %d", where.SQL(), order, in.Limit+1), where.Args...)
	for i := range found {
		found[i].mask()
	}
	return api.ListOf(found, in.Limit, func(l Lead) string {
		if in.State == "due" {
			return db.Cursor(l.NextCall, l.ID)
		}
		return db.Cursor(l.CreatedAt, l.ID)
	}), err
}

type byID struct {
	ID string `json:"-" path:"id"`
}

func (s *Service) get(ctx context.Context, tx store.Tx, c *api.Call, in byID) (out Details, _ error) {
	l, err := s.load(ctx, tx, c.User, in.ID)
	if err != nil {
		return out, err
	}
	l.mask()
	out.Lead = *l
	if out.History, err = s.history(ctx, tx, l.ID); err != nil || l.Phone == "" {
		return out, err
	}
	where := visibleTo(c.User)
	where.And(`id <> ? AND phone_sum = (SELECT phone_sum FROM leads WHERE id = ?)`, l.ID, l.ID)
	out.SamePhone, err = db.Values[string](ctx, tx, "find leads with one phone",
		`SELECT id FROM leads WHERE `+where.SQL()+` ORDER BY created_at DESC LIMIT 5`, where.Args...)
	return out, err
}

// reveal is a GET route, because the response of a write is stored.
func (s *Service) reveal(ctx context.Context, c *api.Call, in byID) (Applicant, error) {
	return store.Run(ctx, s.env.DB, "leads.reveal", func(ctx context.Context, tx store.Tx) (Applicant, error) {
		l, err := s.load(ctx, tx, c.User, in.ID)
		if err == nil && l.State == stateWon { // a customer's contacts need another permission
			err = errClosed(l.ID)
		}
		if err == nil {
			err = s.env.Disclose(ctx, tx, c.User, c.From, feature.Reveal, 1)
		}
		if err != nil {
			return Applicant{}, err
		}
		return l.Applicant, s.env.Core.Access.Record(ctx, tx, access.Audit{Operator: c.User.Login, From: c.From,
			Action: "GET " + leadsRoute + "/" + l.ID + "/contact", Object: "lead/" + l.ID, Before: []byte("null"), After: []byte(`{"revealed":["contact"]}`)})
	})
}
