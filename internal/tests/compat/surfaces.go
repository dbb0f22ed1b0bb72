package compat

// API is a surface that OpenAPI describes.
func API(name string) Surface {
	return Surface{name, CompareAPI, "Keep the route, parameter or field as it was, and add the new one beside it. " +
		"Make a new input optional."}
}

// Handlers is a surface that Source.Handlers describes.
func Handlers(name string) Surface {
	s := API(name)
	s.Remedy += " If it is still served, teach internal/tests/compat/handlers.go how it is registered or encoded now."
	return s
}

// Commands is the surface that CompareCommands explains.
func Commands() Surface {
	return Surface{"commands", CompareCommands, "Keep the old command as an alias, and the old flag beside the new " +
		"one (it may be hidden). Give a new flag a default."}
}

// Configuration is the keys and environment variables of each kind of process. They follow the rules of an API's
// inputs, and are described in the same way.
func Configuration() Surface {
	return Surface{"configuration", CompareAPI, "Keep reading the old key and its variable, with every value that " +
		"they accepted. Give a new key a default."}
}

// Metrics is the surface that MetricNames describes.
func Metrics() Surface {
	return Surface{"metrics", CompareNames, "Keep exporting the old metric with its type and labels, and add the new " +
		"one under another name."}
}

// Alarms is the surface that AlarmNames describes.
func Alarms() Surface {
	return Surface{"alarms", CompareNames, "Keep the old name: alert routing and runbooks refer to it."}
}
