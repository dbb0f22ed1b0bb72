package feed

// Reader reads rows in memory that it uses again. Leases and subscriptions come to a new region
// by the million, and each collection of what they would leave behind goes through all that
// the node holds by then. The zero Reader is ready; it is for one goroutine.
type Reader struct {
	leases        []Lease
	subscriptions []Subscription
	octets        []byte // of sealed passwords
	unit          string // of the last lease, as it is likely to be of the next
	offering      string // of the last subscription, the same way
}

// Reset takes back every *Lease and *Subscription that was read, with its Password and NTHash. Their
// texts stay good, and so do entities of other kinds.
func (d *Reader) Reset() {
	clear(d.leases)
	clear(d.subscriptions)
	clear(d.octets)
	d.leases, d.subscriptions, d.octets = d.leases[:0], d.subscriptions[:0], d.octets[:0]
}

// ReadAhead reads a row for its next Decode, which returns that very entity and has to come
// before Reset. A row that cannot be read is left for Decode to say why.
func (d *Reader) ReadAhead(r *Row) {
	if entity, err := d.Decode(r); err == nil {
		r.ahead = entity
	}
}

// fresh returns an empty element at the end of a list. What it returned before stays good.
func fresh[E any](list *[]E) *E {
	var empty E
	*list = append(*list, empty)
	return &(*list)[len(*list)-1]
}
