package db

import (
	"encoding/base64"
	"encoding/json"
	"strings"

	"meridian/central/base/fault"
	"meridian/internal/pure/invariant"
)

// Cursor encodes the sort key of a list's last row: strings, integers and times.
func Cursor(key ...any) string {
	text, err := json.Marshal(key)
	invariant.Check(err == nil, "a sort key cannot be encoded")
	return base64.RawURLEncoding.EncodeToString(text)
}

// ParseCursor decodes a Cursor into pointers. An empty cursor leaves them as they are.
func ParseCursor(cursor string, key ...any) error {
	if cursor == "" {
		return nil
	}
	bad := fault.Bad("after", cursor, "this is not a position in the list", "use the value of next from the previous page, with the same filters and sorting")
	text, err := base64.RawURLEncoding.DecodeString(cursor)
	var parts []json.RawMessage
	if err != nil || json.Unmarshal(text, &parts) != nil || len(parts) != len(key) {
		return bad
	}
	for i, part := range parts {
		if json.Unmarshal(part, key[i]) != nil {
			return bad
		}
		if s, ok := key[i].(*string); ok && strings.ContainsRune(*s, 0) {
			return bad
		}
	}
	return nil
}
