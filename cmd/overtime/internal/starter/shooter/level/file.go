//go:build !wasip1

package level

import _ "embed"

// File is the exported level.
//
//go:embed level.txt
var File []byte
