package entities

// CleanLogo checks an uploaded PNG or JPEG image and keeps only its pixels. Its faults name the field image.
func CleanLogo(data []byte) (Logo, error) { return cleanLogo(data) }
