package assurance

import (
	"cmp"
	"context"

	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/support/partners"
	"meridian/internal/web"
)

// partnerDifference reports what the comparisons with partners' platforms have found.
func (s *scan) partnerDifference(ctx context.Context) ([]finding, error) {
	list, err := store.Read(ctx, s.Reports, "assurance.partners", func(ctx context.Context, tx store.Tx) ([]partners.PartnerDifference, error) {
		return partners.Differences(ctx, tx, s.now)
	})
	if err != nil || len(list) == 0 {
		return nil, err
	}
	lines, err := s.ofLines(ctx, nil, `SELECT `+lineColumns+` FROM lines AS l WHERE l.id = ANY($1::TEXT[])`,
		db.Column(list, func(d partners.PartnerDifference) string { return d.Subscription }))
	known := map[string]finding{}
	for _, f := range lines {
		known[f.Subject] = f
	}
	return db.Column(list, func(d partners.PartnerDifference) finding {
		f := known[d.Subscription]
		f.Subject, f.Currency, f.Key = cmp.Or(d.Subscription, d.Platform), cmp.Or(f.Currency, s.Installation.Currency), d.Platform+" "+d.Kind
		f.Platform, f.Difference, f.Since = d.PlatformName, d.Kind, &d.FoundAt
		return f
	}), err
}

func differenceText(ctx context.Context, kind string) string {
	return map[string]string{
		partners.NotPaidFor: web.T(ctx, "On at the platform without service"), partners.NotServed: web.T(ctx, "Off at the platform despite service"),
		partners.OtherTerms: web.T(ctx, "Other packages or terms at the platform"), partners.Unknown: web.T(ctx, "On at the platform, and unknown here"),
		partners.Unconfirmed: web.T(ctx, "Not confirmed for over an hour"), partners.NotCompared: web.T(ctx, "The platform's list could not be read"),
	}[kind]
}
