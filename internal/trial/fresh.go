package trial

// Fresh returns a trial of the same offerings that has rated nothing. It is much cheaper than New.
func (t *Trial) Fresh() *Trial {
	out, _ := New(nil, nil) // only an offering can fail
	out.offerings, out.only = t.offerings, t.only
	return out
}
