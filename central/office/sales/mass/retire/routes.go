package retire

import (
	"cmp"
	"context"
	"slices"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/core/access"
	"meridian/central/database/corerows"
	"meridian/central/database/db"
	"meridian/central/office/kit/jobs"
	"meridian/central/office/kit/readtx"
	"meridian/central/office/sales/mass"
)

type byID struct {
	ID string `json:"-" path:"id"`
}

type againRequest struct {
	ID string `json:"-" path:"id"`
	ForecastTerms
}

// OverruleRequest decides for one service. Without target and stay, the rule decides again.
type OverruleRequest struct {
	ID           string `json:"-" path:"id"`
	Subscription string `json:"subscription" maxLength:"200"`
	Target       string `doc:"One of the forecast's targets." json:"target,omitempty" maxLength:"200"`
	Stay         bool   `json:"stay,omitempty"`
}

// NextWaveRequest asks for the preview of a wave.
type NextWaveRequest struct {
	ID       string `json:"-" path:"id"`
	Services *int64 `doc:"0 for all that are planned. The default is all, except that a first wave has a tenth of them, and at least 200." json:"services,omitempty" maximum:"200000" minimum:"0"`
}

// smallestTrial is the number of services up to which a retirement has no trial wave.
const smallestTrial = 200

// DefaultWave returns the size of the next wave. The first is a trial, so that a mistake reaches few customers.
func (f *ForecastReport) DefaultWave() int64 {
	size := f.States[Planned]
	if len(f.Results) == 0 {
		size = min(size, max(size/10, smallestTrial))
	}
	return min(size, mass.MaxRows)
}

func (s *service) routes() {
	op := func(path, id, summary string, need access.Permission, and ...access.Permission) api.Op {
		return api.Op{Path: Route + path, ID: id, Summary: summary, Tag: "Mass changes", Scope: api.National,
			Permission: need, And: append(and, access.MoneyRead)}
	}
	ask := func(path, id, summary string) api.Op {
		o := op(path, id, summary, access.CatalogWrite, access.CatalogRead)
		o.Or, o.MaxBody, o.Unpacks = []access.Permission{access.ReportsManage}, api.MaxCatalog, true
		return o
	}
	api.Post(s.API, ask("", "create-plan-forecast", "Forecast a retirement of plans, or another price"), s.create)
	api.Post(s.API, ask("/{id}", "repeat-plan-forecast", "Forecast again for the services that are in no wave"), s.again)
	api.Post(s.API, op("/{id}/overrule", "overrule-plan-forecast", "Choose the new plan of one service",
		access.CatalogWrite, access.CustomersRead), s.overrule)
	api.Post(s.API, op("/{id}/waves", "add-plan-forecast-wave", "Preview a wave, as a mass change",
		access.CatalogWrite, access.CustomersRead, access.ServicesWrite, access.BalancesAdjust), s.addWave)
	readtx.Get(s.Env, op("", "list-plan-forecasts", "List forecasts, newest first", access.CatalogRead), listForecasts)
	readtx.Get(s.Env, op("/{id}", "get-plan-forecast", "Get a forecast with its sums and results",
		access.CatalogRead), s.report)
	readtx.Get(s.Env, op("/{id}/rows", "list-plan-forecast-rows", "List the services of a forecast",
		access.CatalogRead, access.CustomersRead), s.listRows)
}

func (s *service) create(ctx context.Context, tx store.Tx, call *api.Call, in ForecastTerms) (f PlanForecast, err error) {
	f = PlanForecast{ID: s.NewID(), Kind: in.kind(), CreatedBy: call.User.Login}
	if f.Number, err = corerows.NextNumber(ctx, tx, "plan_forecasts"); err != nil {
		return f, err
	}
	return s.start(ctx, tx, call, f, in)
}

func (s *service) again(ctx context.Context, tx store.Tx, call *api.Call, in againRequest) (PlanForecast, error) {
	f, err := readForecast(ctx, tx, in.ID, locked)
	if err != nil {
		return f, err
	}
	if !call.User.Can(access.CatalogWrite) && (f.CreatedBy != call.User.Login || len(f.Waves) > 0) {
		return f, fault.New(fault.Conflict, "id", f.ID, "others work with this forecast", "make a new forecast")
	}
	call.Before = f
	return s.start(ctx, tx, call, f, in.ForecastTerms)
}

func (s *service) start(
	ctx context.Context, tx store.Tx, call *api.Call, f PlanForecast, in ForecastTerms,
) (PlanForecast, error) {
	if err := s.checkTerms(&in); err != nil {
		return f, err
	}
	e, err := s.newEngine(ctx, tx, in)
	if err != nil {
		return f, err
	}
	currency, err := e.checkPlans()
	if err != nil {
		return f, err
	}
	if f.Currency = cmp.Or(f.Currency, string(currency)); f.Currency != string(currency) || f.Kind != in.kind() {
		return f, fault.Bad("plans", "", "a forecast keeps its currency and its kind", "make a new forecast")
	}
	f.Terms, f.Run, f.Ready, f.Job, f.ForecastAt = in, f.Run+1, false, s.NewID(), s.Now().UTC()
	if _, err := s.Jobs.Enqueue(ctx, tx, jobs.Request{ID: f.Job, Kind: forecastJob, Args: f.ID}); err != nil {
		return f, err
	}
	call.Object = "plan-forecast/" + f.ID
	return f, saveForecast(ctx, tx, &f)
}

// current locks a retirement whose forecast can be acted on.
func (s *service) current(ctx context.Context, tx store.Tx, id string) (PlanForecast, error) {
	f, err := readForecast(ctx, tx, id, locked)
	switch {
	case err != nil:
	case f.Kind != Retirement:
		err = fault.New(fault.Conflict, "id", id, "this forecast moves nobody", "publish the new price in the catalog")
	case !f.Ready:
		err = fault.New(fault.Conflict, "id", id, "the forecast is not ready", "wait for it")
	case s.outdated(&f):
		err = fault.New(fault.Conflict, "id", id, "the forecast is out of date", "forecast again")
	}
	return f, err
}

func (s *service) overrule(ctx context.Context, tx store.Tx, call *api.Call, in OverruleRequest) (OverruleRequest, error) {
	f, err := s.current(ctx, tx, in.ID)
	if err != nil {
		return in, err
	}
	open, err := readRows(ctx, tx, `subscription = $2 AND state IN ('stays', 'planned', 'not_moved')`, f.ID, in.Subscription)
	if err != nil {
		return in, err
	}
	gone := fault.New(fault.Conflict, "subscription", in.Subscription, "the service is in a wave, or not on an old plan",
		"change its plan on the customer's page")
	chosen := in.Target
	switch {
	case len(open) == 0:
		return in, gone
	case in.Target != "" && (in.Stay || !slices.Contains(f.Terms.Targets, in.Target)):
		return in, fault.Bad("target", in.Target, "the choice is not clear", "give one of the forecast's targets, or stay")
	case in.Stay:
		chosen = stay
	}
	e, err := s.newEngine(ctx, tx, f.Terms)
	if err != nil {
		return in, err
	}
	list, err := e.load(ctx, tx, &f, []string{in.Subscription}, map[string]string{in.Subscription: chosen})
	if err != nil {
		return in, err
	}
	x := list[0]
	if x.sub.Terminated || !slices.Contains(e.Plans, x.Offering) {
		return in, gone
	}
	e.decide(ctx, x)
	saved, err := e.save(ctx, tx, &f, x)
	if err != nil {
		return in, err
	}
	if in.Target != "" && saved[0].Target == "" {
		why := cmp.Or(saved[0].Move.Refusal, "the plan is not sold to this customer, ends an add-on or cannot be rated")
		return in, fault.Bad("target", in.Target, why, "choose another plan")
	}
	call.Object = "plan-forecast/" + f.ID
	return in, e.followAddOn(ctx, tx, &f, x)
}

// addWave orders the services by a hash of their account, so that a small wave is a fair sample.
func (s *service) addWave(
	ctx context.Context, tx store.Tx, call *api.Call, in NextWaveRequest,
) (wave mass.MassChange, _ error) {
	f, err := s.current(ctx, tx, in.ID)
	if err != nil {
		return wave, err
	}
	taken, err := s.Waves.Chosen(ctx, tx, f.Waves)
	if err != nil {
		return wave, err
	}
	if in.Services == nil {
		shown, err := s.report(ctx, tx, call, byID{ID: f.ID})
		if err != nil {
			return wave, err
		}
		in.Services = new(shown.DefaultWave())
	}
	size := int(cmp.Or(*in.Services, mass.MaxRows))
	ids, err := db.Values[string](ctx, tx, "choose a wave", `SELECT subscription FROM `+rowsWithState+`
		WHERE state = 'planned' AND run = $2 ORDER BY md5(account), `+mass.AfterAddOns+`, subscription LIMIT $3`,
		f.ID, f.Run, size+len(taken))
	if err != nil {
		return wave, err
	}
	ids = slices.DeleteFunc(ids, func(id string) bool { return taken[id] })
	if len(ids) == 0 {
		return wave, fault.New(fault.Conflict, "id", f.ID, "no service is left to move", "forecast again")
	}
	chosen := mass.Wave{Forecast: f.ID, Name: f.Terms.Name, Day: f.Terms.Day, Services: ids[:min(size, len(ids))]}
	if wave, err = s.Waves.Add(ctx, tx, call, chosen); err != nil {
		return wave, err
	}
	f.Waves = append(f.Waves, wave.ID)
	return wave, saveForecast(ctx, tx, &f)
}
