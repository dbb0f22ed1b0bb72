package entities

import "meridian/central/office/console"

func registerPages(*console.Console) {}
