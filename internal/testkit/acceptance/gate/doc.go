// Package gate tests a real region below the supported feature level against a real centre.
package gate
