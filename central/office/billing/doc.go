// Package billing is the area of what is owed: legal entities, billing runs, invoices, credit and collections.
package billing
