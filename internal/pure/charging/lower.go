package charging

// lower takes units off a level (weighted units): what they would still have cost goes
// back to those who bore it, as of a price that falls.
func (d *debit) lower() error {
	before := d.s.State.Charged
	list, state, err := d.plan.Rate(d.r.Slices, d.s.Context, d.s.State, d.use)
	if err != nil {
		return err
	}
	d.r.Slices, d.s.State = list, state
	d.r.Cost = state.Charged - before
	d.r.Paid = d.use.Quantity
	if d.r.Cost > 0 { // a new version's flat part was still due
		if b := d.payer(d.r.Cost); b != nil {
			d.pay(b, int64(d.r.Cost))
			return nil
		}
		d.r.Overrun, d.s.Owed = d.r.Cost, d.s.Owed+d.r.Cost
		return nil
	}
	d.giveBack(-d.r.Cost)
	return nil
}
