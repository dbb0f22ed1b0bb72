package enrolment

import (
	"strconv"
	"strings"
)

// replaceFirst, followed by the number of nodes that the region has had, is how an invitation stores ReplaceAll. Several
// such invitations can so be used in any order: the first founds the region, and the others join it.
const replaceFirst = ReplaceAll + ":"

func (i *Invitation) replaces(old Node) bool {
	count, bounded := strings.CutPrefix(i.Replaces, replaceFirst)
	if !bounded {
		return i.Replaces == old.Name || i.Replaces == ReplaceAll
	}
	last, _ := strconv.Atoi(count) // the service wrote both numbers
	number, _ := strconv.Atoi(strings.TrimPrefix(old.Name, old.Region+"-"))
	return number <= last
}
