// Package office lists the features that stand on the settlement core. See docs/development/design/office.md.
package office
