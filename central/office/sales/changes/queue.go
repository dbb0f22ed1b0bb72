package changes

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
)

type listRequest struct {
	api.Page
	Queue    string `doc:"Running orders: the user's, those at a step that the user's role may do, the late ones, or all." enum:"mine,role,overdue,running" json:"-" query:"queue"`
	State    string `enum:"open,waiting,done,cancelled" json:"-" query:"state"`
	Process  string `enum:"new_connection,plan_change,relocation,termination,repair" json:"-" query:"process"`
	Step     string `json:"-" query:"step"`
	Customer string `json:"-" query:"customer"`
	Ticket   string `json:"-" query:"ticket"`
	Region   string `json:"-" query:"region"`
	Number   int64  `json:"-" query:"number"`
	Sort     string `doc:"The default is due for a queue, and otherwise -number." enum:"due,-due,number,-number" json:"-" query:"sort"`
}

// Item is an order in a list.
type Item struct {
	Order
	CustomerName string `json:"customer_name" needs:"personal:read"`
}

// conditions selects the orders that a request asks for and the user may see.
func (in *listRequest) conditions(user access.Principal, now time.Time) *db.Where {
	var where db.Where
	where.Filter("region = ANY(?::TEXT[])", user.Regions)
	if in.Queue != "" {
		where.And("state IN ('open', 'waiting')")
	}
	switch in.Queue {
	case "mine":
		where.And("assignee = ?", user.Login)
	case "role":
		where.And("state = 'open' AND scheduled_at IS NULL AND owner IN ('', ?) AND step = ANY(?::TEXT[])", user.Role, stepsFor(user))
	case "overdue":
		where.And("due_at < ?", now)
	}
	where.Filter("state = ?", in.State)
	where.Filter("process = ?", in.Process)
	where.Filter("step = ?", in.Step)
	where.Filter("customer = ?", in.Customer)
	where.Filter("region = ?", in.Region)
	where.Filter("ticket = ?", in.Ticket)
	where.Filter("number = ?", in.Number)
	return &where
}

func (s *service) list(ctx context.Context, tx store.Tx, c *api.Call, in listRequest) (api.List[Item], error) {
	var due time.Time
	var number int64
	if err := db.ParseCursor(in.After, &due, &number); err != nil {
		return api.List[Item]{}, err
	}
	if in.Queue != "" {
		in.Sort = cmp.Or(in.Sort, "due")
	}
	key, descending := strings.CutPrefix(cmp.Or(in.Sort, "-number"), "-")
	beyond, direction := ">", ""
	if descending {
		beyond, direction = "<", " DESC"
	}
	where, order := in.conditions(c.User, s.Now()), "number"+direction
	after, position := "number "+beyond+" ?", []any{number}
	if key == "due" {
		order = "due_at" + direction + ", " + order
		after, position = "(due_at, number) "+beyond+" (?, ?)", []any{due, number}
	}
	if in.After != "" {
		where.And(after, position...)
	}
	limit := where.Arg(in.Limit + 1)
	rows, err := db.Rows[Item](ctx, tx, "list orders", `SELECT `+columns+`,
			(SELECT c.name FROM published.customers AS c WHERE c.id = o.customer) AS customer_name
		FROM sales_orders AS o WHERE `+where.SQL()+` ORDER BY `+order+` LIMIT `+limit, where.Args...)
	return api.ListOf(rows, in.Limit, func(o Item) string { return db.Cursor(o.DueAt, o.Number) }), err
}

// stepsFor lists the steps whose permissions a user has.
func stepsFor(user access.Principal) (out []Step) {
	for _, rule := range defaults(NewConnection).Steps {
		if rule.Step.permits(user) {
			out = append(out, rule.Step)
		}
	}
	return out
}

// Member is a staff user.
type Member struct {
	Login string `json:"login"`
	Name  string `json:"name,omitempty"`
	Role  string `json:"role"`
}

// staff lists the users who may do an order's current step.
func (s *service) staff(ctx context.Context, tx store.Tx, o *Order) (out []Member, err error) {
	roles, err := s.Core.Access.RolesTx(ctx, tx)
	if err != nil {
		return nil, err
	}
	users, err := s.DB.Access(tx).Operators(ctx)
	for i := range users {
		if user := roles.Principal(users[i]); o.workableBy(user) {
			out = append(out, Member{user.Login, user.Name, string(user.Role)})
		}
	}
	slices.SortFunc(out, func(a, b Member) int { return strings.Compare(a.Login, b.Login) })
	return out, err
}

// checkMember refuses the login of a user who may not do the current step. An empty login passes.
func (s *service) checkMember(ctx context.Context, tx store.Tx, o *record, field, login string) error {
	staff, err := s.staff(ctx, tx, &o.Order)
	if err != nil || login == "" || slices.ContainsFunc(staff, func(m Member) bool { return m.Login == login }) {
		return err
	}
	return fault.Bad(field, login, "this user cannot do the step", "choose a user with the step's role and permissions in the order's region")
}

type assignRequest struct {
	Ref
	Assignee string `doc:"A staff user's login. Without one, the order returns to its role's queue." json:"assignee,omitempty"`
}

func (s *service) assign(ctx context.Context, tx store.Tx, _ *api.Call, o *record, in assignRequest) error {
	o.Assignee = in.Assignee
	s.note(ctx, o, LogAssigned, in.Assignee)
	return s.checkMember(ctx, tx, o, "assignee", in.Assignee)
}
