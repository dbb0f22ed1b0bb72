package roles

import (
	"context"
	"slices"

	"github.com/a-h/templ"

	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

func (role Role) page(name string) string { return web.Path(rolesPath, string(role.Name), name) }

// describe translates a built-in role's usual description, and leaves an admin's words as they are.
func (role Role) describe(ctx context.Context) string {
	if role.Description == usualDescription(role.Name) {
		return web.T(ctx, role.Description)
	}
	return role.Description
}

func (role Role) kind(ctx context.Context) web.Cell {
	switch {
	case role.Fixed:
		return web.Tag(web.Neutral, web.T(ctx, "Not editable"))
	case role.Edited:
		return web.Tag(web.Warn, web.T(ctx, "Built in, edited"))
	case role.BuiltIn:
		return web.Tag(web.Neutral, web.T(ctx, "Built in"))
	}
	return web.Tag(web.Info, web.T(ctx, "Custom"))
}

// limit says up to which amount the role acts alone under a permission.
func (role Role) limit(ctx context.Context, p access.Permission) web.Cell {
	switch limit, limited := role.Limits[string(p)]; {
	case limited:
		return web.MoneyCell(ctx, limit, "")
	case !access.Bounds(p, role.Permissions):
		return web.Text(web.None)
	}
	return web.Text(web.T(ctx, "No limit"))
}

func editsRoles(r *console.Request) bool { return r.Can(access.StaffManage) && !r.User.Limited() }

func rolesPage(r *console.Request) error {
	limit := func(title string, p access.Permission) web.Column[Role] {
		return web.Column[Role]{Title: title, Numeric: true, Cell: func(role Role) web.Cell { return role.limit(r, p) }}
	}
	return console.List[Role]{
		Title: web.T(r, "Roles"), Path: "/v1/roles", NoExport: true,
		Actions: []web.Action{{Label: web.T(r, "New role"), Href: rolesPath + "/new", Primary: true, Hide: !editsRoles(r)}},
		Columns: []web.Column[Role]{
			{Title: web.T(r, "Role"), Cell: func(role Role) web.Cell { return roleLink(r, role.Name).WithNote(role.describe(r)) }},
			limit(web.T(r, "Payment limit"), access.PaymentsTake),
			limit(web.T(r, "Reversal limit"), access.PaymentsReverse),
			limit(web.T(r, "Debit limit"), access.BalancesAdjust),
			{Title: web.T(r, "Users"), Numeric: true, Cell: func(role Role) web.Cell {
				return web.Link(web.Number(r, role.Users), web.URL(usersPath, "role", string(role.Name)))
			}},
			{Title: web.T(r, "Kind"), Cell: func(role Role) web.Cell { return role.kind(r) }},
		},
	}.Serve(r)
}

// allowed is the table of what a role may do.
func allowed(r *console.Request, role Role) templ.Component {
	held := slices.DeleteFunc(permissions(), func(p Permission) bool { return !slices.Contains(role.Permissions, p.Name) })
	return web.Table([]web.Column[Permission]{
		{Title: web.T(r, "Permission"), Cell: func(p Permission) web.Cell { return web.Text(web.T(r, p.Description)) }},
		{Title: web.T(r, "Name in the API"), Cell: func(p Permission) web.Cell { return web.ID(string(p.Name)) }},
		{Title: web.T(r, "Limit"), Numeric: true, Cell: func(p Permission) web.Cell {
			if !p.Limited {
				return web.Text("")
			}
			return role.limit(r, p.Name)
		}},
	}, held, web.T(r, "This role allows nothing yet."))
}

func readRole(r *console.Request, name string) (role Role, err error) {
	err = r.Get(web.Path("/v1/roles", name), &role)
	return role, err
}

func removeLabel(ctx context.Context, role Role) string {
	if role.BuiltIn {
		return web.T(ctx, "Reset to defaults")
	}
	return web.T(ctx, "Delete the role")
}

func rolePage(r *console.Request) error {
	role, err := readRole(r, r.Param("name"))
	if err != nil {
		return err
	}
	title, locked := console.RoleName(r, role.Name), !editsRoles(r)
	return r.Render(title, web.Header(web.Head{
		Title: title, Tags: []web.Cell{role.kind(r)}, Details: []string{role.describe(r)}, Back: web.Action{Label: web.T(r, "Roles"), Href: rolesPath},
		Actions: []web.Action{
			{Label: web.T(r, "Edit"), Href: role.page("edit"), Primary: true, Hide: locked || role.Fixed},
			{Label: web.T(r, "Copy"), Href: web.URL(rolesPath+"/new", "from", string(role.Name)), Hide: locked},
			{Label: removeLabel(r, role), Href: role.page("delete"), Hide: locked || role.BuiltIn && !role.Edited},
		},
	}), roleView(allowed(r, role)))
}

func limitField(p access.Permission) string { return "limits." + string(p) }

func fillRole(r *console.Request, role Role) {
	for _, p := range role.Permissions {
		r.Form.Values.Add("permissions", string(p))
	}
	for p, limit := range role.Limits {
		r.Form.Set(limitField(access.Permission(p)), limit)
	}
}

func readRoleForm(f *web.Form) newRole {
	in := newRole{Name: access.Role(f.Get("name")), Description: f.Get("description"), Permissions: []access.Permission{}, Limits: map[string]string{}}
	for _, p := range f.List("permissions") {
		in.Permissions = append(in.Permissions, access.Permission(p))
	}
	for _, p := range access.LimitedPermissions() {
		if limit := f.Decimal(limitField(p)); limit != "" {
			in.Limits[string(p)] = limit
		}
	}
	return in
}

func newRolePage(r *console.Request) error {
	if from := r.Query("from"); from != "" && !r.Submitted() {
		role, err := readRole(r, from)
		if err != nil {
			return err
		}
		fillRole(r, role)
	}
	var role Role
	if r.Submitted() && r.Submit("/v1/roles", readRoleForm(r.Form), &role) {
		return r.Redirect(role.page("details"), web.T(r, "The role was created."))
	}
	title := web.T(r, "New role")
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Roles"), Href: rolesPath}}), roleForm(r.Form, true, rolesPath))
}

func editRolePage(r *console.Request) error {
	role, err := readRole(r, r.Param("name"))
	if err != nil {
		return err
	}
	if r.Submitted() {
		in := readRoleForm(r.Form)
		if r.Submit(web.Path("/v1/roles", string(role.Name)), roleChange{Description: &in.Description, Permissions: &in.Permissions, Limits: &in.Limits}, nil) {
			return r.Redirect(role.page("details"), web.T(r, "The changes were saved."))
		}
	} else {
		fillRole(r, role)
		if role.Description != usualDescription(role.Name) {
			r.Form.Set("description", role.Description)
		}
	}
	name := console.RoleName(r, role.Name)
	title := web.T(r, "Edit {name}", name)
	return r.Render(title, web.Header(web.Head{
		Title: title, Back: web.Action{Label: name, Href: role.page("details")},
		Details: []string{web.T(r, "Users with this role: {count}. Changes apply to them at once.", web.Number(r, role.Users))},
	}), roleForm(r.Form, false, role.page("details")))
}

func deleteRolePage(r *console.Request) error {
	role, err := readRole(r, r.Param("name"))
	if err != nil {
		return err
	}
	if r.Form.Confirmed() && r.Submit(web.Path("/v1/roles", string(role.Name), "delete"), nil, nil) {
		return r.Redirect(rolesPath, web.T(r, "The changes were saved."))
	}
	label, effect, name := removeLabel(r, role),
		web.T(r, "The role is deleted. This is possible only when no active user has it."), console.RoleName(r, role.Name)
	if role.BuiltIn {
		effect = web.T(r, "The role gets back its built-in permissions and limits. This applies to its users at once.")
	}
	return r.Render(label, web.Header(web.Head{Title: label, Details: []string{name}, Back: web.Action{Label: name, Href: role.page("details")}}),
		confirmation(r.Form, effect, web.Confirmation{Label: label, Danger: true, Cancel: role.page("details")}))
}

// permissionFields returns one field of checkboxes for each group of permissions.
func permissionFields(ctx context.Context) (fields []web.Field) {
	for _, p := range permissions() {
		if label := web.T(ctx, p.Group); len(fields) == 0 || fields[len(fields)-1].Label != label {
			fields = append(fields, web.Field{Name: "permissions", Label: label})
		}
		last := &fields[len(fields)-1]
		last.Options = append(last.Options, web.Option{Value: string(p.Name), Label: web.T(ctx, p.Description)})
	}
	return fields
}
