package access_test

import (
	"maps"
	"slices"
	"testing"

	"meridian/central/core/access"
)

func TestAnEditedRoleGainsWhatALaterReleaseAdds(t *testing.T) {
	old := access.RoleDefinition{
		Name: access.Cashier, BuiltIn: true, Limits: access.Limits{access.PaymentsTake: 10},
		Permissions: []access.Permission{access.CustomersRead, access.PaymentsTake, access.CatalogRead},
	}
	want := access.RoleDefinition{Name: access.Cashier, Permissions: []access.Permission{access.CustomersRead, access.PaymentsTake, access.JobsRead}}
	later := old
	later.Permissions = append(slices.Clone(old.Permissions), access.PaymentsReverse)
	later.Limits = access.Limits{access.PaymentsTake: 20, access.PaymentsReverse: 5}

	got := access.EditOf(old, want).Apply(later)
	if !slices.Equal(got.Permissions, []access.Permission{access.CustomersRead, access.PaymentsTake, access.PaymentsReverse, access.JobsRead}) ||
		!maps.Equal(got.Limits, access.Limits{access.PaymentsReverse: 5}) {
		t.Errorf("the edited role is %+v", got)
	}
	if custom := access.EditOf(access.RoleDefinition{}, want).Apply(later); !slices.Equal(custom.Permissions, want.Permissions) || custom.BuiltIn {
		t.Errorf("a custom role whose name became built in is %+v", custom)
	}
}

// A backdated change credits money, so a role that changes services keeps the limit though it takes no payments.
func TestARoleThatChangesServicesKeepsItsLimitOnCredits(t *testing.T) {
	limits := access.Limits{access.PaymentsTake: 10}
	for held, kept := range map[access.Permission]int{access.ServicesWrite: 1, access.CustomersRead: 0} {
		want := access.RoleDefinition{Name: "support", Permissions: []access.Permission{held}, Limits: limits}
		got := access.EditOf(access.RoleDefinition{}, want).Apply(access.RoleDefinition{})
		if len(got.Limits) != kept {
			t.Errorf("a role with %s has the limits %v, want %d", held, got.Limits, kept)
		}
	}
}
