package roles

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/internal/pure/money"
)

// Role is a set of permissions with amount limits.
type Role struct {
	Name        access.Role         `json:"name"`
	Description string              `json:"description"`
	Permissions []access.Permission `json:"permissions" nullable:"false"`
	Limits      map[string]string   `doc:"By permission, the most for one account in a day that needs no second person, in the account's currency." json:"limits"`
	BuiltIn     bool                `json:"built_in"`
	Edited      bool                `doc:"The built-in role differs from its defaults." json:"edited"`
	Fixed       bool                `doc:"The role cannot be edited." json:"fixed"`
	Users       int                 `doc:"How many active users have it." json:"users"`
}

func roleOf(d access.RoleDefinition) Role {
	r := Role{
		Name: d.Name, Description: d.Description, Permissions: append([]access.Permission{}, d.Permissions...), Limits: limitTexts(d.Limits),
		BuiltIn: d.BuiltIn, Edited: d.Edited, Fixed: d.Name.Fixed(),
	}
	if d.BuiltIn {
		r.Description = cmp.Or(r.Description, usualDescription(d.Name))
	}
	return r
}

func limitTexts(limits access.Limits) map[string]string {
	out := map[string]string{}
	for p, limit := range limits {
		out[string(p)] = limit.String()
	}
	return out
}

type rolePath struct {
	Name access.Role `json:"-" path:"name"`
}

type newRole struct {
	Name        access.Role         `json:"name" minLength:"1"`
	Description string              `json:"description,omitempty"`
	Permissions []access.Permission `json:"permissions"`
	Limits      map[string]string   `doc:"Decimal amounts by permission. A permission without one has no limit." json:"limits,omitempty"`
}

type roleChange struct {
	Name        access.Role          `json:"-" path:"name"`
	Description *string              `json:"description,omitempty"`
	Permissions *[]access.Permission `json:"permissions,omitempty"`
	Limits      *map[string]string   `doc:"Replaces all limits. A permission without one has no limit." json:"limits,omitempty"`
}

func (s *service) roleRoutes() {
	a, read, manage := s.env.API, access.StaffRead, access.StaffManage
	api.Get(a, op(access.SignedIn, api.Shared, "/v1/permissions", "list-permissions", "List all permissions", ""),
		func(context.Context, *api.Call, struct{}) (api.List[Permission], error) {
			return api.List[Permission]{Items: permissions()}, nil
		})
	api.Get(a, op(read, api.Filtered, "/v1/roles", "list-roles", "List roles", ""), s.listRoles)
	api.Get(a, op(read, api.Filtered, "/v1/roles/{name}", "get-role", "Get a role", ""), s.getRole)
	api.Post(a, op(manage, api.National, "/v1/roles", "create-role", "Create a role", "Nobody can grant more than they hold."), s.createRole)
	api.Post(a, op(manage, api.National, "/v1/roles/{name}", "change-role", "Change a role",
		"Fields that are left out stay. The change applies to the next request of each of its users."), s.changeRole)
	api.Post(a, op(manage, api.National, "/v1/roles/{name}/delete", "delete-role", "Delete a role",
		"No active user may have it. A built-in role returns to its defaults instead."), s.deleteRole)
}

func (s *service) listRoles(ctx context.Context, c *api.Call, _ struct{}) (out api.List[Role], err error) {
	all, err := store.Read(ctx, s.env.DB, "list roles", s.access.RolesTx)
	if err != nil {
		return out, err
	}
	users, err := s.access.Operators(ctx)
	counts := map[access.Role]int{}
	for _, o := range users {
		if !o.Revoked && sees(c.User, o) {
			counts[o.Role]++
		}
	}
	for _, d := range all {
		r := roleOf(d)
		r.Users = counts[d.Name]
		out.Items = append(out.Items, r)
	}
	return out, err
}

func (s *service) getRole(ctx context.Context, c *api.Call, in rolePath) (Role, error) {
	all, err := s.listRoles(ctx, c, struct{}{})
	if err != nil {
		return Role{}, err
	}
	if i := slices.IndexFunc(all.Items, func(r Role) bool { return r.Name == in.Name }); i >= 0 {
		return all.Items[i], nil
	}
	return Role{}, access.NoSuchRole(in.Name)
}

func parseLimits(texts map[string]string) (access.Limits, error) {
	var c fault.Collector
	limits := access.Limits{}
	for _, p := range slices.Sorted(maps.Keys(texts)) {
		limit, err := money.Parse(texts[p])
		c.Need(err == nil, "limits."+p, texts[p], "not a valid amount", "write a number such as 250.00")
		limits[access.Permission(p)] = limit
	}
	return limits, c.Err()
}

func (s *service) createRole(ctx context.Context, tx store.Tx, c *api.Call, in newRole) (Role, error) {
	all, err := s.access.RolesTx(ctx, tx)
	if err != nil {
		return Role{}, err
	}
	if _, taken := all.Find(in.Name); taken {
		return Role{}, fault.New(fault.Exists, "name", string(in.Name), "the role already exists", "choose another name")
	}
	limits, err := parseLimits(in.Limits)
	if err != nil {
		return Role{}, err
	}
	_, d, err := s.access.SaveRoleTx(ctx, tx, access.RoleDefinition{Name: in.Name, Description: in.Description, Permissions: in.Permissions, Limits: limits})
	c.Object = "role/" + string(in.Name)
	return roleOf(d), err
}

func (s *service) changeRole(ctx context.Context, tx store.Tx, c *api.Call, in roleChange) (Role, error) {
	all, err := s.access.RolesTx(ctx, tx)
	if err != nil {
		return Role{}, err
	}
	want, exists := all.Find(in.Name)
	if !exists {
		return Role{}, access.NoSuchRole(in.Name)
	}
	if in.Description != nil {
		if want.Description = *in.Description; want.BuiltIn && want.Description == usualDescription(want.Name) {
			want.Description = ""
		}
	}
	if in.Permissions != nil {
		want.Permissions = *in.Permissions
	}
	if in.Limits != nil {
		if want.Limits, err = parseLimits(*in.Limits); err != nil {
			return Role{}, err
		}
	}
	before, after, err := s.access.SaveRoleTx(ctx, tx, want)
	c.Object, c.Before = "role/"+string(in.Name), roleOf(before)
	return s.counted(ctx, tx, after, err)
}

func (s *service) deleteRole(ctx context.Context, tx store.Tx, c *api.Call, in rolePath) (Role, error) {
	before, after, err := s.access.DeleteRoleTx(ctx, tx, in.Name)
	c.Object, c.Before = "role/"+string(in.Name), roleOf(before)
	return s.counted(ctx, tx, after, err)
}

// counted returns a role that was just changed, with the number of its users.
func (s *service) counted(ctx context.Context, tx store.Tx, d access.RoleDefinition, failed error) (Role, error) {
	if failed != nil {
		return Role{}, failed
	}
	users, err := s.env.DB.Access(tx).Operators(ctx)
	r := roleOf(d)
	r.Users = len(slices.DeleteFunc(users, func(o access.Operator) bool { return o.Revoked || o.Role != d.Name }))
	return r, err
}
