package config

// ReadCentral returns a centre's settings as the file and environ give them. Unlike
// LoadCentral it loads no keys.
func ReadCentral(path string, environ []string) (Central, error) {
	s := DefaultCentral()
	err := readInto(path, environ, envCentral, &s)
	return s, err
}

// ReadEdge returns a node's settings as the file and environ give them. Unlike
// LoadEdge it loads no keys.
func ReadEdge(path string, environ []string) (Edge, error) {
	s := DefaultEdge()
	err := readInto(path, environ, envEdge, &s)
	return s, err
}

func readInto(path string, environ []string, prefix string, into any) error {
	l, err := load(path, environ, prefix, into)
	if err != nil {
		return err
	}
	return l.err()
}
