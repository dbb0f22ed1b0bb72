package extract

import (
	"encoding/hex"
	"errors"
	"iter"
	"slices"
	"strings"
)

// command is one line of a RouterOS export.
type command struct {
	line       int
	path, verb string // such as "ppp secret" and "add"
	target     string // of a set
	values     map[string]string
	err        error
}

// commands parses an export. It never evaluates anything.
func commands(script string) iter.Seq[command] {
	return func(yield func(command) bool) {
		var path string
		var joined strings.Builder
		number, first := 0, 0
		for line := range strings.Lines(strings.NewReplacer("\r\r\n", "\n", "\r\n", "\n", "\r", "\n").Replace(script)) {
			number++
			if line = strings.Trim(line, " \t\n"); joined.Len() == 0 {
				if first = number; line == "" || line[0] == '#' {
					continue
				}
			}
			if (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1 {
				joined.WriteString(line[:len(line)-1])
				continue
			}
			c := parseCommand(joined.String()+line, path)
			joined.Reset()
			if path, c.line = c.path, first; (c.verb != "" || c.err != nil) && !yield(c) {
				return
			}
		}
		if joined.Len() > 0 {
			yield(command{line: first, path: parseCommand(joined.String(), path).path, err: errors.New("the file ends in the middle of the line")})
		}
	}
}

func parseCommand(line, path string) command {
	c := command{path: path, values: map[string]string{}}
	var list []string
	list, c.err = words(line)
	if len(list) > 0 && strings.HasPrefix(list[0], "/") {
		end := slices.IndexFunc(list, func(w string) bool { return strings.Contains(w, "=") })
		if end < 0 {
			end = len(list)
		}
		head := strings.Fields(strings.ReplaceAll(strings.Join(list[:end], " "), "/", " "))
		verb := slices.IndexFunc(head, func(w string) bool { return slices.Contains([]string{"add", "set", "remove", "enable", "disable"}, w) })
		if verb < 0 {
			verb = len(head)
		}
		c.path, list = strings.Join(head[:verb], " "), slices.Concat(head[verb:], list[end:])
	}
	for i, word := range list {
		switch key, value, isPair := strings.Cut(word, "="); {
		case i == 0:
			c.verb = word
		case isPair:
			c.values[key] = value
		case c.verb == "add" && !strings.HasPrefix(word, "!"): // !key is a value that is not set
			c.err = errors.New("a word is not of the form key=value")
		case i == 1:
			c.target = word
		}
	}
	return c
}

// words splits a line at blanks outside quotes, and resolves escapes. With an error it returns the words before it.
func words(line string) (list []string, err error) {
	var word []byte
	quoted := false
	for i := 0; i <= len(line); i++ {
		switch {
		case i == len(line) && quoted:
			return list, errors.New("a quote is not closed")
		case i == len(line) || !quoted && (line[i] == ' ' || line[i] == '\t'):
			if len(word) > 0 {
				list, word = append(list, string(word)), word[:0]
			}
		case line[i] == '"':
			quoted = !quoted
		case line[i] == '\\':
			b, length := unescape(line[i+1:])
			if length == 0 {
				return list, errors.New("a backslash begins no known escape")
			}
			word, i = append(word, b), i+length
		default:
			word = append(word, line[i])
		}
	}
	return list, nil
}

// unescape reads what follows a backslash. Hexadecimal digits are capitals, which tells \AB from \a.
func unescape(rest string) (b byte, length int) {
	if rest == "" {
		return 0, 0
	}
	if i := strings.IndexByte(`"\$?_nrtabfv`, rest[0]); i >= 0 {
		return "\"\\$? \n\r\t\a\b\f\v"[i], 1
	}
	if decoded, err := hex.DecodeString(rest[:min(len(rest), 2)]); err == nil {
		return decoded[0], 2
	}
	return 0, 0
}
