package command

import "meridian/internal/pure/region/local"

// Act asks for something that the region does on its own authority. It needs LevelActions.
//
// The result is OK, Repeated if it was done before, or Refused with a Refusal.
type Act struct {
	Meta
	Action local.Action
}

func (*Act) kind() kind { return kindAct }

// Refuse is the result of an Act that was not done.
func Refuse(why local.Refusal) Result { return Result{Code: Refused, Refusal: why} }
