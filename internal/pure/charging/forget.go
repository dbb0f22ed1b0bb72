package charging

// Forget drops the state of a session that has ended. It has no effect on the session that was charged last, whose state
// is put aside only at the next Turn.
func (b *Beside[K]) Forget(session K) { delete(b.left, session) }
