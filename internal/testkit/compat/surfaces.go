package compat

import "strings"

const keepRoutes = "Keep the route, parameter or field as it was, and add the new one beside it. " +
	"Make a new input optional."

// API is a surface that OpenAPI describes.
func API(name string) Surface {
	compare := func(release, tree Facts) []Break {
		return append(CompareAPI(release, tree), compareSchemaNames(release, tree)...)
	}
	return Surface{name, compare, keepRoutes + " A schema is named after its Go package and type: " +
		"keep the type's name, and give a renamed package its prefix in central/api/schemas.go."}
}

// compareSchemaNames finds the named schemas that are gone. Generated clients name their types after them.
func compareSchemaNames(release, tree Facts) []Break {
	var found breaks
	for _, section := range sorted(release) {
		named := strings.HasPrefix(section, "@") && !strings.Contains(section, ".")
		if named && tree[section] == nil {
			found.removed(section)
		}
	}
	return found
}

// Handlers is a surface that Source.Handlers describes.
func Handlers(name string) Surface {
	return Surface{name, CompareAPI, keepRoutes +
		" If it is still served, teach internal/testkit/compat/handlers.go how it is registered or encoded now."}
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
