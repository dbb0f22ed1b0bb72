// Package format holds the readers and writers of outside formats, and in bounded the limits on their input. They know
// no customers.
package format
