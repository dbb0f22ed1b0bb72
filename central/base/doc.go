// Package base holds what every part of the centre uses: errors, transactions, observers of changes and the data key.
package base
