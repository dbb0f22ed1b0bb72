package roles

import (
	"cmp"
	"slices"
	"strings"

	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/console"
	"meridian/central/office/kit/feature"
	"meridian/internal/web"
)

const textContext = web.Context("roles")

const (
	usersPath = "/console/users"
	rolesPath = "/console/roles"
)

func registerPages(env *feature.Env) {
	pages := env.Console.Pages(textContext)
	pages.Get(usersPath, access.StaffRead, usersPage)
	pages.Form(usersPath+"/new", access.StaffManage, newUserPage)
	pages.Get(usersPath+"/{login}/details", access.StaffRead, userPage)
	pages.Form(usersPath+"/{login}/edit", access.StaffManage, editUserPage)
	for _, action := range userActions() {
		pages.Form(usersPath+"/{login}/"+action.path, access.StaffManage, action.page)
	}
	pages.Get(rolesPath, access.StaffRead, rolesPage)
	pages.Form(rolesPath+"/new", access.StaffManage, newRolePage)
	pages.Get(rolesPath+"/{name}/details", access.StaffRead, rolePage)
	pages.Form(rolesPath+"/{name}/edit", access.StaffManage, editRolePage)
	pages.Form(rolesPath+"/{name}/delete", access.StaffManage, deleteRolePage)
}

func (u User) page(name string) string { return web.Path(usersPath, u.Login) + "/" + name }
func (u User) title() string           { return cmp.Or(u.Name, u.Login) }

func (u User) status(r *console.Request) web.Cell {
	if u.Disabled {
		return web.Tag(web.Neutral, web.T(r, "Disabled"))
	}
	return web.Tag(web.OK, web.T(r, "Active"))
}

func (u User) regions(r *console.Request) web.Cell {
	return web.Text(cmp.Or(strings.Join(u.Regions, ", "), web.T(r, "All regions")))
}

func roleLink(r *console.Request, role access.Role) web.Cell {
	return web.Link(console.RoleName(r, role), web.Path(rolesPath, string(role), "details"))
}

func yesNo(r *console.Request, yes bool) web.Cell {
	if yes {
		return web.Text(web.T(r, "Yes"))
	}
	return web.Text(web.T(r, "No"))
}

// choices are what a user form offers.
type choices struct{ roles, regions []web.Option }

func readChoices(r *console.Request) (c choices, err error) {
	var roles api.List[Role]
	if err := r.Get("/v1/roles", &roles); err != nil {
		return c, err
	}
	for _, role := range roles.Items {
		c.roles = append(c.roles, web.Option{Value: string(role.Name), Label: console.RoleName(r, role.Name), Hint: role.describe(r)})
	}
	var regions struct {
		Regions []struct {
			Name string `json:"name"`
		} `json:"regions"`
	}
	err = r.Get("/v1/regions", &regions)
	for _, region := range regions.Regions {
		c.regions = append(c.regions, web.Options(region.Name)...)
	}
	return c, err
}

func languages(r *console.Request) []web.Option {
	out := []web.Option{{Label: web.T(r, "As the browser")}}
	for _, l := range web.Languages() {
		out = append(out, web.Option{Value: l.Code, Label: l.Name})
	}
	return out
}

func usersPage(r *console.Request) error {
	c, err := readChoices(r)
	if err != nil {
		return err
	}
	return console.List[User]{
		Title: web.T(r, "Users"), Path: "/v1/users",
		Actions: []web.Action{{Label: web.T(r, "New user"), Href: usersPath + "/new", Primary: true, Hide: !r.Can(access.StaffManage)}},
		Filters: []web.Field{
			{Name: "q", Label: web.T(r, "Name or login")},
			{Name: "role", Label: web.T(r, "Role"), Options: c.roles},
			{Name: "region", Label: web.T(r, "Region"), Options: c.regions},
			{Name: "status", Label: web.T(r, "Status"),
				Options: []web.Option{{Value: "active", Label: web.T(r, "Active")},
					{Value: "disabled", Label: web.T(r, "Disabled")}}},
		},
		Columns: []web.Column[User]{
			{Title: web.T(r, "Name"), Cell: func(u User) web.Cell { return web.Link(u.title(), u.page("details")).WithNote(u.Email) }},
			{Title: web.T(r, "Login"), Cell: func(u User) web.Cell { return web.ID(u.Login) }},
			{Title: web.T(r, "Role"), Cell: func(u User) web.Cell { return roleLink(r, u.Role) }},
			{Title: web.T(r, "Regions"), Cell: func(u User) web.Cell { return u.regions(r) }},
			{Title: web.T(r, "API token"), Cell: func(u User) web.Cell { return yesNo(r, u.HasToken) }},
			{Title: web.T(r, "Status"), Cell: func(u User) web.Cell { return u.status(r) }},
		},
	}.Serve(r)
}

func readUser(r *console.Request) (u User, err error) {
	err = r.Get(web.Path("/v1/users", r.Param("login")), &u)
	return u, err
}

func userPage(r *console.Request) error {
	u, err := readUser(r)
	if err != nil {
		return err
	}
	var role Role
	if err := r.Get(web.Path("/v1/roles", string(u.Role)), &role); err != nil && !u.Disabled { // a disabled user's role may be gone
		return err
	}
	locked := !r.Can(access.StaffManage)
	options := languages(r)
	language := options[max(slices.IndexFunc(options, func(o web.Option) bool { return o.Value == u.Language }), 0)].Label
	head := web.Head{
		Title: u.title(), Tags: []web.Cell{u.status(r)}, Back: web.Action{Label: web.T(r, "Users"), Href: usersPath},
		Actions: []web.Action{
			{Label: web.T(r, "Edit"), Href: u.page("edit"), Primary: true, Hide: locked},
			{Label: web.T(r, "Password and sign-in"), Href: u.page("sign-in"), Hide: u.Disabled || !r.CanOpen(usersPath+"/{login}/sign-in")},
			{Label: web.T(r, "Enable"), Href: u.page("enable"), Hide: locked || !u.Disabled},
		},
		More: []web.Action{
			{Label: web.T(r, "New API token"), Href: u.page("token"), Hide: locked || u.Disabled},
			{Label: web.T(r, "Remove the API token"), Href: u.page("token/remove"), Hide: locked || !u.HasToken},
			{Label: web.T(r, "Disable"), Href: u.page("disable"), Danger: true, Hide: locked || u.Disabled},
		},
	}
	facts := web.Facts(
		web.Fact{Label: web.T(r, "Login"), Value: web.ID(u.Login)},
		web.Fact{Label: web.T(r, "E-mail"), Value: web.ID(cmp.Or(u.Email, web.None))},
		web.Fact{Label: web.T(r, "Role"), Value: roleLink(r, u.Role)},
		web.Fact{Label: web.T(r, "Regions"), Value: u.regions(r)},
		web.Fact{Label: web.T(r, "Language"), Value: web.Text(language)},
		web.Fact{Label: web.T(r, "API token"), Value: yesNo(r, u.HasToken)},
		web.Fact{Label: web.T(r, "Created"), Value: web.TimeCell(r, u.CreatedAt)},
	)
	return r.Render(u.title(), web.Header(head), userView(facts, allowed(r, role)))
}

func newUserPage(r *console.Request) error {
	c, err := readChoices(r)
	if err != nil {
		return err
	}
	f := r.Form
	if !r.Submitted() {
		f.Set("role", string(access.Agent))
		f.Set("regions", r.User.Regions...)
	}
	var created User
	if r.Submitted() && r.Submit("/v1/users", web.Bind(r, f, NewUser{}), &created) {
		if r.CanOpen(usersPath + "/{login}/sign-in") {
			return r.Redirect(created.page("sign-in"), web.T(r, "The user was created. Now give them a way to sign in."))
		}
		return r.Redirect(created.page("details"), web.T(r, "The user was created."))
	}
	title := web.T(r, "New user")
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: web.T(r, "Users"), Href: usersPath}}),
		userForm(f, c, languages(r), true, usersPath))
}

func editUserPage(r *console.Request) error {
	u, err := readUser(r)
	if err != nil {
		return err
	}
	c, err := readChoices(r)
	if err != nil {
		return err
	}
	f := r.Form
	if !r.Submitted() {
		f.Fill(u)
	}
	in := web.Bind(r, f, userChange{Regions: new(f.List("regions"))}) // with none ticked, the form lacks the field
	if r.Submitted() && r.Submit(web.Path("/v1/users", u.Login), in, nil) {
		return r.Redirect(u.page("details"), web.T(r, "The changes were saved."))
	}
	title := web.T(r, "Edit {name}", u.title())
	return r.Render(title, web.Header(web.Head{Title: title, Back: web.Action{Label: u.title(), Href: u.page("details")}}),
		userForm(f, c, languages(r), false, u.page("details")))
}

// userAction is a change that first says what it will do. Its page and its route end in the same path.
type userAction struct {
	path, label, effect, done string
	danger                    bool
}

func userActions() []userAction {
	return []userAction{
		{
			"disable", web.Mark("Disable"),
			web.Mark("The user can no longer sign in, and their API token stops working. A region that is offline learns of it when it is back."),
			web.Mark("The user is disabled."), true,
		},
		{"enable", web.Mark("Enable"), web.Mark("The user can sign in again. Their earlier API token does not come back."),
			web.Mark("The user is enabled."), false},
		{
			"token", web.Mark("New API token"), web.Mark("Programs call the API with this token, with the user's role. An earlier token stops working."),
			web.Mark("The token was already shown once. Make a new one if it is lost."), false,
		},
		{"token/remove", web.Mark("Remove the API token"), web.Mark("Programs that use this token stop working."),
			web.Mark("The API token was removed."), true},
	}
}

func (a userAction) page(r *console.Request) error {
	u, err := readUser(r)
	if err != nil {
		return err
	}
	label := web.T(r, a.label)
	head := web.Header(web.Head{Title: label, Details: []string{u.title()}, Back: web.Action{Label: u.title(), Href: u.page("details")}})
	var out UserWithToken
	switch {
	case !r.Form.Confirmed() || !r.Submit(web.Path("/v1/users", u.Login)+"/"+a.path, nil, &out):
		return r.Render(label, head, confirmation(r.Form, web.T(r, a.effect), web.Confirmation{Label: label, Danger: a.danger, Cancel: u.page("details")}))
	case out.Token != "":
		return r.Render(label, head, tokenView(out.Token, u.page("details")))
	}
	return r.Redirect(u.page("details"), web.T(r, a.done))
}
