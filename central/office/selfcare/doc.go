// Package selfcare is the area of the subscribers' own pages and API.
package selfcare
