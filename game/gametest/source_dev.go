//go:build overtimedev

package gametest

import "errors"

// The server that "overtime dev" builds has this package for Rehearse. Go's type checker would slow each reload down.
func loadSource() (source, error) {
	return nil, errors.New("it is left out by the build tag overtimedev")
}
