package records

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/core/accounts"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
)

// Holder is another feature that keeps data about customers. Any function may be nil.
type Holder struct {
	Name string // its key in Export.Other
	// Export returns the data for JSON.
	Export func(ctx context.Context, tx store.Tx, customer string) (any, error)
	// Own returns the part that customers download themselves: no staff notes, checks or scores.
	Own func(ctx context.Context, tx store.Tx, customer string) (any, error)
	// Erase removes the data, in the transaction of the erasure.
	Erase func(ctx context.Context, tx store.Tx, customer string) error
	// EraseContacts removes what is filed under the person's contacts and under no customer.
	EraseContacts func(ctx context.Context, tx store.Tx, p *Personal) error
	// Unlinked finds records of no customer that may be about this one. See Record.Matches.
	Unlinked func(ctx context.Context, tx store.Tx, user access.Principal, r *Record) ([]Duplicate, error)
	// EraseUnlinked removes one of them.
	EraseUnlinked func(ctx context.Context, tx store.Tx, id string) error
	// Merge gives one customer's data to another, in the transaction of a merge and before the accounts move.
	Merge func(ctx context.Context, tx store.Tx, from, to string) error
	// Tables need no more than a new value in their column customer, which they get after Merge.
	Tables []string
}

// Hold makes a feature part of exports, erasures and merges. Call it while the features register.
func (s *Service) Hold(h Holder) { s.holders = append(s.holders, h) }

// The first two are GET routes, because the response of a write is stored.
func (s *Service) privacyRoutes() {
	reveal := customerOp("/personal", "reveal-customer", "Reveal a customer's personal data", access.CustomersReveal)
	export := customerOp("/export", "export-customer", "Export all data about a customer", access.CustomersReveal)
	reveal.Description = "Each call is audited and counts against the user's hourly limit."
	export.Description = reveal.Description
	api.Get(s.env.API, reveal, s.reveal)
	api.Get(s.env.API, export, s.export)
	readtx.Get(s.env, customerOp("/duplicates", "list-customer-duplicates", "List the records that may be about the same person", access.CustomersErase),
		s.listDuplicates)
	api.Post(s.env.API, customerOp("/erase", "erase-customer", "Erase a customer's personal data", access.CustomersErase), s.erase)
}

// disclose counts and audits a customer whose data is about to be handed over by the route under path.
func (s *Service) disclose(ctx context.Context, c *api.Call, customer, path string, what any) error {
	after, err := json.Marshal(what)
	if err != nil {
		return err
	}
	return s.env.DB.Do(ctx, "customers.disclose", func(ctx context.Context, tx store.Tx) error {
		if err := s.env.Disclose(ctx, tx, c.User, c.From, feature.Reveal, 1); err != nil {
			return err
		}
		return s.env.Core.Access.Record(ctx, tx, access.Audit{
			Operator: c.User.Login, From: c.From, Action: "GET /v1/customers/" + customer + path,
			Object: "customer/" + customer, Before: []byte("null"), After: after,
		})
	})
}

// opened reads a customer whose personal fields are needed.
func (s *Service) opened(ctx context.Context, tx store.Tx, id string) (*profile, error) {
	p, err := s.profile(ctx, tx, "id", id)
	if err == nil && p.Locked {
		return nil, s.env.DataKey.Err()
	}
	return p, err
}

func (s *Service) reveal(ctx context.Context, c *api.Call, in customerRef) (Personal, error) {
	p, err := store.Read(ctx, s.env.DB, "customers.reveal", func(ctx context.Context, tx store.Tx) (*profile, error) { return s.opened(ctx, tx, in.ID) })
	if err != nil {
		return Personal{}, err
	}
	if p.Empty() {
		return p.Personal, nil
	}
	what := map[string]any{"revealed": changedFields(&Record{}, &Record{Personal: p.Personal})}
	return p.Personal, s.disclose(ctx, c, p.ID, "/personal", what)
}

// Export is all data about one customer, unmasked.
type Export struct {
	ExportedAt time.Time      `json:"exported_at"`
	Customer   Customer       `json:"customer"`
	Payments   []Payment      `json:"payments" needs:"money:read" nullable:"false"`
	Orders     []Order        `json:"orders"   nullable:"false"`
	Other      map[string]any `doc:"The data of other features, such as sessions and history." json:"other" needs:"personal:read,money:read,sessions:read"`
}

func (s *Service) export(ctx context.Context, c *api.Call, in customerRef) (Export, error) {
	out, err := store.Read(ctx, s.env.DB, "customers.export", func(ctx context.Context, tx store.Tx) (Export, error) {
		return s.gather(ctx, tx, c.User, in.ID, s.holders)
	})
	if err != nil {
		return out, err
	}
	return out, s.disclose(ctx, c, in.ID, "/export", map[string]any{"exported": 1})
}

func (s *Service) gather(ctx context.Context, tx store.Tx, user access.Principal, id string, holders []Holder) (out Export, err error) {
	p, err := s.opened(ctx, tx, id)
	if err != nil {
		return out, err
	}
	var everywhere access.Principal
	out = Export{ExportedAt: s.env.Now().UTC(), Other: map[string]any{}}
	if out.Customer, err = withServices(ctx, tx, everywhere, &p.Record); err != nil {
		return out, err
	}
	if err := needAllRegions(ctx, tx, user, "id", id, []string{id}); err != nil {
		return out, err
	}
	paid := among(everywhere, "a.customer", []string{id})
	paid.And(customerPayments)
	if out.Payments, err = readPayments(ctx, tx, paid); err != nil {
		return out, err
	}
	if out.Orders, err = readOrders(ctx, tx, among(everywhere, "a.customer", []string{id})); err != nil {
		return out, err
	}
	for _, h := range holders {
		if h.Export == nil {
			continue
		}
		if out.Other[h.Name], err = h.Export(ctx, tx, id); err != nil {
			return out, fmt.Errorf("export %s: %w", h.Name, err)
		}
	}
	return out, nil
}

func errErased(field, id string) error {
	return fault.New(fault.Conflict, field, id, "the customer's personal data has been erased", "create a new customer")
}

// EraseRequest is the request of POST /v1/customers/{id}/erase.
type EraseRequest struct {
	ID   string   `json:"-" path:"id"`
	Keep []string `doc:"Duplicates that are somebody else's, as kind/id." example:"lead/7f3a" json:"keep,omitempty" maxItems:"1000"`
}

// Erasure is its response.
type Erasure struct {
	Record
	Duplicates []Duplicate `doc:"Records that may be about the same person, without their names." json:"duplicates,omitempty"`
}

func (s *Service) erase(ctx context.Context, tx store.Tx, c *api.Call, in EraseRequest) (out Erasure, err error) {
	p, err := s.opened(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	if c.Object = "customer/" + p.ID; p.ErasedAt == nil {
		if err := p.CheckOpen("id"); err != nil {
			return out, err
		}
		if err := mayErase(ctx, tx, c.User, p.ID); err != nil {
			return out, err
		}
		s.lastErasure.Store(time.Now().UnixMicro()) //meridian:wallclock
		out.Duplicates, err = s.wipe(ctx, tx, c.User, p, in.Keep)
	}
	out.Record = p.Record
	return out, err
}

// wipe removes a customer's personal data, from p as well, and returns the duplicates that it found.
func (s *Service) wipe(ctx context.Context, tx store.Tx, user access.Principal, p *profile, keep []string) ([]Duplicate, error) {
	kept, person := map[string]bool{}, p.Record
	for _, key := range keep {
		kept[key] = true
	}
	if _, _, err := s.env.Core.Accounts.ChangeCustomerTx(ctx, tx, accounts.CustomerChange{Customer: p.ID, Name: new(ErasedName)}); err != nil {
		return nil, err
	}
	e := unguardedEditOf(p)
	p.Name, p.Personal, p.wrappedKey, p.Details = ErasedName, Personal{}, nil, Details{Unit: p.Unit, ErasedAt: new(s.env.Now().UTC())}
	if err := s.save(ctx, tx, e); err != nil {
		return nil, err
	}
	if err := scrubResponses(ctx, tx, &p.Record); err != nil {
		return nil, err
	}
	for _, h := range s.holders {
		if err := h.erase(ctx, tx, &person); err != nil {
			return nil, fmt.Errorf("erase %s: %w", h.Name, err)
		}
	}
	if err := s.forgetCopies(ctx, tx, p.ID); err != nil {
		return nil, err
	}
	if err := s.wipeMerged(ctx, tx, p.ID); err != nil {
		return nil, err
	}
	duplicates, err := s.duplicates(ctx, tx, user, &person, kept)
	if err != nil {
		return nil, err
	}
	return duplicates, s.env.Events.Emit(ctx, tx, events.Event{Kind: Erased, Customer: p.ID})
}

func (h Holder) erase(ctx context.Context, tx store.Tx, r *Record) (err error) {
	if h.Erase != nil {
		err = h.Erase(ctx, tx, r.ID)
	}
	if h.EraseContacts != nil && err == nil {
		err = h.EraseContacts(ctx, tx, &r.Personal)
	}
	return err
}

func mayErase(ctx context.Context, tx store.Tx, user access.Principal, id string) error {
	subscriptions, err := readSubscriptions(ctx, tx, among(access.Principal{}, "a.customer", []string{id}))
	if err != nil {
		return err
	}
	if err := needAllRegions(ctx, tx, user, "id", id, []string{id}); err != nil {
		return err
	}
	for i := range subscriptions {
		if !subscriptions[i].Terminated {
			return fault.New(fault.Conflict, "id", id, "the customer still has a service",
				"terminate all their services, wait until the region confirms it, and erase again")
		}
	}
	units, _, err := subtree(ctx, tx, id)
	if err != nil {
		return err
	}
	names, err := db.Values[string](ctx, tx, "read units", `SELECT name FROM customers WHERE id = ANY($1::TEXT[]) AND name <> $2`, units[1:], ErasedName)
	if err == nil && len(names) > 0 {
		return fault.New(fault.Conflict, "id", id, "the customer has branches or departments", "erase or move them first")
	}
	return err
}

// scrubResponses replaces the stored responses that describe a customer with the erased record.
// They stay plain JSON until then, so that a server of an earlier release can replay them.
func scrubResponses(ctx context.Context, tx store.Tx, erased *Record) error {
	stored, err := db.Rows[struct {
		Operator, Key string
		Body          []byte
	}](ctx, tx, "read stored responses", `
		SELECT i.operator, i.key, i.body FROM customer_responses AS r JOIN idempotency AS i ON i.operator = r.operator AND i.key = r.key
		WHERE r.customer = $1`, erased.ID)
	if err != nil {
		return err
	}
	for _, r := range stored {
		var old Created
		if json.Unmarshal(r.Body, &old) != nil || old.ID != erased.ID || old.Kind != erased.Kind {
			continue // the key has expired and was used again
		}
		body, err := json.Marshal(Created{Record: *erased, Account: old.Account})
		if err != nil {
			return err
		}
		if err := corerows.ReplaceResponse(ctx, tx, r.Operator, r.Key, append(body, '\n')); err != nil {
			return err
		}
	}
	_, err = db.Exec(ctx, tx, "forget stored responses", `DELETE FROM customer_responses WHERE customer = $1`, erased.ID)
	return err
}

// refuseErased refuses new subscriptions on the accounts of erased customers.
func (s *Service) refuseErased(ctx context.Context, tx store.Tx, accountIDs []string) error {
	if len(accountIDs) == 0 {
		return nil
	}
	owners, err := db.Values[string](ctx, tx, "read owners", `SELECT customer FROM published.accounts WHERE id = ANY($1::TEXT[])`, accountIDs)
	if err != nil {
		return err
	}
	profiles, err := s.profiles(ctx, tx, owners)
	for _, p := range profiles {
		if p.ErasedAt != nil {
			return errErased("account", "")
		}
	}
	return err
}
