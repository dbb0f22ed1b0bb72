package tickets

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/settings"
	"meridian/internal/web"
)

// Kinds of choices.
const (
	Queue       = "queue"
	Category    = "category"
	CannedReply = "canned_reply"
)

const (
	defaultCategory = "question"
	disputeCategory = "billing"
	maxSettings     = 200 // of one kind
)

// Choice is a queue, a category or a canned reply.
type Choice struct {
	Kind     string `enum:"queue,category,canned_reply" json:"kind"`
	ID       string `doc:"Leave it out to create one." json:"id,omitempty"`
	Name     string `json:"name"`
	Queue    string `doc:"Of a category: the queue of its new tickets." json:"queue,omitempty"`
	Priority string `doc:"Of a category: the priority of its new tickets." enum:"low,normal,high,urgent" json:"priority,omitempty"`
	Text     string `doc:"Of a canned reply. {name} and {ticket} stand for the customer's name and the ticket's number." json:"text,omitempty"`
	Retired  bool   `doc:"It is no longer offered." json:"retired,omitempty"`
}

// builtInChoices are translated where they are shown, until someone edits them.
func builtInChoices() []Choice {
	return []Choice{
		{Kind: Queue, ID: "support", Name: web.Mark("Support")},
		{Kind: Queue, ID: "network", Name: web.Mark("Network")},
		{Kind: Queue, ID: "billing", Name: web.Mark("Billing")},
		{Kind: Category, ID: defaultCategory, Name: web.Mark("General question"), Queue: "support", Priority: "normal"},
		{Kind: Category, ID: "connection", Name: web.Mark("Connection problem"), Queue: "network", Priority: "high"},
		{Kind: Category, ID: disputeCategory, Name: web.Mark("Invoices and payments"), Queue: "billing", Priority: "normal"},
		{Kind: CannedReply, ID: "restart", Name: web.Mark("Restart the router"),
			Text: web.Mark("Please switch your router off for 30 seconds, switch it on again, and tell us whether the connection works.")},
		{Kind: CannedReply, ID: "solved", Name: web.Mark("Problem solved"),
			Text: web.Mark("We have solved the problem. If it returns, please reply to this message.")},
	}
}

func loadSettings[T any](ctx context.Context, tx store.Tx, kind string) ([]T, error) {
	return db.Values[T](ctx, tx, "read ticket settings", `SELECT body::JSONB FROM ticket_settings WHERE kind = $1 ORDER BY body::JSONB->>'name', id`, kind)
}

func saveSetting(ctx context.Context, tx store.Tx, kind, id string, value any) error {
	row := settings.Row{Table: "ticket_settings", Column: "body", Key: settings.Key{"kind": kind, "id": id}}
	return settings.Save(ctx, tx, row, value)
}

// Choices lists the choices of a kind, retired ones too. The built-in ones come first.
func Choices(ctx context.Context, tx store.Tx, kind string) ([]Choice, error) {
	out := slices.DeleteFunc(builtInChoices(), func(c Choice) bool { return c.Kind != kind })
	stored, err := loadSettings[Choice](ctx, tx, kind)
	for _, c := range stored {
		if i := indexOf(out, c.ID); i >= 0 {
			out[i] = c
		} else {
			out = append(out, c)
		}
	}
	return out, err
}

func indexOf(list []Choice, id string) int {
	return slices.IndexFunc(list, func(c Choice) bool { return c.ID == id })
}

func errNotListed(field, id string) error {
	return fault.Bad(field, id, "this is not in the list", "choose from the ticket settings")
}

func errTooMany() error {
	return fault.New(fault.Conflict, "", "", "the list has 200 entries, which is its limit", "edit an entry that is no longer used")
}

func activeChoice(ctx context.Context, tx store.Tx, kind, id string) (Choice, error) {
	list, err := Choices(ctx, tx, kind)
	if i := indexOf(list, id); i >= 0 && !list[i].Retired {
		return list[i], err
	}
	return Choice{}, cmp.Or(err, errNotListed(kind, id))
}

func listChoices(ctx context.Context, tx store.Tx, _ Actor, _ struct{}) (out api.List[Choice], _ error) {
	for _, kind := range []string{Queue, Category, CannedReply} {
		list, err := Choices(ctx, tx, kind)
		if err != nil {
			return out, err
		}
		out.Items = append(out.Items, list...)
	}
	return out, nil
}

func (s *Service) setChoice(ctx context.Context, tx store.Tx, c *api.Call, in Choice) (Choice, error) {
	list, err := Choices(ctx, tx, in.Kind)
	if err != nil {
		return in, err
	}
	var faults fault.Collector
	out := Choice{Kind: in.Kind, ID: cmp.Or(in.ID, s.env.NewID()), Name: checkText(&faults, "name", in.Name, 100, true), Retired: in.Retired}
	switch i := indexOf(list, in.ID); {
	case i >= 0:
		c.Before = list[i]
	case in.ID != "":
		return in, errNotListed("id", in.ID)
	case len(list) >= maxSettings:
		return in, errTooMany()
	}
	switch in.Kind {
	case CannedReply:
		out.Text = checkText(&faults, "text", in.Text, MaxText, true)
	case Category:
		out.Queue, out.Priority = in.Queue, cmp.Or(in.Priority, "normal")
		_, err = activeChoice(ctx, tx, Queue, in.Queue)
		faults.Need(!in.Retired || in.ID != defaultCategory && in.ID != disputeCategory, "retired", "",
			"new tickets or disputes need this category", "rename it instead")
	case Queue:
		list, err = Choices(ctx, tx, Category)
		used := slices.ContainsFunc(list, func(c Choice) bool { return !c.Retired && c.Queue == out.ID })
		faults.Need(!in.Retired || !used, "retired", "", "a category sends its tickets to this queue", "give that category another queue first")
	}
	if faults.Add(err); faults.Err() != nil {
		return in, faults.Err()
	}
	c.Object = "ticket-" + out.Kind + "/" + out.ID
	return out, saveSetting(ctx, tx, out.Kind, out.ID, out)
}
