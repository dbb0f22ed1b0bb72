package replies

import (
	"context"
	"slices"
	"strings"

	"meridian/central/base/store"
	"meridian/central/office/platform/regionsettings"
	"meridian/internal/setting/reply"
)

// PlanAttributes has the offerings' lists of extra attributes.
type PlanAttributes map[regionsettings.Ref][]string

// LoadPlanAttributes reads the lists of all offerings.
func LoadPlanAttributes(ctx context.Context, tx store.Tx) (PlanAttributes, error) {
	items, err := regionsettings.List[reply.Extra](ctx, tx, reply.KindOffering)
	out := PlanAttributes{}
	for _, item := range items {
		out[item.Ref] = item.Value.Attributes
	}
	return out, err
}

func (p PlanAttributes) of(offering, region string) []string {
	if lines, own := p[regionsettings.Ref{Kind: reply.KindOffering, Key: offering, Region: region}]; own {
		return lines
	}
	return p[regionsettings.Ref{Kind: reply.KindOffering, Key: offering}]
}

// Drops reports whether a change of plan in a region loses an attribute. Another value for it is no loss.
func (p PlanAttributes) Drops(from, to, region string) bool {
	kept := map[string]bool{}
	for _, line := range p.of(to, region) {
		kept[attributeOf(line)] = true
	}
	return slices.ContainsFunc(p.of(from, region), func(line string) bool { return !kept[attributeOf(line)] })
}

// attributeOf returns what a checked line sets: its attribute, and for a pair such as Cisco-AVPair also the pair's name.
func attributeOf(line string) string {
	if strings.HasPrefix(line, "if ") {
		_, line, _ = strings.Cut(line, ":")
	}
	name, value, _ := strings.Cut(strings.ToLower(line), "=")
	name = strings.Trim(name, " \t+:")
	if strings.HasSuffix(name, "avpair") {
		pair, _, _ := strings.Cut(value, "=")
		return name + " " + strings.Trim(pair, " \t\"'")
	}
	return name
}
