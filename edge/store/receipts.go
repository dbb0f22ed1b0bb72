package store

import (
	"meridian/edge/command"
	"meridian/edge/fsm"
)

// Receipts gets the effect of each accounting command of this node, as the replica applies it. It is called with the state
// locked, so it must not block. It must not keep its arguments.
type Receipts func(*command.Accounting, command.Result, *fsm.Receipt)

func (a *adapter) applyAccounting(c *command.Accounting) command.Result {
	if a.receipts == nil || c.Node != a.node {
		return a.state.Apply(c)
	}
	res := a.state.ApplyWithReceipt(c, &a.receipt)
	a.receipts(c, res, &a.receipt)
	return res
}
