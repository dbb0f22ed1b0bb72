package trial

import "meridian/internal/pure/tariff"

// Fresh returns a trial of the same offerings that has rated nothing. It is much cheaper than New.
func (t *Trial) Fresh() *Trial {
	out, _ := New(nil, nil) // only an offering can fail
	out.offerings, out.only = t.offerings, t.only
	return out
}

// VersionOf returns the version of an offering that has priced a result.
func (t *Trial) VersionOf(r *Rated) *tariff.Offering {
	return &t.offerings[r.Offering][r.Version-1].Offering
}
