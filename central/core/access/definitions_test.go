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
