// Package admin has the commands that examine or copy an installation's data: verify, doctor, backup, restore and
// support-bundle.
package admin
