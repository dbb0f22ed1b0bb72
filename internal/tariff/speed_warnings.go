package tariff

// warnOfSpeeds reports a named profile that limits one direction and lifts the usual limit of the other by leaving it out.
func (o *Offering) warnOfSpeeds(c check) {
	const remedy = "a profile inherits no speed, so %s is unlimited while %q applies: add the field %s"
	for i := range o.Profiles {
		p, usual := &o.Profiles[i], &o.Profile
		in := c.in("profiles[%d]", i)
		in.need(p.UpBps != 0 || p.DownBps == 0 || usual.UpBps == 0, "up", "absent", remedy, "upload", p.Name, "up")
		in.need(p.DownBps != 0 || p.UpBps == 0 || usual.DownBps == 0, "down", "absent", remedy, "download", p.Name, "down")
	}
}
