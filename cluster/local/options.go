package local

import (
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
)

// decode refuses an option that a local match does not have, by its name.
func decode(text string, options any) error {
	err := jsonv2.Unmarshal([]byte(text), options, json.DefaultOptionsV1(),
		json.ReportErrorsWithLegacySemantics(false), jsonv2.RejectUnknownMembers(true))
	wrong, ok := errors.AsType[*jsonv2.SemanticError](err)
	switch {
	case !ok:
		return err
	case errors.Is(err, jsonv2.ErrUnknownName):
		return fmt.Errorf("a local match has no option %q", wrong.JSONPointer.LastToken())
	}
	return fmt.Errorf("the option %s must be of type %v", wrong.JSONPointer.LastToken(), wrong.GoType)
}
