package changes

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/db"
	"meridian/central/office/kit/settings"
)

// Process is a kind of order.
type Process string

// Processes.
const (
	NewConnection Process = "new_connection"
	PlanChange    Process = "plan_change"
	Relocation    Process = "relocation"
	Termination   Process = "termination"
	Repair        Process = "repair" // a technician's visit for a ticket
)

// Processes lists every process.
func Processes() []Process {
	return []Process{NewConnection, PlanChange, Relocation, Termination, Repair}
}

// Step is a stage of a process.
type Step string

// Steps.
const (
	Application  Step = "application"
	Identity     Step = "identity"
	Credit       Step = "credit"
	Offer        Step = "offer"
	Contract     Step = "contract"
	Installation Step = "installation"
	Provisioning Step = "provisioning"
	Activation   Step = "activation"
	Welcome      Step = "welcome"
)

// needs lists the permissions for a step: those of any order, and those that the same work needs elsewhere.
func (s Step) needs() []access.Permission {
	return append([]access.Permission{access.SalesWrite, access.SalesRead, access.PersonalRead}, map[Step][]access.Permission{
		Application: {access.CustomersRead, access.CustomersWrite}, Identity: {access.CustomersRead, access.CustomersWrite},
		Offer: {access.CustomersRead, access.ServicesWrite}, Provisioning: {access.ServicesWrite}, Activation: {access.CustomersRead, access.ServicesWrite},
	}[s]...)
}

func (s Step) permits(user access.Principal) bool {
	return !slices.ContainsFunc(s.needs(), func(p access.Permission) bool { return !user.Can(p) })
}

// StepSetting is what an admin decides about a step.
type StepSetting struct {
	Step     Step     `json:"step"`
	Enabled  bool     `json:"enabled"`
	Owner    string   `doc:"The role that does the step. Without one, any role with the permissions does." json:"owner,omitempty"`
	DueHours int      `json:"due_hours" maximum:"2160" minimum:"1"`
	Required []string `doc:"Those of the step's fields that must be filled in." json:"required,omitempty" maxItems:"10"`
}

// StepRule is a step's setting, with the choices that it has.
type StepRule struct {
	StepSetting
	Optional bool     `doc:"The step can be switched off." json:"optional"`
	Fields   []string `doc:"The fields that can be made required." json:"fields,omitempty"`
}

// Requires reports whether a field must be filled in.
func (r StepRule) Requires(field string) bool { return slices.Contains(r.Required, field) }

// OnRequest reports whether a change of this process has the step only if it asks for all steps.
func (r StepRule) OnRequest(p Process) bool {
	return r.Optional && (p == NewConnection || r.Step == Contract)
}

// check records an error if a required field has no value.
func (r StepRule) check(faults *fault.Collector, field string, filled bool) {
	require(faults, field, filled || !r.Requires(field))
}

// Settings is a process with its steps in order.
type Settings struct {
	Process Process    `json:"process"`
	Steps   []StepRule `json:"steps"`
}

func (s Settings) index(step Step) int {
	return slices.IndexFunc(s.Steps, func(r StepRule) bool { return r.Step == step })
}

func (o *record) rule() StepRule { return o.settings.Steps[o.settings.index(o.Step)] }

// defaults is the table of steps.
func defaults(p Process) Settings {
	type fields = []string
	const always, on, off = 0, 1, 2
	step := func(name Step, use, hours int, required, others fields) StepRule {
		return StepRule{StepSetting{Step: name, Enabled: use != off, DueHours: hours, Required: required}, use != always, slices.Concat(required, others)}
	}
	identity := func(use int) StepRule { return step(Identity, use, 24, fields{"document"}, fields{"tax_number"}) }
	offer, activation := step(Offer, always, 24, nil, nil), step(Activation, always, 24, nil, nil)
	installation := step(Installation, on, 72, fields{"appointment", "installer"}, fields{"equipment"})
	contact := step(Application, always, 24, nil, fields{"phone", "email", "note"})
	return Settings{p, map[Process][]StepRule{
		NewConnection: {
			step(Application, always, 24, fields{"phone", "address"}, fields{"email", "code", "note"}), identity(on), step(Credit, on, 24, nil, nil),
			offer, step(Contract, on, 72, nil, nil), installation, step(Provisioning, always, 24, nil, fields{"ip_address"}),
			activation, step(Welcome, on, 24, nil, nil),
		},
		PlanChange:  {contact, identity(off), step(Credit, off, 24, nil, nil), offer, step(Contract, on, 72, nil, nil), activation},
		Relocation:  {contact, identity(off), step(Contract, off, 72, nil, nil), installation, activation},
		Termination: {contact, identity(off), activation},
		Repair:      {step(Installation, always, 24, fields{"appointment", "installer"}, nil)},
	}[p]}
}

func stepsRow(p Process) settings.Row {
	return settings.Row{Table: "sales_processes", Column: "steps", Key: settings.Key{"process": string(p)}}
}

func readSettings(ctx context.Context, tx store.Tx, p Process) (Settings, error) {
	out := defaults(p)
	if len(out.Steps) == 0 {
		return out, fault.Missing("process", string(p), "the process",
			"use new_connection, plan_change, relocation, termination or repair")
	}
	steps, err := settings.Load[[]StepSetting](ctx, tx, stepsRow(p), nil)
	for _, step := range steps {
		if i := out.index(step.Step); i >= 0 {
			out.Steps[i].StepSetting = step
		}
	}
	return out, err
}

// ProcessList is the response of GET /v1/sales-processes.
type ProcessList struct {
	Items  []Settings        `json:"items"`
	Owners map[Step][]string `doc:"By step, the roles that have its permissions." json:"owners" needs:"sales:configure"`
}

func (s *service) listProcesses(ctx context.Context, tx store.Tx) (out ProcessList, err error) {
	for _, p := range Processes() {
		process, err := readSettings(ctx, tx, p)
		if err != nil {
			return out, err
		}
		out.Items = append(out.Items, process)
	}
	out.Owners, err = s.owners(ctx, tx)
	return out, err
}

// owners lists the roles that can own each step.
func (s *service) owners(ctx context.Context, tx store.Tx) (map[Step][]string, error) {
	roles, err := s.Core.Access.RolesTx(ctx, tx)
	out := map[Step][]string{}
	for _, rule := range defaults(NewConnection).Steps { // it has every step
		for _, role := range roles {
			if rule.Step.permits(access.Principal{Permissions: role.Permissions}) {
				out[rule.Step] = append(out[rule.Step], string(role.Name))
			}
		}
	}
	return out, err
}

// ProcessChange is the request of POST /v1/sales-processes/{process}.
type ProcessChange struct {
	Process Process       `json:"-" path:"process"`
	Steps   []StepSetting `doc:"A step that is left out keeps its setting." json:"steps" maxItems:"20"`
}

func (s *service) setProcess(ctx context.Context, tx store.Tx, c *api.Call, in ProcessChange) (Settings, error) {
	out, err := readSettings(ctx, tx, in.Process)
	if err != nil {
		return out, err
	}
	owners, err := s.owners(ctx, tx)
	if err != nil {
		return out, err
	}
	c.Object, c.Before = "sales-process/"+string(in.Process), Settings{out.Process, slices.Clone(out.Steps)}
	var faults fault.Collector
	for n, want := range in.Steps {
		field, i := fmt.Sprintf("steps[%d].", n), out.index(want.Step)
		if faults.Need(i >= 0, field+"step", string(want.Step), "the process has no such step", "use a step from GET /v1/sales-processes"); i < 0 {
			continue
		}
		rule := &out.Steps[i]
		faults.Need(want.Enabled || rule.Optional, field+"enabled", "false", "this step cannot be switched off", "set enabled to true")
		faults.Need(want.Owner == "" || slices.Contains(owners[want.Step], want.Owner), field+"owner", want.Owner,
			"this role cannot do the step", fmt.Sprintf("choose a role with the permissions %s", want.Step.needs()))
		for _, name := range want.Required {
			faults.Need(slices.Contains(rule.Fields, name), field+"required", name,
				"this field cannot be made required", fmt.Sprintf("choose among %s", rule.Fields))
		}
		rule.StepSetting = want
	}
	if err := faults.Err(); err != nil {
		return out, err
	}
	steps := db.Column(out.Steps, func(r StepRule) StepSetting { return r.StepSetting })
	return out, settings.Save(ctx, tx, stepsRow(in.Process), steps)
}
