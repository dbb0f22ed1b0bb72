// Package roles has the routes and pages for staff users and their roles. The rules are in
// central/core/access, because the settlement core's routes follow them too.
package roles

import (
	"meridian/central/api"
	"meridian/central/core/access"
	"meridian/central/office/kit/feature"
)

type service struct {
	env    *feature.Env
	access *access.Service
}

// Register adds the routes and pages.
func Register(env *feature.Env) {
	s := &service{env: env, access: env.Core.Access}
	s.userRoutes()
	s.roleRoutes()
	s.limitRoutes()
	s.outliveRestores()
	registerPages(env)
}

func op(need access.Permission, scope api.Scope, path, id, summary, description string) api.Op {
	return api.Op{Path: path, ID: id, Summary: summary, Description: description, Tag: "Staff", Permission: need, Scope: scope}
}
