package leads

import (
	"context"
	"encoding/hex"
	"time"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/kit/throttle"
	"meridian/central/office/sales/dealers"
	"meridian/internal/web"
)

const sourceForm = "form"

// Limits of the public form.
const (
	formsPerNetwork = 10   // an hour
	formsInAll      = 1000 // an hour
)

// FormSettings returns the settings of the public form.
func (s *Service) FormSettings(ctx context.Context) (Settings, error) {
	return store.Read(ctx, s.env.DB, "leads.form", loadSettings)
}

// Submit takes the public form. It derives the lead's id from the form, so that sending it twice makes one lead.
func (s *Service) Submit(ctx context.Context, f *web.Form, from string) error {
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
