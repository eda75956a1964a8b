package signin

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"strings"
)

// claims are those of an ID token. Providers disagree about their types, so a claim of another type counts as absent.
type claims map[string]any

func (c claims) text(name string) string {
	s, _ := c[name].(string)
	return strings.TrimSpace(s)
}

// anonymous recognizes the users that Supabase and Firebase create for anybody who asks.
func (c claims) anonymous() bool {
	firebase, _ := c["firebase"].(map[string]any)
	return c["is_anonymous"] == true || c.text("is_anonymous") == "true" ||
		claims(firebase).text("sign_in_provider") == "anonymous" || c.text("sign_in_provider") == "anonymous"
}

// email returns the user's address, unless it is marked as unverified. Sign-in proxies send no such mark.
func (c claims) email() string {
	if c["email_verified"] == false || c.text("email_verified") == "false" {
		return ""
	}
	return c.text("email")
}

// publicName returns a name that may be shown to other players, or "". Providers fill name claims with an email
// address, its local part (Auth0's default nickname) or a phone number.
func (c claims) publicName() string {
	nickname, given := c.text("nickname"), c.text("given_name")
	for _, claim := range []string{"email", "name", "preferred_username", "upn"} { // email needs a scope of its own
		local, _, isAddress := strings.Cut(c.text(claim), "@")
		if isAddress && strings.HasPrefix(strings.ToLower(local), strings.ToLower(nickname)) {
			nickname = ""
		}
		if isAddress && local == given {
			given = ""
		}
	}
	for _, name := range []string{nickname, given} {
		if !strings.Contains(name, "@") && strings.Trim(name, "+0123456789 ()-.") != "" {
			return name
		}
	}
	return ""
}

// checkNonce compares a token's nonce claim with what the client has sent. Whoever has the token can read the claim,
// so a required nonce must be its preimage.
func checkNonce(claim, sent string, required bool) error {
	sum := sha256.Sum256([]byte(sent))
	switch {
	case sent == "" && required:
		return errors.New("the client sent no nonce")
	case sent == "", sent == claim && !required:
	case strings.EqualFold(claim, hex.EncodeToString(sum[:])), claim == base64.RawURLEncoding.EncodeToString(sum[:]):
	default:
		return errors.New("the token's nonce is not the SHA-256 of the client's")
	}
	return nil
}
