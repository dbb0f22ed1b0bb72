// Package tools has the commands that need no server: catalog, rate, bank, branch, churn and language.
package tools
