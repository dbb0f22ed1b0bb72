package journal

import (
	"encoding/hex"
	"slices"
	"strings"
	"unicode/utf8"
)

// circuitMark follows the IPv6 addresses in the Ref of a usage record. The circuit after it is in hexadecimal, so that
// an older centre cannot take a part of it for an address.
const circuitMark = " circuit="

// WithCircuit adds the circuit of a session, if it has one, to the Ref of its usage record.
func WithCircuit(ref, circuit string) string {
	if circuit == "" {
		return ref
	}
	return ref + circuitMark + hex.EncodeToString([]byte(circuit))
}

// Circuit returns what WithCircuit has added, or "".
func (e *Entry) Circuit() string {
	_, digits, _ := strings.Cut(e.Ref, circuitMark)
	circuit, err := hex.DecodeString(digits)
	if err != nil || !utf8.Valid(circuit) || slices.Contains(circuit, 0) {
		return ""
	}
	return string(circuit)
}
