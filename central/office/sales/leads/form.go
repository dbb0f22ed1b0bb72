package leads

import (
	"context"
	"encoding/hex"
	"net/http"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/throttle"
	"meridian/central/office/sales/dealers"
	"meridian/central/office/selfcare/portal"
	"meridian/internal/web"
)

const sourceForm = "form"

// Limits of the public form.
const (
	maxFormBytes    = 64 << 10
	formsPerNetwork = 10   // an hour
	formsInAll      = 1000 // an hour
)

// ServeForm adds the public form, with the branding of self-care.
func (s *Service) ServeForm(p *portal.Portal) {
	p.Pages(textContext).Outside(dealers.FormPath, maxFormBytes, s.formPage)
}

func (s *Service) formPage(r *portal.Request) error {
	title := web.T(r, "Get connected")
	head := web.Header(web.Head{Title: title})
	settings, err := store.Read(r, s.env.DB, "leads.form", loadSettings)
	switch {
	case err != nil:
		r.Check(err) // the form keeps its input
	case !settings.FormEnabled:
		r.Status = http.StatusNotFound
		return r.Render(title, head, web.Notice(web.Info, "", web.T(r, "We do not take requests here at present. Please call us.")))
	case r.Submitted():
		if r.Check(s.submit(r, r.Form, r.From())) {
			return r.Redirect(dealers.FormPath+"?sent=1", "")
		}
	case r.Query("sent") != "":
		return r.Render(title, head, web.Notice(web.OK, web.T(r, "Thank you."), web.T(r, "We have your request, and will call you.")))
	default:
		r.Form.Set("ref", r.Query("ref"))
	}
	return r.Render(title, head, publicForm(r.Form, settings))
}

// submit derives the lead's id from the form, so that sending it twice makes one lead.
func (s *Service) submit(ctx context.Context, f *web.Form, from string) error {
	applicant := Applicant{Contact: web.Bind(ctx, f, Contact{}), Language: web.LocaleOf(ctx).Language}
	in := NewLead{Applicant: applicant, Source: sourceForm, Comment: f.Get("comment"), Consent: f.Checked("consent")}
	var problems fault.Collector
	in.check(&problems)
	checkText(&problems, "comment", in.Comment, maxText)
	problems.Need(in.Consent, "consent", "", "we need your consent to contact you", "tick the box")
	if err := problems.Err(); err != nil {
		return err
	}
	sum, err := s.env.DataKey.Sum("lead form", []byte(f.Key), []byte(f.Values.Encode()))
	if err != nil {
		return err
	}
	return s.env.DB.Do(ctx, "leads.submit", func(ctx context.Context, tx store.Tx) error {
		l := s.newLead(hex.EncodeToString(sum[:16]), &in)
		if again, err := db.Value[bool](ctx, tx, "check for a repeated form", `SELECT EXISTS (SELECT 1 FROM leads WHERE id = $1)`, l.ID); err != nil || again {
			return err
		}
		if err := s.guard.Take(ctx, tx, web.Mark("we have had too many requests"),
			throttle.Quota{Name: "lead forms from " + throttle.Network(from), Limit: formsPerNetwork, Window: time.Hour},
			throttle.Quota{Name: "lead forms", Limit: formsInAll, Window: time.Hour}); err != nil {
			return err
		}
		source, err := dealers.Resolve(ctx, tx, "ref", f.Get("ref"))
		if err != nil {
			return err
		}
		l.Code = source.Code
		return s.save(ctx, tx, l, Entry{Kind: stateNew, Detail: sourceForm, Text: in.Comment})
	})
}
