package journal

// Restored reports whether an entry allocates what an ended epoch had left of an allowance. Its Quantity is then the
// instant from which the allowance's validity counts, in Unix seconds.
func (e *Entry) Restored() bool { return e.Kind == KindGiven && e.Quantity != 0 }
