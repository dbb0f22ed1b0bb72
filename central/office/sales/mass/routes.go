package mass

import (
	"context"
	"slices"
	"time"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/office/customers/records/idfile"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/kit/settings"
	"meridian/central/office/platform/giveaway"
)

// MassRequest asks for the preview of a mass change.
type MassRequest struct {
	MassSelection
	MassTerms
}

type byID struct {
	ID string `json:"-" path:"id"`
}

func (s *service) routes() {
	read := func(path, id, summary string) api.Op {
		return api.Op{Path: Route + path, ID: id, Summary: summary, Tag: "Mass changes",
			Permission: access.CustomersRead, Scope: api.Filtered}
	}
	write := func(path, id, summary string) api.Op {
		op := read(path, id, summary)
		op.Description = "It needs the permission of the single action."
		op.Permission, op.Or = access.ServicesWrite, []access.Permission{access.BalancesAdjust, access.CustomersWrite, access.CreditWrite}
		op.And = []access.Permission{access.CustomersRead}
		return op
	}
	create := write("", "preview-mass-change", "Select customers and preview a mass change")
	create.MaxBody, create.Unpacks = idfile.MaxBody, true
	start := write("/{id}/start", "start-mass-change", "Start a mass change as it was previewed")
	start.MayWait = true
	api.Post(s.API, create, s.create)
	api.Post(s.API, start, s.move(Running, Ready))
	api.Post(s.API, write("/{id}/pause", "pause-mass-change", "Pause a mass change"), s.move(Paused, Running))
	api.Post(s.API, write("/{id}/resume", "resume-mass-change", "Resume a mass change"), s.move(Running, Paused))
	api.Post(s.API, write("/{id}/cancel", "cancel-mass-change", "Withdraw what has not taken effect of a mass change"),
		s.move(Cancelling, Previewing, Ready, Running, Paused, Done, Cancelling))
	readtx.Get(s.Env, read("", "list-mass-changes", "List mass changes, newest first"), listChanges)
	readtx.Get(s.Env, read("/{id}", "get-mass-change", "Get a mass change with its counts and totals"), s.get)
	readtx.Get(s.Env, read("/{id}/rows", "list-mass-change-rows", "List the rows of a mass change"), s.listRows)

	get := read("/settings", "get-mass-change-settings", "Get the settings of mass changes")
	set := read("/settings", "set-mass-change-settings", "Set when a mass change or a give-away needs a second person")
	get.Scope, get.Or = api.Shared, []access.Permission{access.StaffManage}
	set.Scope, set.Permission = api.National, access.StaffManage
	readtx.Get(s.Env, get, readtx.Plain(loadSettings))
	api.Post(s.API, set, saveSettings)
}

func saveSettings(ctx context.Context, tx store.Tx, _ *api.Call, in MassSettings) (out MassSettings, err error) {
	out.ApprovalAbove = in.ApprovalAbove
	if err := settings.Save(ctx, tx, settingsRow(), out); err != nil {
		return out, err
	}
	out.GiveawayRules, err = giveaway.SaveRules(ctx, tx, in.GiveawayRules)
	return out, err
}

func settingsRow() settings.Row {
	return settings.Row{Table: "mass_settings", Column: "settings", Key: settings.Key{"id": "all"}}
}

func loadSettings(ctx context.Context, tx store.Tx) (MassSettings, error) {
	out, err := settings.Load(ctx, tx, settingsRow(), MassSettings{ApprovalAbove: 100})
	if err != nil {
		return out, err
	}
	out.GiveawayRules, err = giveaway.LoadRules(ctx, tx)
	return out, err
}

func permit(user access.Principal, action string) error {
	if need := ActionNamed(action).missing(user); need != "" {
		return fault.New(fault.Forbidden, "action", action, "your role does not allow this",
			"ask an admin for a role with the permission "+string(need))
	}
	return nil
}

func (s *service) create(ctx context.Context, tx store.Tx, call *api.Call, in MassRequest) (out MassChange, err error) {
	if err := permit(call.User, in.Action); err != nil {
		return out, err
	}
	if err := s.checkTerms(ctx, tx, &in.MassTerms); err != nil {
		return out, err
	}
	c := s.newChange(call.User, in.MassTerms)
	if err := s.storeSelection(ctx, tx, call.User, &c, &in.MassSelection); err != nil {
		return out, err
	}
	return s.begin(ctx, tx, call, &c)
}

func (s *service) newChange(user access.Principal, terms MassTerms) change {
	return change{Actor: user.ID, MassChange: MassChange{ID: s.NewID(), State: Previewing, Terms: terms,
		Regions: user.Regions, CreatedBy: user.Login, CreatedAt: s.Now().UTC()}}
}

// begin numbers a change, and starts its preview.
func (s *service) begin(ctx context.Context, tx store.Tx, call *api.Call, c *change) (out MassChange, err error) {
	if c.Number, err = corerows.NextNumber(ctx, tx, "mass_changes"); err != nil {
		return out, err
	}
	call.Object = "mass-change/" + c.ID
	err = s.handOver(ctx, tx, c, previewJob, time.Time{})
	return c.MassChange, err
}

// move returns the handler that puts a change into a state. Its job then acts with the rights of that request's user.
func (s *service) move(to string, from ...string) api.Writer[byID, MassChange] {
	return func(ctx context.Context, tx store.Tx, call *api.Call, in byID) (out MassChange, _ error) {
		c, err := readChange(ctx, tx, call.User, in.ID)
		if err != nil {
			return out, err
		}
		if err := permit(call.User, c.Terms.Action); err != nil {
			return out, err
		}
		if !slices.Contains(from, c.State) || c.State == Done && c.Terms.Action != "message" {
			return out, fault.New(fault.Conflict, "state", c.State, "the mass change is in another state", "look at it again")
		}
		if c.State == Ready && to == Running {
			if err := s.admit(ctx, tx, call, &c); err != nil {
				return out, err
			}
			if c.Terms.Action == MoveRouter {
				if err := s.startRouters(ctx, tx, call, &c); err != nil {
					return out, err
				}
			}
			c.List, c.Filter = "", "" // the filter may be personal data, and only the approver needed it
			c.Author, c.Approver = call.User.Login, access.AuthorsOf(ctx).Approver
		}
		if c.Problem == userDisabled && to == Running { // the user adopts it
			c.Author = call.User.Login
		}
		call.Object = "mass-change/" + c.ID
		if c.State = to; to == Paused {
			return c.MassChange, saveChange(ctx, tx, &c)
		}
		c.Actor, c.Problem = call.User.ID, ""
		if to == Cancelling {
			if err := s.Revocations.Record(ctx, tx, withdrawnChange, c.ID, c.Actor); err != nil {
				return out, err
			}
		}
		err = s.handOver(ctx, tx, &c, runJob, time.Time{})
		return c.MassChange, err
	}
}
