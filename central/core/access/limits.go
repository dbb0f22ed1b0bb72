package access

import (
	"context"
	"fmt"
	"slices"

	"meridian/central/base/store"
)

// LimitedBy returns the permission whose amount limit bounds the value that p can create. That is p itself, unless p
// has no limit of its own.
func LimitedBy(p Permission) Permission {
	switch p {
	case BankImport, VouchersManage, CreditWrite, BillingConfigure, BooksCorrect, BranchesMigrate:
		return PaymentsTake
	case CatalogWrite: // companies' own prices
		return BalancesAdjust
	case DealersManage:
		return BooksClose
	default:
		return p
	}
}

// Bounds reports whether the limit of a permission bounds one of those that are held.
func Bounds(limit Permission, held []Permission) bool {
	backdates := limit == PaymentsTake && slices.Contains(held, ServicesWrite) // that credit counts against this limit
	return backdates || slices.ContainsFunc(held, func(p Permission) bool { return LimitedBy(p) == limit })
}

// HasApproverTx reports whether an active user other than the one with this id could approve a request that needs a
// permission in all regions.
func (s *Service) HasApproverTx(ctx context.Context, tx store.Tx, id string, need Permission) (bool, error) {
	roles, err := s.RolesTx(ctx, tx)
	if err != nil {
		return false, err
	}
	all, err := s.stores(tx).Operators(ctx)
	if err != nil {
		return false, fmt.Errorf("list staff users: %w", err)
	}
	return slices.ContainsFunc(all, func(o Operator) bool {
		p := roles.Principal(o)
		return o.ID != id && !o.Revoked && !p.Limited() && p.Can(ApprovalsDecide) && p.Can(need)
	}), nil
}
