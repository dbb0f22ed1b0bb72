// Package accounts owns who the customers are.
package accounts

import "meridian/internal/pure/money"

// Store keeps accounts. Select an implementation from central/database/cockroach.
type Store interface{ Balance() money.Amount }
