package portal

import (
	"cmp"
	"context"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/customers/records"
	"meridian/central/office/kit/feature"
	"meridian/central/office/kit/readtx"
)

// shownDays is how many days of activity Access lists.
const shownDays = 30

func (p *Portal) staffRoutes() {
	const tag = "Self-care"
	setup := func(id, summary string) api.Op {
		return api.Op{Path: "/v1/portal", ID: id, Summary: summary, Tag: tag, Permission: access.PortalConfigure, Scope: api.National, MaxBody: 1 << 20}
	}
	customer := func(path, id, summary, description string, and ...access.Permission) api.Op {
		return api.Op{Path: "/v1/customers/{id}/portal" + path, ID: id, Summary: summary, Description: description, Tag: tag,
			Permission: access.PortalView, And: and, Scope: api.ByRef, Refs: api.Refs{"id": api.CustomerRef}}
	}
	a := p.env.API
	readtx.Get(p.env, setup("get-portal", "Get self-care's branding, switches and caps"), p.getSetup)
	api.Post(a, setup("change-portal", "Change self-care's branding, switches or caps"), changeSettings)
	readtx.Get(p.env, customer("", "get-portal-access", "Get a customer's access to self-care, and their activity", "", access.CustomersRead), p.getAccess)
	api.Post(a, customer("/view", "view-portal", "Open self-care read-only as a customer",
		"The token works for 15 minutes, on the API's listener only.", viewPermissions()...), p.startView)
	api.Post(a, customer("/access-code", "issue-portal-access-code", "Issue a code with which a customer signs in once",
		"It opens all of the customer's data, so it counts as a reveal.",
		append(viewPermissions(), access.CustomersWrite, access.CustomersReveal)...), p.issueAccessCode)
	api.Post(a, customer("/reset", "reset-portal-access",
		"End a customer's sessions, and remove their password, codes and Telegram chat", "", access.CustomersWrite), p.resetAccess)
}

type customerRef struct {
	ID string `json:"-" path:"id"`
}

// Access says how a customer can sign in, and how they use self-care.
type Access struct {
	URL         string `doc:"Where customers sign in." json:"url"`
	HasPassword bool   `json:"has_password"`
	CodesTo     string `doc:"The masked contact that codes go to. Empty if none can be sent." json:"codes_to" needs:"personal:read"`
	Sessions    int64  `doc:"Open sessions." json:"sessions"`
	Activity    []Day  `doc:"The latest 30 days with activity." json:"activity" nullable:"false"`

	TransfersFrom time.Time `doc:"Present while transfers wait after a change of contacts or access." json:"transfers_from,omitzero"`
}

func (p *Portal) getAccess(ctx context.Context, tx store.Tx, _ *api.Call, in customerRef) (out Access, err error) {
	if _, err := p.people.Masked(ctx, tx, in.ID); err != nil {
		return out, err
	}
	hash, err := passwordOf(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	known, _, err := p.reachable(ctx, tx, in.ID)
	if err != nil {
		return out, err
	}
	if out.URL, out.HasPassword = cmp.Or(p.URL(HomePath), HomePath), hash != ""; len(known) > 0 {
		out.CodesTo = known[0].masked()
	}
	if out.Activity, err = latestActivity(ctx, tx, in.ID, shownDays); err != nil {
		return out, err
	}
	if out.TransfersFrom, err = p.waitOf(ctx, tx, in.ID); err != nil {
		return out, err
	}
	now := p.env.Wall()
	out.Sessions, err = db.Value[int64](ctx, tx, "count sessions", `SELECT count(*) FROM portal_sessions WHERE customer = $1 AND viewer = '' AND `+liveSQL,
		in.ID, now, now.Add(-sessionIdle))
	return out, err
}

func (p *Portal) mayHelp(ctx context.Context, tx store.Tx, c *api.Call, customer string) error {
	c.Object = "customer/" + customer
	r, err := p.people.Masked(ctx, tx, customer)
	if err != nil {
		return err
	}
	if r.ErasedAt != nil {
		return fault.New(fault.Conflict, "id", customer, "the customer's personal data has been erased", "create a new customer")
	}
	return records.NeedAllRegions(ctx, tx, c.User, "id", customer)
}

func (p *Portal) startView(ctx context.Context, tx store.Tx, c *api.Call, in customerRef) (Session, error) {
	if err := p.mayHelp(ctx, tx, c, in.ID); err != nil {
		return Session{}, err
	}
	out, err := p.startSession(ctx, tx, sessionRow{Customer: in.ID, Viewer: c.User.ID})
	c.Stored = Session{ExpiresAt: out.ExpiresAt}
	return out, err
}

// AccessCode lets a customer sign in once without a working contact.
type AccessCode struct {
	Login     string    `doc:"The account number to sign in with." json:"login"`
	Code      string    `doc:"It is shown once." json:"code"`
	ExpiresAt time.Time `json:"expires_at"`
}

func (p *Portal) issueAccessCode(ctx context.Context, tx store.Tx, c *api.Call, in customerRef) (out AccessCode, err error) {
	if err := p.mayHelp(ctx, tx, c, in.ID); err != nil {
		return out, err
	}
	if err := p.env.Disclose(ctx, tx, c.User, c.From, feature.Reveal, 1); err != nil {
		return out, err
	}
	if err := p.people.ChangeAccess(ctx, tx, in.ID, records.AccessCode); err != nil {
		return out, err
	}
	accounts, err := records.AccountsOfUnits(ctx, tx, []string{in.ID})
	if err != nil {
		return out, err
	}
	if len(accounts) > 0 {
		out.Login = accounts[0].Number
	}
	out.ExpiresAt = p.env.Wall().Add(accessLife).UTC()
	c.Stored = out
	code, err := p.issueCode(ctx, tx, in.ID, proof{purpose: forAccess})
	if err != nil {
		return out, err
	}
	out.Code = code[:4] + "-" + code[4:8] + "-" + code[8:]
	return out, nil
}

func (p *Portal) resetAccess(ctx context.Context, tx store.Tx, c *api.Call, in customerRef) (struct{}, error) {
	if err := p.mayHelp(ctx, tx, c, in.ID); err != nil {
		return struct{}{}, err
	}
	return struct{}{}, p.people.ChangeAccess(ctx, tx, in.ID, records.AccessReset)
}
