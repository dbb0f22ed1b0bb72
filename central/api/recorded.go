package api

// recordedError is a refusal whose transaction is committed.
type recordedError struct{ error }

func (e recordedError) Unwrap() error { return e.error }

// Recorded marks a Writer's refusal so that what the Writer has stored is committed, such as the count of a wrong
// guess. The request gets no audit row and no idempotency record. A Writer must not use it while Call.Approved is true.
func Recorded(refusal error) error { return recordedError{refusal} }
