package extract

// cipher undoes MySQL's ENCODE. It runs here because MySQL 8 has no DECODE, and so that the key stays out of query logs.
type cipher struct {
	x, y  uint64
	table [256]byte
}

const cipherModulus = 1<<30 - 1

func newCipher(key string) cipher {
	a, b, sum := uint32(1345345333), uint32(0x12345671), uint32(7)
	for _, k := range []byte(key) {
		if k != ' ' && k != '\t' {
			a ^= (a&63+sum)*uint32(k) + a<<8
			b += b<<8 ^ a
			sum += uint32(k)
		}
	}
	c := cipher{x: uint64(a&^(1<<31)) % cipherModulus, y: uint64(b&^(1<<31)) % cipherModulus}
	for i := range c.table {
		c.table[i] = byte(i)
	}
	for i := range c.table {
		j := c.draw()
		c.table[i], c.table[j] = c.table[j], c.table[i]
	}
	return c
}

func (c *cipher) draw() byte {
	c.x = (3*c.x + c.y) % cipherModulus
	c.y = (c.x + c.y + 33) % cipherModulus
	return byte(float64(c.x) / cipherModulus * 255)
}

// decrypt works on a copy, since every password starts from the same state.
func decrypt(c cipher, text string) string {
	out := []byte(text)
	var shift byte
	for i, e := range out {
		shift ^= c.draw()
		out[i] = c.table[e^shift]
		shift ^= out[i]
	}
	return string(out)
}
