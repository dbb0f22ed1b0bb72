package access

import "context"

// Operator may call the centre's and the edges' APIs.
type Operator struct {
	ID        string   `json:"ID"`
	Login     string   `json:"Login"`
	Role      Role     `json:"Role"`
	TokenHash [32]byte `json:"TokenHash"` // SHA-256 of the bearer token; zero if the user has none
	Revoked   bool     `json:"Revoked"`
	Waiting   bool     `json:"Waiting"`   // after a restore, until an admin releases the staff
	WaitingIn string   `json:"WaitingIn"` // the region that was restored too, and refuses the user meanwhile
	WasAdmin  bool     `json:"WasAdmin"`  // it had the admin role before it was revoked and created again
	Version   uint64   `json:"Version"`   // of its feed row
	CreatedAt int64    `json:"CreatedAt"` // Unix microseconds

	Scope   RegionList `json:"Scope"` // empty: every region
	Profile Profile    `json:"Profile"`
}

// Audit is one change by a person: who, when, from where, what, and the value
// before and after as JSON ("null" when there was none).
type Audit struct {
	ID       string
	At       int64 // Unix microseconds
	Operator string
	From     string // client's address
	Action   string // e.g. "POST /v1/orders"
	Object   string
	Before   []byte
	After    []byte
}

// Answer is the stored outcome of a request with an idempotency key.
type Answer struct {
	Operator    string
	Key         string
	RequestHash [32]byte
	Status      int
	Body        []byte
	At          int64
	UserHash    [32]byte // like RequestHash, but independent of the token; zero without an audit key
}

// Store keeps operators, the audit log and answers.
type Store interface {
	// InsertOperator adds an operator; store.ErrExists when id, login or token is taken.
	InsertOperator(ctx context.Context, o Operator) error
	// SaveOperator replaces the operator with its id, whose login stays; store.ErrExists when the token
	// is another's.
	SaveOperator(ctx context.Context, o Operator) error
	// ByToken returns the operator with the token's hash, or store.ErrNotFound.
	ByToken(ctx context.Context, hash [32]byte) (Operator, error)
	// Operators lists all by id.
	Operators(ctx context.Context) ([]Operator, error)
	// AppendAudit adds lines to the audit log.
	AppendAudit(ctx context.Context, lines []Audit) error
	// AuditAfter lists the log by (at, id) after a line, at most limit.
	AuditAfter(ctx context.Context, at int64, id string, limit int) ([]Audit, error)
	// Answer returns the stored answer, or store.ErrNotFound.
	Answer(ctx context.Context, operator, key string) (Answer, error)
	// InsertAnswers stores answers, and adds lines to the audit log; store.ErrExists when a key has an answer.
	InsertAnswers(ctx context.Context, answers []Answer, lines []Audit) error
	// PurgeAnswers deletes the oldest answers of before a time, Unix microseconds, at
	// most limit, and tells how many. PurgeAudit does so with the audit log.
	PurgeAnswers(ctx context.Context, before int64, limit int) (int, error)
	PurgeAudit(ctx context.Context, before int64, limit int) (int, error)
}
