// Package pure holds the rules that the centre and the regions share: amounts, tariffs, rating, charging, contracts,
// the ledger and the feed. They use no clock, randomness, I/O or floating point, so every replica computes the same
// result.
package pure
