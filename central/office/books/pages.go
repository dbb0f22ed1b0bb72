package books

import (
	"meridian/central/office/console"
	"time"
)

func registerPages(*console.Console, *time.Location) {}
