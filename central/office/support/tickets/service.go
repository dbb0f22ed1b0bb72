package tickets

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/billing/collections"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/agenda"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/loop"
)

// Service keeps tickets. Its methods run in the caller's transaction. The Ticket that a change returns has no
// personal data.
type Service struct {
	env         *feature.Env
	customers   *records.Service
	invoices    *invoices.Service
	collections *collections.Service
	observers   []func(context.Context, store.Tx, Change) error
}

// Register builds the service, and adds its routes and the loop that watches the clocks.
func Register(env *feature.Env, c *records.Service, inv *invoices.Service, col *collections.Service) *Service {
	s := &Service{env: env, customers: c, invoices: inv, collections: col}
	s.routes()
	s.settingRoutes()
	c.Hold(records.Holder{Name: "tickets", Export: s.exporter(System()), Own: s.exporter(Sender()), Erase: s.eraseCustomer,
		Unlinked: s.unlinked, EraseUnlinked: s.eraseTicket, Tables: []string{"tickets"}})
	env.Events.Follow("", s.noticeCreditNotes)
	loop.Start(env, loop.Loop{Name: "check the clocks of tickets", Every: checkEvery, Step: s.Check,
		When: feature.Probe{Due: []string{`SELECT 1 FROM tickets WHERE state IN ('open', 'waiting') AND check_at <= $1`}, Args: env.AtNow},
		Next: agenda.Earliest(`SELECT min(check_at) FROM tickets WHERE state IN ('open', 'waiting')`)})
	return s
}

// OnChange has fn called in the transaction of every event, also for tickets without a customer. fn must not change
// the ticket. Call OnChange while the features register.
func (s *Service) OnChange(fn func(context.Context, store.Tx, Change) error) {
	s.observers = append(s.observers, fn)
}

func (s *Service) now() time.Time { return s.env.Now().UTC().Truncate(time.Microsecond) }

// checkText returns a text as it is stored.
func checkText(faults *fault.Collector, field, text string, most int, required bool) string {
	text = strings.TrimSpace(strings.NewReplacer("\r\n", "\n", "\x00", "").Replace(strings.ToValidUTF8(text, "\uFFFD")))
	faults.Need(text != "" || !required, field, "", "this field is required", "fill it in")
	faults.Need(utf8.RuneCountInString(text) <= most, field, "", "the text is too long", fmt.Sprintf("use at most %d characters", most))
	return text
}

// Reply adds a message. The first reply of staff to the customer stops the response clock.
func (s *Service) Reply(ctx context.Context, tx store.Tx, by Actor, id string, in Reply) (Ticket, error) {
	if !by.staff {
		in = Reply{Text: in.Text, Files: in.Files, FromCustomer: true}
	}
	var faults fault.Collector
	e := entry{by: by, kind: KindReply, text: checkText(&faults, "text", in.Text, MaxText, len(in.Files) == 0), files: checkFiles(&faults, in.Files)}
	faults.Need(in.State == "" || !in.Internal && !in.FromCustomer && slices.Contains([]string{Open, Waiting, Closed}, in.State), "state", in.State,
		"only a reply to the customer can set the state, to open, waiting or closed", "leave it out")
	return s.edit(ctx, tx, by, id, func(t *record) error {
		if err := faults.Err(); err != nil {
			return err
		}
		if err := t.checkRoom(by); err != nil {
			return err
		}
		if err := checkFileRoom(ctx, tx, t.ID, e.files); err != nil {
			return err
		}
		switch {
		case in.Internal:
			e.kind, e.internal = KindNote, true
		case in.FromCustomer:
			if err := t.move(by, Open); err != nil {
				return err
			}
			e.by.staff, e.event = false, EventCustomerReplied
		default:
			t.answer(e)
			return t.move(by, cmp.Or(in.State, t.State))
		}
		t.add(e)
		return nil
	})
}

func (t *record) checkRoom(by Actor) error {
	if t.WrappedKey == nil {
		return errErased()
	}
	if t.Messages >= 2*MaxMessages || !by.staff && t.Messages >= MaxMessages {
		return fault.New(fault.Conflict, "", "", "the ticket has too many messages", "open a new ticket")
	}
	return nil
}

// answer adds a reply of staff to the customer.
func (t *record) answer(e entry) {
	e.kind, e.event = KindReply, EventReplied
	if t.add(e); t.RespondedAt == nil {
		t.RespondedAt, t.Timer.Response.Done = new(t.now), true
	}
}

// move changes the state, and pauses or resumes the clocks.
func (t *record) move(by Actor, state string) error {
	switch {
	case state == t.State:
		return nil
	case state == Closed && t.Disputed:
		return fault.New(fault.Conflict, "", "", "the ticket has an open dispute", "credit, refuse or withdraw the dispute, which closes the ticket")
	case state == Closed:
		t.ClosedAt = new(t.now)
		t.add(entry{by: by, kind: stepClosed, event: EventClosed})
	case t.State == Closed && !t.view(by).CanReopen:
		return fault.New(fault.Conflict, "", "", "the ticket can no longer be reopened", "open a new ticket")
	case t.State == Closed:
		t.ClosedAt, t.Reopened = nil, t.Reopened+1
		t.add(entry{by: by, kind: stepReopened, event: EventReopened})
	}
	if t.State = state; state == Open {
		t.Timer.Resume(t.now)
	} else {
		t.Timer.Pause(t.now)
	}
	return nil
}

// Close closes a ticket. A customer who does so withdraws its dispute; staff must decide the dispute instead.
func (s *Service) Close(ctx context.Context, tx store.Tx, by Actor, id string) (Ticket, error) {
	return s.edit(ctx, tx, by, id, func(t *record) error {
		if t.Disputed && !by.staff {
			return s.endDispute(ctx, tx, by, t, Withdrawn, "")
		}
		return t.move(by, Closed)
	})
}

// Reopen returns a closed or waiting ticket to its queue. Its clocks continue, and a decided dispute stays decided.
func (s *Service) Reopen(ctx context.Context, tx store.Tx, by Actor, id string) (Ticket, error) {
	return s.edit(ctx, tx, by, id, func(t *record) error { return t.move(by, Open) })
}

// Rate stores the customer's satisfaction with a closed ticket, once.
func (s *Service) Rate(ctx context.Context, tx store.Tx, by Actor, id string, in Rating) (Ticket, error) {
	var faults fault.Collector
	score, comment := strconv.Itoa(in.Score), checkText(&faults, "comment", in.Comment, MaxText, false)
	faults.Need(in.Score >= 1 && in.Score <= 5, "score", score, "a score is needed", "choose from 1 to 5")
	return s.edit(ctx, tx, by, id, func(t *record) error {
		if !t.view(by).CanRate {
			return fault.New(fault.Conflict, "", "", "a ticket can be rated once, after it is closed", "write a message instead")
		}
		t.Rating, t.RatedAt = in.Score, new(t.now)
		t.add(entry{by: Actor{user: by.user}, kind: stepRated, value: score, text: comment, event: EventRated, data: map[string]string{"score": score}})
		return faults.Err()
	})
}

// Routing changes who works on a ticket, and how soon. An absent field stays.
type Routing struct {
	ID       string  `json:"-" path:"id"`
	Queue    string  `json:"queue,omitempty"`
	Category string  `json:"category,omitempty"`
	Priority string  `enum:"low,normal,high,urgent" json:"priority,omitempty"`
	Assignee *string `doc:"Empty for nobody." json:"assignee,omitempty"`
}

func (s *Service) route(ctx context.Context, tx store.Tx, by Actor, in Routing) (Ticket, error) {
	return s.edit(ctx, tx, by, in.ID, func(t *record) error {
		var faults fault.Collector
		step := func(kind, value string) { t.add(entry{by: by, kind: kind, value: value, internal: true}) }
		choose := func(kind, id string, field *string) {
			if id != "" && id != *field {
				c, err := activeChoice(ctx, tx, kind, id)
				faults.Add(err)
				*field = id
				step(kind, c.Name)
			}
		}
		choose(Queue, in.Queue, &t.Queue)
		choose(Category, in.Category, &t.Category)
		if in.Priority != "" && in.Priority != t.Timer.Priority {
			t.Timer.Change(t.Timer.Policy, in.Priority, t.now)
			step(StepPriority, in.Priority)
		}
		if in.Assignee != nil && *in.Assignee != t.Assignee {
			t.Assignee = *in.Assignee
			faults.Add(s.checkAssignee(ctx, tx, "assignee", t.Assignee, t))
			step(stepAssigned, t.Assignee)
		}
		return faults.Err()
	})
}
