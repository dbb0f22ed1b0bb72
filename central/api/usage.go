package api

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"strconv"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/core/ledger"
	"meridian/central/core/statements/usage"
	"meridian/internal/pure/tariff"
)

// getUsage gives a page of a region's usage, as events that can be rated again.
func (a *API) getUsage(ctx context.Context, _ *Call, in usageQuery) (usageResponse, error) {
	from, err := parseInstant("from", in.From)
	if err != nil {
		return usageResponse{}, err
	}
	to, err := parseInstant("to", in.To)
	if err != nil {
		return usageResponse{}, err
	}
	if to == 0 {
		to = math.MaxInt64
	}
	after, err := placeOf(in.After)
	if err != nil {
		return usageResponse{}, err
	}
	query := usage.Query{Region: in.Region, From: from, To: to, Unpriced: tariff.Unit(in.Unpriced)}
	if query.ByReport, err = strconv.ParseBool(cmp.Or(in.ByReport, "false")); err != nil {
		return usageResponse{}, fault.Bad("by_report", in.ByReport, "must be true or false", "use true, or omit it")
	}
	page, err := a.Usage.Read(ctx, query, after, usage.MaxPage)
	if err != nil {
		return usageResponse{}, err
	}
	out := usageResponse{Usage: page.Events, Skipped: page.Skipped}
	if page.Next != nil {
		out.Next = fmt.Sprintf("%d/%d", page.Next.Epoch, page.Next.Seq)
	}
	return out, nil
}

// placeOf reads epoch/seq; empty is the beginning.
func placeOf(s string) (p ledger.Place, err error) {
	if s == "" {
		return p, nil
	}
	epoch, seq, _ := strings.Cut(s, "/")
	if p.Epoch, err = strconv.ParseUint(epoch, 10, 62); err == nil {
		p.Seq, err = strconv.ParseUint(seq, 10, 62)
	}
	if err != nil {
		return p, fault.Bad("after", s, "not a valid ledger position", "use the value of next from the previous page")
	}
	return p, nil
}
