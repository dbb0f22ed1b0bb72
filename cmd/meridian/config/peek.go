package config

import (
	"fmt"
	"os"
	"reflect"
)

// PeekCentral is ReadCentral without the checks of values. It reads the configuration in a backup,
// which may name files that this machine does not have yet.
func PeekCentral(path string, environ []string) (Central, error) {
	s := DefaultCentral()
	err := peek(path, environ, envCentral, &s)
	return s, err
}

// PeekEdge does the same for a node's configuration.
func PeekEdge(path string, environ []string) (Edge, error) {
	s := DefaultEdge()
	err := peek(path, environ, envEdge, &s)
	return s, err
}

func peek(path string, environ []string, prefix string, into any) error {
	data, err := os.ReadFile(path) //nolint:gosec // the user's own configuration
	if err != nil {
		return fmt.Errorf("read configuration: %w", err)
	}
	if len(data) > maxFile {
		return fmt.Errorf("configuration %s is larger than %d bytes", path, maxFile)
	}
	l, v := &loader{reader: newReader(path), prefix: prefix}, reflect.ValueOf(into).Elem()
	if l.parse(data, v) {
		l.override(environ, v)
	}
	return l.err()
}
