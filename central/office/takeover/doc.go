// Package takeover is the area that moves an acquired branch into Meridian, and merges its duplicate customers.
package takeover
