// Package sales is the area from a lead to the end of a contract: orders, plan changes, launches, mass changes and
// terminations.
package sales
