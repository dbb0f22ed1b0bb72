package tickets

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"net/mail"
	"slices"
	"strconv"
	"strings"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/records/payref"
	"meridian/central/office/support/tickets/sla"
)

// Open opens a ticket and starts its clocks.
func (s *Service) Open(ctx context.Context, tx store.Tx, by Actor, in NewTicket) (Ticket, error) {
	t := &record{}
	if err := s.own(ctx, tx, by, t, in.Customer, in.Account); err != nil {
		return Ticket{}, err
	}
	if err := s.begin(ctx, tx, by, t, in); err != nil {
		return Ticket{}, err
	}
	return t.view(by), s.save(ctx, tx, t)
}

// own gives a ticket its customer and account, either of which may be left out.
func (s *Service) own(ctx context.Context, tx store.Tx, by Actor, t *record, customer, account string) error {
	missing := fault.Missing("customer", customer, "the customer", "find the id in the list of customers")
	if account != "" {
		missing = fault.Missing("account", account, "the account", "choose one of the customer's accounts")
		owner, err := db.Values[string](ctx, tx, "read an account's owner", `SELECT customer FROM published.accounts WHERE id = $1`, account)
		if err != nil {
			return err
		}
		if len(owner) == 0 || customer != "" && customer != owner[0] {
			return missing
		}
		customer = owner[0]
	}
	t.Customer, t.Account = customer, account
	if err := s.reach(ctx, tx, by, customer, account, missing); err != nil || customer == "" {
		return err
	}
	if err := s.checkNotErased(ctx, tx, customer); err != nil || account != "" {
		return err
	}
	accounts, err := db.Values[string](ctx, tx, "choose a ticket's account", `SELECT a.id FROM published.accounts AS a WHERE a.customer = $1
		AND `+payref.NotReplaced("a.id")+`
		ORDER BY NOT EXISTS (SELECT 1 FROM ticket_settings WHERE kind = $2 AND id = a.id), a.created_at, a.id`, customer, accountKind)
	for _, id := range accounts {
		if err := s.reach(ctx, tx, by, customer, id, missing); !fault.Is(err, fault.Forbidden) {
			t.Account = id
			return err
		}
	}
	return err
}

func (s *Service) checkNotErased(ctx context.Context, tx store.Tx, customer string) error {
	c, err := s.customers.Masked(ctx, tx, customer)
	return cmp.Or(err, c.CheckOpen("customer"))
}

func (in *NewTicket) check(t *record) error {
	var faults fault.Collector
	in.Subject = checkText(&faults, "subject", strings.Join(strings.Fields(in.Subject), " "), MaxSubject, true)
	in.Text, in.Files = checkText(&faults, "text", in.Text, MaxText, len(in.Files) == 0), checkFiles(&faults, in.Files)
	faults.Need(t.Customer != "" || in.Sender != "", "customer", "", "the ticket needs a customer or a sender", "give one of them")
	if address, err := mail.ParseAddress(in.Sender); err == nil {
		in.Sender = address.Address
	} else {
		faults.Need(in.Sender == "", "sender", "", "this is not an e-mail address", "write it as name@example.com")
	}
	faults.Need(in.Priority == "" || slices.Contains(sla.Priorities(), in.Priority), "priority", in.Priority,
		"this is not a priority", "give low, normal, high or urgent")
	return faults.Err()
}

// begin fills in a new ticket that has its customer and account. It writes nothing.
func (s *Service) begin(ctx context.Context, tx store.Tx, by Actor, t *record, in NewTicket) error {
	if t.now = s.now(); !by.staff {
		in.Priority, in.Assignee = "", ""
	}
	if err := in.check(t); err != nil {
		return err
	}
	if err := checkDailyLimit(ctx, tx, by, t); err != nil {
		return err
	}
	category, err := activeChoice(ctx, tx, Category, cmp.Or(in.Category, defaultCategory))
	if err != nil {
		return err
	}
	queue, err := activeChoice(ctx, tx, Queue, cmp.Or(in.Queue, category.Queue))
	if err != nil {
		return err
	}
	if err := s.checkAssignee(ctx, tx, "assignee", in.Assignee, t); err != nil {
		return err
	}
	policy, err := s.policyOf(ctx, tx, t.Account)
	if err != nil {
		return err
	}
	if t.ID, err = newNumber(ctx, tx); err != nil {
		return err
	}
	secret := make([]byte, 32)
	rand.Read(secret)
	if t.WrappedKey, err = s.env.DataKey.Seal(keyPurpose, t.ID, secret); err != nil {
		return err
	}
	key, err := s.keyOf(t)
	if err != nil {
		return err
	}
	t.Subject, t.Sender = key.seal("subject", []byte(in.Subject)), key.seal("sender", []byte(in.Sender))
	t.Channel, t.Queue, t.Category, t.Assignee, t.State, t.CreatedAt = cmp.Or(in.Channel, ByAPI), queue.ID, category.ID, in.Assignee, Open, t.now
	t.Timer = sla.Start(policy, cmp.Or(in.Priority, category.Priority), t.now)
	by.staff = false // the request is the customer's, whoever enters it
	t.add(entry{by: by, kind: KindReply, text: in.Text, files: in.Files, event: EventOpened})
	return nil
}

func checkDailyLimit(ctx context.Context, tx store.Tx, by Actor, t *record) error {
	if by.staff || t.Customer == "" {
		return nil
	}
	n, err := db.Value[int](ctx, tx, "count a customer's new tickets",
		`SELECT count(*) FROM tickets WHERE customer = $1 AND updated_at > $2 AND created_at > $2`, t.Customer, t.now.Add(-24*time.Hour))
	if n >= MaxPerDay {
		return fault.New(fault.Throttled, "", "", "too many tickets were opened today", "write in an existing ticket, or try again tomorrow")
	}
	return err
}

// newNumber returns eight random digits that no ticket has. A counter would make all new tickets wait for one row.
func newNumber(ctx context.Context, tx store.Tx) (string, error) {
	for {
		var random [8]byte
		rand.Read(random[:])
		id := strconv.FormatUint(10_000_000+binary.BigEndian.Uint64(random[:])%90_000_000, 10)
		if taken, err := db.Values[string](ctx, tx, "check a ticket's number", `SELECT id FROM tickets WHERE id = $1`, id); len(taken) == 0 {
			return id, err
		}
	}
}

// Attach gives an unknown sender's ticket to a customer, under their SLA policy. account may be empty.
func (s *Service) Attach(ctx context.Context, tx store.Tx, by Actor, id, customer, account string) (Ticket, error) {
	return s.edit(ctx, tx, by, id, func(t *record) error {
		switch {
		case t.Customer != "":
			return fault.New(fault.Conflict, "", "", "the ticket has a customer already", "open a new ticket")
		case customer == "" && account == "":
			return fault.Bad("customer", "", "this field is required", "fill it in")
		}
		if err := s.own(ctx, tx, by, t, customer, account); err != nil {
			return err
		}
		if err := s.checkAssignee(ctx, tx, "", t.Assignee, t); fault.Is(err, fault.Invalid) {
			t.Assignee = ""
		} else if err != nil {
			return err
		}
		policy, err := s.policyOf(ctx, tx, t.Account)
		if err != nil {
			return err
		}
		t.Timer.Change(policy, t.Timer.Priority, t.now)
		t.add(entry{by: by, kind: stepAttached, internal: true, event: EventAttached})
		return nil
	})
}
