package jsonkeys

// longString is the length from which Outline leaves a string out.
const longString = 1 << 20

// Outline returns a JSON text with its long strings emptied, or the text itself if it has none. A json.Decoder takes
// several times the size of a string, so the checks that need one read the outline.
func Outline(body []byte) []byte {
	var out []byte
	copied := 0
	for i := 0; i < len(body) && len(body) > longString; i++ {
		if body[i] != '"' {
			continue
		}
		opened := i
		for i++; i < len(body) && body[i] != '"'; i++ {
			if body[i] == '\\' {
				i++
			}
		}
		if i < len(body) && i-opened > longString {
			out, copied = append(out, body[copied:opened+1]...), i
		}
	}
	if copied == 0 {
		return body
	}
	return append(out, body[copied:]...)
}
