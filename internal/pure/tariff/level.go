package tariff

// levelOneOf is the first feature level whose nodes all know requires_one_of and requires_service.
const levelOneOf = 10

// Level returns the feature level that every region needs to read the offering, and the field that needs it. It is 0
// if the previous release can read it.
func (o *Offering) Level() (level uint64, field string) {
	switch {
	case len(o.RequiresOneOf) > 0:
		return levelOneOf, "requires_one_of"
	case o.RequiresService != "":
		return levelOneOf, "requires_service"
	}
	return 0, ""
}
