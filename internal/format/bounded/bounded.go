// Package bounded reads outside input within limits, so that a small input cannot take much memory or time.
//
// It owns the limits of JSON, XML, ZIP and images, and the memory of large request bodies. Tables (internal/format/tabular),
// YAML (internal/format/sheet), mail (internal/format/mailin) and forms (internal/web) each have one reader elsewhere.
// internal/testkit/archtest refuses a decoder in any other place.
package bounded

import "fmt"

// MaxDepth is how deeply JSON and XML may be nested.
const MaxDepth = 64

// LimitError says which limit an input has passed. It quotes nothing of the input but a file's name.
type LimitError struct{ What string }

// Error names the limit and its value.
func (e *LimitError) Error() string { return e.What }

// Exceeded returns a *LimitError. The text must name the limit's value.
func Exceeded(format string, args ...any) error { return &LimitError{fmt.Sprintf(format, args...)} }
