package tickets

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/events"
	"meridian/central/office/support/tickets/sla"
)

const keyPurpose = "ticket key"

// record is a row of tickets, with the entries that save has yet to write.
type record struct {
	ID, Customer, CustomerName, Account       string
	Channel, Queue, Category, Assignee, State string
	WrappedKey, Subject, Sender               []byte // nil after erasure
	Messages, Reopened, Rating                int
	CreatedAt, UpdatedAt                      time.Time
	RespondedAt, ClosedAt, RatedAt            *time.Time
	Timer                                     sla.Timer
	Disputed                                  bool

	now     time.Time
	pending []entry
}

const selectRecords = `SELECT t.id, t.customer, coalesce((SELECT name FROM published.customers WHERE id = t.customer),
	'') AS customer_name, t.account, t.channel,
	t.queue, t.category, t.assignee, t.state, t.wrapped_key, t.subject, t.sender, t.messages, t.reopened, t.rating, t.created_at, t.updated_at,
	t.responded_at, t.closed_at, t.rated_at, t.timer::JSONB AS timer, ` + hasDispute + ` AS disputed FROM tickets AS t WHERE `

// entry is a message or step to be written, and its event.
type entry struct {
	by                Actor
	kind, value, text string
	files             []File
	internal          bool
	event             events.Kind
	data              map[string]string
}

func (t *record) add(e entry) {
	if t.pending = append(t.pending, e); !e.internal {
		t.UpdatedAt = t.now
	}
}

func errNoTicket(id string) error {
	return fault.New(fault.NotFound, "id", id, "there is no such ticket", "check its number")
}

func (s *Service) load(ctx context.Context, tx store.Tx, by Actor, id string) (*record, error) {
	t, err := db.Row[record](ctx, tx, "read a ticket", selectRecords+`t.id = $1`, id)
	if errors.Is(err, store.ErrNotFound) {
		return nil, errNoTicket(id)
	} else if err != nil {
		return nil, err
	}
	t.now = s.now()
	return &t, s.reach(ctx, tx, by, t.Customer, t.Account, errNoTicket(id))
}

// edit records what has become due on a ticket, and then applies and saves a change.
func (s *Service) edit(ctx context.Context, tx store.Tx, by Actor, id string, change func(*record) error) (Ticket, error) {
	t, err := s.load(ctx, tx, by, id)
	if err != nil {
		return Ticket{}, err
	}
	if err := s.catchUp(ctx, tx, t); err != nil {
		return Ticket{}, err
	}
	if err := change(t); err != nil {
		return Ticket{}, err
	}
	return t.view(by), s.save(ctx, tx, t)
}

// view leaves personal data out, because the responses to writes are stored.
func (t *record) view(by Actor) Ticket {
	out := Ticket{ID: t.ID, Customer: t.Customer, Account: t.Account, Channel: t.Channel, Category: t.Category, Priority: t.Timer.Priority, State: t.State,
		Policy: t.Timer.Policy.Name, Disputed: t.Disputed, Rating: t.Rating, Erased: t.WrappedKey == nil,
		CreatedAt: t.CreatedAt.UTC(), UpdatedAt: t.UpdatedAt.UTC()}
	out.Response, out.Resolution = t.Timer.Clocks(t.now, t.State == Closed)
	if by.staff {
		out.Queue, out.Assignee = t.Queue, t.Assignee
	}
	if t.ClosedAt != nil {
		out.ClosedAt, out.CanRate = new(t.ClosedAt.UTC()), !out.Erased && t.Rating == 0
		out.CanReopen = !out.Erased && (by.staff || t.now.Sub(*t.ClosedAt) <= ReopenPeriod && t.Messages < MaxMessages)
	}
	return out
}

// save writes a ticket and its new entries, and announces them.
func (s *Service) save(ctx context.Context, tx store.Tx, t *record) error {
	timer, err := json.Marshal(t.Timer)
	if err != nil {
		return fmt.Errorf("encode the clocks of ticket %s: %w", t.ID, err)
	}
	check := t.Timer.NextCheck(t.now)
	if t.State == Waiting {
		check = new(t.UpdatedAt.Add(WaitPeriod))
	}
	pending, first := t.pending, t.Messages+1
	t.pending, t.Messages = nil, t.Messages+len(pending)
	if _, err := db.Exec(ctx, tx, "store a ticket",
		`INSERT INTO tickets (id, channel, created_at, customer, account, queue, category, priority, assignee, state,
			wrapped_key, subject, sender, messages, updated_at, responded_at, closed_at, reopened, rating, rated_at,
			timer, policy, response_due, resolution_due, response_breached, resolution_breached, alert, due_at, check_at)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18, $19, $20, $21, $22, $23, $24, $25, $26, $27, $28, $29)
		ON CONFLICT (id) DO UPDATE SET customer = $4, account = $5, queue = $6, category = $7, priority = $8, assignee = $9, state = $10,
			wrapped_key = $11, subject = $12, sender = $13, messages = $14, updated_at = $15, responded_at = $16,
			closed_at = $17, reopened = $18, rating = $19, rated_at = $20,
			timer = $21, policy = $22, response_due = $23, resolution_due = $24, response_breached = $25,
			resolution_breached = $26, alert = $27, due_at = $28, check_at = $29`,
		t.ID, t.Channel, t.CreatedAt, t.Customer, t.Account, t.Queue, t.Category, t.Timer.Priority, t.Assignee, t.State,
		t.WrappedKey, t.Subject, t.Sender, t.Messages, t.UpdatedAt, t.RespondedAt, t.ClosedAt, t.Reopened, t.Rating, t.RatedAt,
		string(timer), t.Timer.Policy.ID, t.Timer.Response.Due, t.Timer.Resolution.Due,
		t.Timer.Response.Level == sla.Breach, t.Timer.Resolution.Level == sla.Breach,
		t.Timer.Level(t.now), t.Timer.Due(), check); err != nil {
		return err
	}
	for i := range pending {
		if err := s.write(ctx, tx, t, first+i, &pending[i]); err != nil {
			return err
		}
	}
	for i := range pending {
		if err := s.announce(ctx, tx, t, first+i, &pending[i]); err != nil {
			return err
		}
	}
	return nil
}

func messageID(ticket string, seq int) string { return fmt.Sprintf("%s-%d", ticket, seq) }

func (s *Service) write(ctx context.Context, tx store.Tx, t *record, seq int, e *entry) error {
	var sealed []byte
	if e.text != "" || len(e.files) > 0 {
		key, err := s.keyOf(t)
		if err != nil {
			return err
		}
		sealed = key.seal(messageID(t.ID, seq), []byte(e.text))
		if err := s.storeFiles(ctx, tx, t.ID, key, seq, e.files); err != nil {
			return err
		}
	}
	if e.by.sender && e.kind == KindReply {
		e.value = ByEmail
	}
	_, err := db.Exec(ctx, tx, "store a ticket's message", `INSERT INTO ticket_messages (ticket, seq, at, kind, from_customer, author, internal, value, sealed)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)`, t.ID, seq, t.now, e.kind, !e.by.staff, e.by.user.Login, e.internal, e.value, sealed)
	return err
}

func (s *Service) announce(ctx context.Context, tx store.Tx, t *record, seq int, e *entry) error {
	if e.event == "" || t.WrappedKey == nil {
		return nil
	}
	change := Change{Kind: e.event, Ticket: t.ID, Customer: t.Customer, Message: messageID(t.ID, seq)}
	if t.Customer != "" {
		data := map[string]string{"ticket": t.ID, "number": t.ID, "message": change.Message}
		maps.Copy(data, e.data)
		if err := s.env.Events.Emit(ctx, tx, events.Event{Kind: e.event, Customer: t.Customer, Account: t.Account, Data: data}); err != nil {
			return err
		}
	}
	for _, observe := range s.observers {
		if err := observe(ctx, tx, change); err != nil {
			return err
		}
	}
	return nil
}

// ticketKey seals one ticket's texts and files. A ticket has a key of its own because it may begin without a customer.
type ticketKey struct {
	aead cipher.AEAD
	err  error // of any call of open
}

func errErased() error {
	return fault.New(fault.Conflict, "", "", "the ticket's personal data has been erased", "open a new ticket")
}

func (s *Service) keyOf(t *record) (*ticketKey, error) {
	if t.WrappedKey == nil {
		return nil, errErased()
	}
	secret, err := s.env.DataKey.Open(keyPurpose, t.ID, t.WrappedKey)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(secret)
	if err != nil {
		return nil, err
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	return &ticketKey{aead: aead}, err
}

func (k *ticketKey) seal(label string, plain []byte) []byte {
	return k.aead.Seal(nil, nil, plain, []byte(label))
}

func (k *ticketKey) open(label string, sealed []byte) []byte {
	if k.aead == nil || sealed == nil {
		return nil
	}
	plain, err := k.aead.Open(nil, nil, sealed, []byte(label))
	if err != nil {
		k.err = fmt.Errorf("open %s of a ticket: %w", label, err)
	}
	return plain
}
