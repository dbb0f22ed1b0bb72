package nocaccess

import (
	"strconv"

	"meridian/central/api"
	"meridian/central/office/kit/console"
	"meridian/internal/web"
)

const textContext = web.Context("nocaccess")

const pagePath = "/console/profile/regional"

func (s *service) pages() {
	p := s.env.Console.Pages(textContext)
	p.Get(pagePath, Permission, listPage)
	p.Form(pagePath+"/{region}/new", Permission, issuePage)
	p.Form(pagePath+"/{region}/revoke", Permission, revokePage)
}

func listPage(r *console.Request) error {
	var list api.List[RegionalAccess]
	if err := r.Get(Path, &list); err != nil {
		return err
	}
	return r.Render(web.T(r, "Regional access"), listView(columns(r), list.Items))
}

func columns(r *console.Request) []web.Column[RegionalAccess] {
	return []web.Column[RegionalAccess]{
		{Title: web.T(r, "Region"), Cell: func(a RegionalAccess) web.Cell { return web.ID(a.Region) }},
		{Title: web.T(r, "Your credential"), Cell: func(a RegionalAccess) web.Cell {
			switch a.State {
			case Active:
				return web.Tag(web.OK, web.T(r, "Works"))
			case Pending:
				return web.Tag(web.Info, web.T(r, "On its way to the region"))
			case Unconfirmed:
				return web.Tag(web.Warn, web.T(r, "Not confirmed")).WithNote(web.T(r, "The region did not respond"))
			case Expired:
				return web.Tag(web.Bad, web.T(r, "Expired"))
			}
			return web.Tag(web.Neutral, web.T(r, "You have none"))
		}},
		{Title: web.T(r, "Expires"), Cell: func(a RegionalAccess) web.Cell {
			if a.ExpiresAt == nil {
				return web.Cell{}
			}
			wall := web.RealTime(r)
			c := web.TimeCell(wall, *a.ExpiresAt).WithNote(web.Ago(wall, *a.ExpiresAt))
			if a.ExpiresAt.Sub(web.LocaleOf(wall).Now) < RenewBefore {
				c.Tone = web.Warn
			}
			return c
		}},
		{Title: web.T(r, "Consoles"), Cell: func(a RegionalAccess) web.Cell {
			if len(a.Consoles) == 0 {
				return web.Cell{}
			}
			return web.Custom(consoleLinks(a.Consoles))
		}},
		{Cell: func(a RegionalAccess) web.Cell { return web.Custom(rowActions(a)) }},
	}
}

// accessTo returns the user's access to the region in the page's address.
func accessTo(r *console.Request) (a RegionalAccess, err error) {
	err = r.Get(web.Path(Path, r.Param("region")), &a)
	return a, err
}

func issuePage(r *console.Request) error {
	a, err := accessTo(r)
	if err != nil {
		return err
	}
	title := web.T(r, "Credential for {region}", a.Region)
	if !r.Submitted() {
		r.Form.Set("days", strconv.Itoa(DefaultDays))
		return r.Render(title, issueView(title, a, r.Form))
	}
	days, _ := strconv.Atoi(r.Form.Get("days")) // 0 asks for the default
	var issued IssuedCredential
	if !r.Submit(Path, CredentialRequest{Region: a.Region, Days: days}, &issued) {
		return r.Render(title, issueView(title, a, r.Form))
	}
	if issued.Credential == "" { // the form was sent twice
		return r.RedirectWith(pagePath, web.Warn, web.T(r, "A credential is shown only once. If you did not save it, replace it."))
	}
	if a, err = accessTo(r); err != nil { // now the region is asked for its nodes; the credential must be shown anyway
		a.Consoles = nil
	}
	return r.Render(title, issuedView(title, issued, a.Consoles))
}

func revokePage(r *console.Request) error {
	a, err := accessTo(r)
	if err != nil {
		return err
	}
	if r.Form.Confirmed() && r.Submit(Path+"/revoke", CredentialRevocation{Region: a.Region}, nil) {
		return r.Redirect(pagePath, web.T(r, "The credential is revoked."))
	}
	title := web.T(r, "Revoke your credential for {region}", a.Region)
	return r.Render(title, revokeView(title, r.Form))
}
