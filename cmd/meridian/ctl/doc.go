// Package ctl has the commands that call a running installation's APIs: ctl, archive and analytics.
package ctl
