// Package region holds the pure rules of what a region decides by itself: local actions, pools, login rules, uptime and
// address lists.
package region
