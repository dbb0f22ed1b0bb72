package sheet

// Lines returns a function that gives the line of a field of the first offering in a catalog file, by a path such as
// usage[0].table. A field that the file lacks gets the line of its nearest parent.
func Lines(data []byte) func(path string) int {
	root := &node{line: 1}
	if len(data) <= MaxFileBytes {
		for n := range built(documents(string(plain(data))), &sink{}) {
			if root = n; len(n.items) > 0 {
				root = n.items[0]
			}
			break
		}
	}
	return func(path string) int {
		for len(path) > 0 && path[len(path)-1] == '.' {
			path = path[:len(path)-1]
		}
		n, _ := root.find(path)
		return n.line
	}
}
