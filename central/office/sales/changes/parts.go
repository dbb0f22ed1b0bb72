package changes

import (
	"context"
	"strings"

	"meridian/central/base/fault"
	"meridian/central/base/store"
	"meridian/central/database/db"
	"meridian/central/office/customers/addons/bundles"
	"meridian/internal/pure/tariff"
)

// EndPart ends a part of a bundle. It is only for a ChangeRequest: the bundle's rule makes it a plan change or a termination.
const EndPart Process = "end_part"

// applyBundleRule turns a request to end a part into the change that the bundle states for it.
func (s *service) applyBundleRule(ctx context.Context, tx store.Tx, in *ChangeRequest) error {
	var faults fault.Collector
	if in.Process != EndPart {
		faults.Need(in.Part == "", "part", "", "this process does not take the field", "omit the field, or use the process end_part")
		return faults.Err()
	}
	require(&faults, "subscription", in.Subscription != "")
	require(&faults, "part", in.Part != "")
	faults.Need(in.Offering == "", "offering", in.Offering, "the bundle's rule decides the plan", "omit the field")
	if err := faults.Err(); err != nil {
		return err
	}
	sub, err := s.Core.Accounts.Subscription(ctx, tx, "subscription", in.Subscription)
	if err != nil {
		return err
	}
	plan, err := bundles.InForce(ctx, tx, s.Env, sub.Offering)
	if err != nil {
		return err
	}
	switch part := plan.Part(in.Part); {
	case plan.Bundle() == nil:
		return fault.Bad("part", in.Part, "the service is no bundle", "change its plan, or terminate it")
	case part == nil:
		names := db.Column(plan.Bundle().Parts, func(p tariff.BundlePart) string { return p.Name })
		return fault.Bad("part", in.Part, "the bundle has no such part", "use "+strings.Join(names, ", "))
	case part.Without != "":
		in.Process, in.Offering, in.Reason, in.Note = PlanChange, part.Without, "", ""
	case in.Reason == "":
		return fault.Bad("reason", "", "ending this part ends the whole bundle", "give the reason for the termination")
	default:
		in.Process = Termination
	}
	in.Part = ""
	return nil
}
