package admin

import (
	"context"
	"fmt"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/netcode/token"
)

// issuerKey is the context key of what Issuer returns.
type issuerKey struct{}

// Issuer returns the Person.Mark of the named operator for whom a request runs, or "". The spectators and links that
// they are given carry it, so that their revocation ends those.
func Issuer(ctx context.Context) string {
	mark, _ := ctx.Value(issuerKey{}).(string)
	return mark
}

// issuedBy stands between a spectator's id and the mark of its issuer. Unlike a token, the id is in the match's state,
// so every later owner of the match knows it too.
const issuedBy = "~operator-"

// IssuerOf returns the mark in a spectator's id, or "".
func IssuerOf(id string) string {
	if i := strings.LastIndex(id, issuedBy); i >= 0 {
		return id[i+len(issuedBy):]
	}
	return ""
}

// markedID returns the id for a player's token, which for a named operator's spectator ends with their mark.
func markedID(ctx context.Context, p Player) (string, error) {
	if !p.Spectator || Issuer(ctx) == "" {
		return p.ID, nil
	}
	suffix := issuedBy + Issuer(ctx)
	if limit := token.MaxID - len(suffix); len(p.ID) > limit {
		return "", vocab.Invalid(fmt.Sprintf("the id of a named operator's spectator has at most %d characters", limit))
	}
	return p.ID + suffix, nil
}
