package api

import (
	"strconv"

	"meridian/central/base/fault"
)

// The parameters of the core's GET routes. The published OpenAPI description has them all as strings, and a generated
// client would stop compiling if a type changed.

type idPath struct {
	ID string `path:"id"`
}

type pageSize struct {
	Limit string `doc:"The most items to return, from 1 to 500. The default is 100." query:"limit"`
}

func (p pageSize) size() (int, error) {
	if p.Limit == "" {
		return 100, nil
	}
	n, err := strconv.Atoi(p.Limit)
	if err != nil || n < 1 || n > 500 {
		return 0, fault.Bad("limit", p.Limit, "not a valid page size", "use 1 to 500")
	}
	return n, nil
}

type statementQuery struct {
	idPath
	From string `query:"from"`
	To   string `query:"to"`
}

type periodQuery struct {
	idPath
	Until string `query:"until" required:"true"`
}

type whyQuery struct {
	idPath
	Lang string `query:"lang"`
}

type offeringsQuery struct {
	pageSize
	After string `query:"after"`
}

type catalogStatusQuery struct {
	Offering string `query:"offering"`
	pageSize
	After string `query:"after"`
}

type tablesQuery struct {
	After string `query:"after"`
}

type partnersQuery struct {
	From string `query:"from"`
	To   string `query:"to"`
}

type usageQuery struct {
	Region   string `query:"region" required:"true"`
	From     string `query:"from"`
	To       string `query:"to"`
	ByReport string `query:"by_report"`
	Unpriced string `query:"unpriced"`
	After    string `query:"after"`
}

type auditQuery struct {
	pageSize
	After   string `query:"after"`
	AfterID string `query:"after_id"`
	Tail    string `query:"tail"`
}

type nasQuery struct {
	Region string `query:"region"`
	pageSize
	After string `query:"after"`
}

type nodesQuery struct {
	Name string `path:"name"`
}

type lateQuery struct {
	Region string `query:"region" required:"true"`
	Epoch  string `query:"epoch"`
	After  string `query:"after"`
}
