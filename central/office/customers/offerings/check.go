package offerings

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"
	"unicode"

	"meridian/central/api"
	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/office/customers/offerings/effects"
	"meridian/central/office/kit/tz"
	"meridian/internal/format/sheet"
	"meridian/internal/pure/tariff"
	"meridian/internal/pure/zones"
	"meridian/internal/web"
)

// maxProblems bounds the errors reported for one draft.
const maxProblems = 50

// Content is an offering that is being written, in the form or as YAML.
type Content struct {
	YAML       string `doc:"A catalog file with one offering. Give this or form."                                  json:"yaml,omitempty"`
	Form       *Form  `json:"form,omitempty"`
	BasedOn    string `doc:"The offering that it was started from."                                                json:"based_on,omitempty" maxLength:"64"`
	NewVersion bool   `doc:"It is a new version of based_on. Otherwise the id of a published offering is refused." json:"new_version,omitempty"`
}

// Problem is an error or a warning, with its place.
type Problem struct {
	Line    int    `doc:"In the YAML, from 1."                  json:"line,omitempty"`
	Path    string `doc:"In the YAML, such as usage[0].unit."   json:"path,omitempty"`
	Field   string `doc:"In the form, if a form was checked."   json:"field,omitempty"`
	Message string `doc:"What is wrong, and how to correct it." json:"message"`
}

// Checked says whether a draft can be published, and what that takes. With errors, only yaml and errors are set.
type Checked struct {
	YAML     string    `doc:"The draft as a catalog file."                              json:"yaml"`
	Errors   []Problem `json:"errors,omitempty"`
	Warnings []Problem `json:"warnings,omitempty"`
	Summary  *Summary  `doc:"Its version is the one that publishing would give."        json:"summary,omitempty"`
	Form     *Form     `doc:"Absent if the form cannot show everything in the draft."   json:"form,omitempty"`
	Changes  []string  `doc:"What differs from the newest published version."           json:"changes,omitempty" needs:"money:read"`

	Effects *effects.VersionEffects `doc:"What it does to present subscribers. Absent if none gets it." json:"effects,omitempty" needs:"money:read"`

	EarliestStart time.Time `doc:"The earliest start that needs no approval. Absent if no lead time applies." json:"earliest_start,omitzero"`
	Urgent        bool      `doc:"It starts before earliest_start, so publishing needs a reason."             json:"urgent,omitempty"`
	ZeroPrices    []string  `doc:"Components that cost nothing."                                              json:"zero_prices,omitempty"`
	NeedsApproval bool      `doc:"Publishing would make a proposal that waits for a second person."           json:"needs_approval,omitempty"`

	CancelsScheduled bool `doc:"A scheduled version would not take effect, so publishing needs cancel_scheduled." json:"cancels_scheduled,omitempty"`

	offering tariff.Offering
}

func (c *Content) validate() error {
	if c.Form != nil && c.YAML != "" {
		return fault.Bad("yaml", "", "both yaml and form are given", "give one of them")
	}
	return nil
}

// file returns the content as a catalog file. A new offering's dates are in the installation's zone by default.
func (c *Content) file(defaultZone string) string {
	if c.Form == nil {
		return c.YAML
	}
	f := *c.Form
	if !c.NewVersion {
		f.Zone = cmp.Or(strings.TrimSpace(f.Zone), defaultZone)
	}
	return f.YAML()
}

func (s *service) check(ctx context.Context, tx store.Tx, _ *api.Call, in Content) (Checked, error) {
	return s.checkTx(ctx, tx, &in)
}

func (s *service) checkTx(ctx context.Context, tx store.Tx, in *Content) (Checked, error) {
	if err := in.validate(); err != nil {
		return Checked{}, err
	}
	out := Checked{YAML: in.file(s.env.Installation.Zone)}
	if out.offering, out.Errors = parse(out.YAML); len(out.Errors) == 0 {
		if err := s.review(ctx, tx, in, &out); err != nil {
			return Checked{}, err
		}
	}
	if in.Form != nil {
		out.Errors, out.Warnings = inForm(out.Errors, in.Form.problems()), inForm(out.Warnings, nil)
	}
	if len(out.Errors) > 0 {
		return Checked{YAML: out.YAML, Errors: out.Errors[:min(len(out.Errors), maxProblems)]}, nil
	}
	if in.Form != nil {
		out.YAML = string(sheet.Write(&out.offering))
	}
	return out, nil
}

// parse reads the one offering of a draft.
func parse(file string) (o tariff.Offering, problems []Problem) {
	list, err := sheet.Read("draft", []byte(file), nil, (*tariff.Offering).Publishable)
	var faults sheet.Faults
	errors.As(err, &faults)
	for _, f := range faults {
		what := f.What
		if f.Value != "" {
			what = `"` + f.Value + `" ` + what
		}
		problems = append(problems, Problem{Line: f.Line, Path: f.Path, Message: what + ": " + f.Remedy})
	}
	switch {
	case len(list) == 1:
		return list[0], nil
	case len(problems) == 0:
		problems = []Problem{{Line: 1, Message: web.Mark("A draft holds one plan. Put each plan into a draft of its own.")}}
	}
	return o, problems
}

// inForm gives problems their form fields. Where the form has a problem of its own, that one replaces the YAML's.
func inForm(problems, own []Problem) []Problem {
	out := own
	for _, p := range problems {
		p.Field, p.Line = fieldAt(p.Path), 0
		if !slices.ContainsFunc(own, func(o Problem) bool { return o.Field == p.Field || p.Field == "" }) {
			out = append(out, p)
		}
	}
	return out
}

// review holds a well-formed draft against the published catalog and the publishing rules.
func (s *service) review(ctx context.Context, tx store.Tx, in *Content, out *Checked) error {
	id, line := out.offering.ID, sheet.Lines([]byte(out.YAML))
	at := func(path, message string) Problem { return Problem{Line: line(path), Path: path, Message: message} }
	if strings.ContainsFunc(id, unicode.IsControl) || strings.Trim(id, "./") == "" { // no address could name it
		out.Errors = append(out.Errors, at("id", web.Mark("Use letters, digits and hyphens.")))
		return nil
	}
	all, err := versionsOf(ctx, tx, []string{id})
	if err != nil {
		return err
	}
	versions := all[id]
	if len(versions) > 0 && (!in.NewVersion || in.BasedOn != id) {
		out.Errors = append(out.Errors, at("id", web.Mark("A published plan has this ID. Choose another, or open that plan and start a new version.")))
		return nil
	}
	review, err := s.env.API.ReviewPublishing(ctx, tx, []byte(out.YAML))
	for _, f := range fault.List(err) {
		if f.Code == fault.Unavailable || f.Code == fault.Internal {
			return err
		}
		path, _ := strings.CutPrefix(f.Field, id+".")
		out.Errors = append(out.Errors, at(path, f.Message+": "+f.Remedy))
	}
	if len(out.Errors) > 0 {
		return nil
	} else if err != nil {
		return err
	}
	out.CancelsScheduled = review.CancelsScheduled
	out.Form, out.offering = FormOf(&out.offering), review.Offerings[0]
	o := &out.offering
	for _, f := range tariff.Faults(o.Warnings()) {
		out.Warnings = append(out.Warnings, at(f.Path, f.Remedy))
	}
	for _, note := range review.Notes {
		out.Warnings = append(out.Warnings, Problem{Message: note})
	}
	out.Summary = new(summarize(ctx, o, s.env.Now()))
	if out.Summary.Version = 1; len(versions) > 0 {
		newest := &versions[len(versions)-1]
		out.Summary.Version, out.Changes = newest.Version+1, changes(newest, o)
		if slices.ContainsFunc(newest.Promotions, func(p tariff.Promotion) bool { return p.Offer != nil && o.Promotion(p.ID) == nil }) {
			out.Warnings = append(out.Warnings, Problem{
				Message: web.Mark("The plan has a promotion that this draft lacks, so it would no longer be offered. " +
					"To keep it, start a new version from the plan's page."),
			})
		}
	}
	if out.Effects, _, err = s.effectsOf(ctx, tx, versions, *o); err != nil {
		return err
	}
	out.Urgent, out.ZeroPrices = review.Early, o.Costless()
	out.NeedsApproval = review.NeedsApproval()
	if len(versions) > 0 || review.Early {
		out.EarliestStart, err = s.env.API.EarliestStart(ctx, tx)
	}
	return err
}

// refusal returns a draft's errors as faults, or nil.
func (c *Checked) refusal() error {
	var faults fault.Collector
	for _, p := range c.Errors {
		faults.Add(fault.Bad(cmp.Or(p.Field, p.Path, "yaml"), "", p.Message, "correct the draft"))
	}
	return faults.Err()
}

type templateRequest struct {
	From    string `doc:"The offering to start from. Without it, the draft is empty." query:"from"`
	Version int    `doc:"Default: the newest."                                        minimum:"1"  query:"version"`
	Copy    bool   `doc:"Start another offering, not a new version."                  query:"copy"`

	Example string `doc:"Start from this example of meridian catalog example, in the installation's currency and zone. Prices are not converted." maxLength:"64" query:"example"`
}

// template returns the first content of a draft. A new plan starts at once, and a new version on the first day that
// needs no approval.
func (s *service) template(ctx context.Context, tx store.Tx, _ *api.Call, in templateRequest) (Content, error) {
	if in.From == "" && in.Example != "" {
		return s.example(ctx, tx, in.Example)
	}
	if in.From == "" {
		zone := tz.Of(s.env.Installation).String()
		tax, err := s.taxCode(ctx, tx)
		return Content{Form: &Form{
			Currency: string(s.env.Installation.Currency), Tax: tax, Zone: zone,
			Anchor: string(tariff.Calendar), Proration: string(tariff.ActualDays), Cancel: string(tariff.PartCredit), PromotionOn: "fee",
			PromotionPartPeriod: string(tariff.PartExtra),
		}}, err
	}
	o, _, err := readBack(ctx, tx, "from", in.From, in.Version)
	if err != nil {
		return Content{}, err
	}
	earliest, err := s.env.API.EarliestStart(ctx, tx)
	if err != nil {
		return Content{}, err
	}
	if in.Copy {
		earliest = time.Time{}
		o.ID, o.Zone = strings.ToValidUTF8(o.ID[:min(len(o.ID), 59)], "")+"-copy", cmp.Or(o.Zone, "UTC")
		o.Promotions = slices.DeleteFunc(o.Promotions, func(p tariff.Promotion) bool { return p.Offer != nil }) // they would share their budgets
	}
	if start := startAfter(earliest, o.Zone); o.ValidFrom < max(start, s.env.Now().Unix()) { // a later start is kept
		o.ValidFrom = start
	}
	out := Content{Form: FormOf(&o), BasedOn: in.From, NewVersion: !in.Copy}
	if out.Form == nil {
		out.YAML = string(sheet.Write(&o))
	}
	return out, nil
}

// startAfter returns the first midnight in a zone that is at least an hour after t, which leaves time to write the
// draft. It returns 0 for the zero time.
func startAfter(t time.Time, zone string) int64 {
	if t.IsZero() {
		return 0
	}
	t = t.Add(time.Hour - time.Second).In(location(zone))
	return time.Date(t.Year(), t.Month(), t.Day()+1, 0, 0, 0, 0, t.Location()).Unix()
}

// location returns an offering's time zone, which was validated when the offering was read.
func location(zone string) *time.Location {
	if l, err := zones.Load(zones.Latest, zone); err == nil {
		return l
	}
	return time.UTC
}
