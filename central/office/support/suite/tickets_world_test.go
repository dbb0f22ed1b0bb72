package suite_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/billing/invoices"
	"meridian/central/office/customers/records"
	"meridian/central/office/support/tickets"
	"meridian/central/office/support/tickets/sla"
	"meridian/central/office/testkit"
	"meridian/internal/pure/money"
)

// ticketWorld is a centre with an agent and a user from finance.
type ticketWorld struct {
	stillWorld
	s              *tickets.Service
	agent, finance testkit.User
}

func startTickets(t *testing.T) ticketWorld {
	f := ticketWorld{stillWorld: startStill(t, time.Now())}
	f.s, f.agent, f.finance = f.Server.Office().Tickets, f.User("agent", access.Agent), f.User("finance", access.Finance)
	return f
}

func TestTickets(t *testing.T) {
	f := startTickets(t)
	for _, c := range []struct {
		name string
		run  func(ticketWorld)
	}{
		{"conversation", conversation}, {"reach", reach}, {"attachments", attachments},
		{"unknown sender", unknownSender}, {"privacy", privacy}, {"settings", settings},
		{"queue", queue}, {"breach", breach}, {"waiting", waiting},
		{"credited dispute", creditedDispute}, {"refused dispute", refusedDispute}, {"credit from the invoice", creditFromInvoice},
		{"payment during a dispute", paymentDuringDispute}, {"consolidated invoice", consolidated},
	} {
		t.Run(c.name, func(t *testing.T) {
			f, centre := f, *f.Centre
			f.World, centre.Client = &testkit.World{Centre: &centre, T: t}, testkit.NewClient(t, f.URL, testkit.AdminToken)
			f.agent.Client, f.finance.Client = testkit.NewClient(t, f.URL, f.agent.Token), testkit.NewClient(t, f.URL, f.finance.Token)
			c.run(f)
		})
	}
}

// It has a centre of its own, because pass moves the clock of the pages but not that of the proposals.
func TestTicketApprovals(t *testing.T) { approvals(startTickets(t)) }

// pass moves the clock, and checks the tickets twice at once, as two servers would.
func (f ticketWorld) pass(d time.Duration) {
	f.T.Helper()
	f.Pass(d)
	other := make(chan error)
	go func() { other <- f.s.Check(f.T.Context()) }()
	testkit.Must(f.T, errors.Join(f.s.Check(f.T.Context()), <-other))
}

// call runs a method of the service, and returns "ok" or the code of its refusal.
func call[In, Out any](f ticketWorld, method func(context.Context, store.Tx, tickets.Actor, In) (Out, error), by tickets.Actor, in In) (Out, fault.Code) {
	f.T.Helper()
	out, err := store.Run(f.T.Context(), f.Env.DB, "test", func(ctx context.Context, tx store.Tx) (Out, error) { return method(ctx, tx, by, in) })
	if list := fault.List(err); len(list) > 0 {
		return out, list[0].Code
	}
	testkit.Must(f.T, err)
	return out, "ok"
}

func callOn[In, Out any](
	f ticketWorld, method func(context.Context, store.Tx, tickets.Actor, string, In) (Out, error), by tickets.Actor,
	id string, in In,
) fault.Code {
	f.T.Helper()
	return code(call(f, func(ctx context.Context, tx store.Tx, by tickets.Actor, in In) (Out, error) {
		return method(ctx, tx, by, id, in)
	}, by, in))
}

func code[T any](_ T, c fault.Code) fault.Code { return c }

func (f ticketWorld) customer(login string) (testkit.Subscriber, tickets.Actor) {
	s := f.Subscriber("Customer "+login, login, "north", "")
	return s, tickets.Customer(s.Customer)
}

func (f ticketWorld) open(customer, priority string) string {
	f.T.Helper()
	var t tickets.Ticket
	f.agent.Post("/v1/tickets", tickets.NewTicket{Customer: customer, Priority: priority, Subject: "No internet", Text: "The router blinks red."}, &t)
	return t.ID
}

func route(id, name string) string { return "/v1/tickets/" + id + "/" + name }

func (f ticketWorld) get(id string) (d tickets.Detail) {
	f.T.Helper()
	f.Get("/v1/tickets/"+id, &d)
	return d
}

func kinds(d tickets.Detail) []string {
	return db.Column(d.Messages, func(m tickets.Message) string { return m.Kind })
}

func (f ticketWorld) events(customer string) []string {
	return f.Texts(`SELECT split_part(kind, '.', 2) FROM events WHERE customer = $1 AND kind LIKE 'ticket.%' ORDER BY 1`, customer)
}

func (f ticketWorld) balance(account string) string {
	var a records.Account
	f.Get("/v1/accounts/"+account, &a)
	return a.Balance
}

// bill issues a document with lines of 50, 30 and 20, which is due today.
func (f ticketWorld) bill(s testkit.Subscriber, more ...invoices.Line) string {
	f.T.Helper()
	id, err := store.Run(f.T.Context(), f.Env.DB, "test", func(ctx context.Context, tx store.Tx) (string, error) {
		v := &invoices.Invoice{Kind: invoices.KindDebitNote, Account: s.Account, Currency: "EUR", Due: f.Env.Now()}
		for _, amount := range []money.Amount{50e6, 30e6, 20e6} {
			v.Lines = append(v.Lines, invoices.Line{Kind: invoices.LineManual, Subscription: s.Subscription, Description: "Technician's visit", Amount: amount})
		}
		v.Lines = append(v.Lines, more...)
		err := f.Server.Office().Invoices.Issue(ctx, tx, []*invoices.Invoice{v})
		return v.ID, err
	})
	testkit.Must(f.T, err)
	return id
}

// gold gives an account penalties of 10 and 40 for urgent tickets, which escalate to finance.
func (f ticketWorld) gold(account string) sla.Policy {
	p := sla.Default("Asia/Riyadh", "EUR")
	p.ID, p.Name, p.EscalateTo, p.Targets[0].ResponsePenalty, p.Targets[0].ResolutionPenalty = "", "Gold", "finance", "10", "40"
	f.Post("/v1/sla-policies", p, &p)
	f.Post("/v1/accounts/"+account+"/sla-policy", body{"policy": p.ID}, nil)
	return p
}

// twice sends a write two times at once, and returns the sorted statuses.
func (f ticketWorld) twice(path string, in body) []int {
	statuses := make([]int, 2)
	var wg sync.WaitGroup
	for i, client := range []*testkit.Client{f.Client, f.finance.Client} {
		wg.Go(func() { statuses[i] = client.Do("POST", path, "", in).Status })
	}
	wg.Wait()
	slices.Sort(statuses)
	return statuses
}
