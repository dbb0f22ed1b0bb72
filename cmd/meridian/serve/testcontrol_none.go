//go:build !chaos

package serve

import "meridian/edge"

// testControl is nothing: this is the product.
func testControl(*edge.Config) error { return nil }
