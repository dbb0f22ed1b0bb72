package charging

// Advance brings the wallet to t (Unix seconds): what has expired by then has only what
// reservations hold of it. Time that goes back changes nothing.
func (w *Wallet) Advance(t int64) {
	w.At(t)
	for _, b := range w.Buckets {
		if b.Expires != 0 && b.Expires <= w.now {
			b.Value = b.Held
		}
	}
}
