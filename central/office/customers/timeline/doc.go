// Package timeline says what a service has cost and what it will cost. It reads the past periods from the regions'
// ledgers, and finds the future ones by running the regions' fee rules over everything that is scheduled.
// Every preview, notice, warning, forecast and credit of the office asks it.
package timeline
