package verify

import "meridian/internal/pure/canon"

// codec writes values or reads them, so that one function describes both directions of a type.
type codec struct {
	out    canon.Writer
	in     *canon.Reader // nil while it writes
	prices map[offeringKey]*price
}

func carryNumber[T ~int | ~int64 | ~uint8 | ~uint32 | ~uint64](c *codec, n *T) {
	if c.in == nil {
		c.out.Varint(int64(*n))
		return
	}
	*n = T(c.in.Varint())
}

func carryNumbers[T ~int64 | ~uint64](c *codec, all ...*T) {
	for _, n := range all {
		carryNumber(c, n)
	}
}

func carryText[T ~string](c *codec, s *T) {
	if c.in == nil {
		c.out.String(string(*s))
		return
	}
	*s = T(c.in.String())
}

func carryTexts(c *codec, all ...*string) {
	for _, s := range all {
		carryText(c, s)
	}
}

func carryFlag(c *codec, b *bool) {
	if c.in == nil {
		c.out.Bool(*b)
		return
	}
	*b = c.in.Bool()
}

func carryFlags(c *codec, all ...*bool) {
	for _, b := range all {
		carryFlag(c, b)
	}
}

func carryHash(c *codec, h *[32]byte) {
	if c.in == nil {
		c.out.Hash(*h)
		return
	}
	*h = c.in.Hash()
}

func carryList[T any](c *codec, items *[]T, item func(*codec, *T)) {
	if c.in == nil {
		c.out.Uvarint(uint64(len(*items)))
		for i := range *items {
			item(c, &(*items)[i])
		}
		return
	}
	for n := c.in.Count(1); n > 0 && c.in.Err() == nil; n-- {
		var x T
		item(c, &x)
		*items = append(*items, x)
	}
}

// carryTable handles a map. One that was read is never nil.
func carryTable[M ~map[K]V, K comparable, V any](c *codec, m *M, key func(*codec, *K), value func(*codec, *V)) {
	if c.in == nil {
		c.out.Uvarint(uint64(len(*m)))
		for k, v := range *m {
			key(c, &k)
			value(c, &v)
		}
		return
	}
	*m = M{}
	for n := c.in.Count(1); n > 0 && c.in.Err() == nil; n-- {
		var k K
		var v V
		key(c, &k)
		value(c, &v)
		(*m)[k] = v
	}
}

// carryPointer handles a pointer that is not nil.
func carryPointer[T any](value func(*codec, *T)) func(*codec, **T) {
	return func(c *codec, p **T) {
		if c.in != nil {
			*p = new(T)
		}
		value(c, *p)
	}
}
