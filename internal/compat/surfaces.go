package compat

// Go is the surface that Source.GoNames describes.
func Go() Surface {
	return Surface{"go", CompareGo, "Keep the old name with its old type, as an alias or a function that delegates, " +
		"and add the new one beside it. Put a new method of an interface into a new interface."}
}
