// Package form edits an offering through inputs and buttons, for a person who knows no YAML.
//
// The form works on a Document, the offering's catalog file as a tree of texts. It changes only the values whose inputs
// have changed, so it keeps what it cannot show, and it keeps wrong input for the next attempt. It validates nothing
// that the tariff language validates.
//
// To add a field, add a line to its section. To add a section, write a method of Form and list it in New.
package form
