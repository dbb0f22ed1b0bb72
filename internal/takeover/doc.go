// Package takeover holds the readers and checks of other billing systems. They run at a shell as well as at the centre.
package takeover
