// Package grant says what a staff user may do at the nodes of one region, and how that travels in the feed.
//
// A grant travels as a feed.Operator row, because the first release stops its feed at any unknown kind or field. That
// release stores the row like any other, so old and new replicas stay equal. It also lets every role read everything,
// so it must never recognise the secret: it compares TokenHash with the 32 bytes of a SHA-256, and the TokenHash of a
// grant is longer.
package grant

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"meridian/internal/pure/feed"
	"meridian/internal/pure/money"
)

// Permission is the name of one of the centre's permissions.
type Permission string

// The permissions that matter at an edge.
const (
	PersonalRead       Permission = "personal:read"
	MoneyRead          Permission = "money:read"
	CustomersRead      Permission = "customers:read"
	BooksRead          Permission = "books:read"
	BalancesAdjust     Permission = "balances:adjust"
	SessionsRead       Permission = "sessions:read"
	SessionsDisconnect Permission = "sessions:disconnect"
	NetworkRead        Permission = "network:read"
	RegionsManage      Permission = "regions:manage"
	UsageImport        Permission = "usage:import"
	NASWrite           Permission = "nas:write"
	RegionsHelp        Permission = "regions:help"
)

// Kind is the kind of secret that a grant belongs to.
type Kind string

// Kinds of secret.
const (
	Token      Kind = "token"      // the user's API token
	Credential Kind = "credential" // a regional credential, for the console of one region's nodes
)

// CredentialPrefix begins every regional credential.
const CredentialPrefix = "mrc_"

// Permissions lists the most that a secret of this kind can allow. A regional credential never shows money or changes
// the cluster, whoever holds it.
func (k Kind) Permissions() []Permission {
	console := []Permission{PersonalRead, SessionsRead, SessionsDisconnect, NetworkRead, UsageImport, NASWrite, RegionsHelp}
	if k == Credential {
		return console
	}
	return append(console, MoneyRead, CustomersRead, BooksRead, BalancesAdjust, RegionsManage)
}

// Key is the TokenHash of the row for a secret with this SHA-256.
func (k Kind) Key(secret [sha256.Size]byte) []byte {
	return append([]byte(format+string(k)+"/"), secret[:]...)
}

// format begins the ID, Role and TokenHash of a grant's row. A later format that adds a restriction must use another
// prefix, so that nodes of this version ignore its rows and not just the restriction.
const format = "grant1/"

// Grant is what the holder of one secret may do in one region.
type Grant struct {
	Kind        Kind          `json:"kind"`
	User        string        `json:"user"` // the staff user's id
	Login       string        `json:"-"`
	Role        string        `json:"role"`
	Permissions []Permission  `json:"permissions"`
	Limit       *money.Amount `json:"limit_micro,omitempty"` // of one charge; nil for none
	Expires     int64         `json:"expires,omitempty"`     // Unix seconds; 0 for never
}

// Can reports whether the grant includes a permission.
func (g Grant) Can(p Permission) bool { return slices.Contains(g.Permissions, p) }

// Expired reports whether the grant has ended at a time in Unix seconds.
func (g Grant) Expired(now int64) bool { return g.Expires != 0 && now >= g.Expires }

// Row returns the feed row that gives the grant to the holder of a secret with this SHA-256.
func (g Grant) Row(secret [sha256.Size]byte) *feed.Operator {
	body, _ := json.Marshal(g) // strings and integers always encode
	return &feed.Operator{ID: rowID(g.Kind, g.User), Login: g.Login, Role: format + string(body), TokenHash: g.Kind.Key(secret)}
}

// Withdrawal returns the feed row that ends a user's grant of one kind.
func Withdrawal(kind Kind, user string) *feed.Operator {
	return &feed.Operator{ID: rowID(kind, user), Revoked: true}
}

func rowID(kind Kind, user string) string { return format + string(kind) + "/" + user }

// Read returns the grant of a feed row. A plain row of an admin, operator or auditor has the permissions that the first
// release gave that role. A plain row of any other role has none.
func Read(row feed.Operator) (Grant, error) {
	body, encoded := strings.CutPrefix(row.Role, format)
	if !encoded {
		return Grant{Kind: Token, User: row.ID, Login: row.Login, Role: row.Role, Permissions: releasedPermissions(row.Role)}, nil
	}
	g := Grant{Login: row.Login}
	if err := json.Unmarshal([]byte(body), &g); err != nil {
		return Grant{}, fmt.Errorf("read the grant %s: %w", row.ID, err)
	}
	if row.ID != rowID(g.Kind, g.User) {
		return Grant{}, fmt.Errorf("the row %s holds the grant of %s", row.ID, rowID(g.Kind, g.User))
	}
	g.Permissions = slices.DeleteFunc(g.Permissions, func(p Permission) bool { return !slices.Contains(g.Kind.Permissions(), p) })
	return g, nil
}

func releasedPermissions(role string) []Permission {
	auditor := []Permission{PersonalRead, MoneyRead, CustomersRead, BooksRead, SessionsRead, NetworkRead}
	switch role {
	case "admin":
		return Token.Permissions()
	case "operator":
		return append(auditor, SessionsDisconnect, BalancesAdjust, NASWrite)
	case "auditor":
		return auditor
	}
	return nil
}

// ParseID returns the kind and the user of a grant's row. ok is false for the id of a plain operator row.
func ParseID(id string) (kind Kind, user string, ok bool) {
	rest, ok := strings.CutPrefix(id, format)
	if !ok {
		return "", "", false
	}
	name, user, ok := strings.Cut(rest, "/")
	return Kind(name), user, ok
}
