package api

// describe adds a core route's summary and types.
func describe(r *Route) *Route { return r }
