package token

import (
	"errors"
	"strings"
	"testing"
	"time"
)

func TestOnlyASpectatorHasOneViewpoint(t *testing.T) {
	keys, err := NewKeyring([]Key{{1}})
	if err != nil {
		t.Fatal(err)
	}
	long := strings.Repeat("1", MaxID)
	for w, valid := range map[Watch]bool{
		{Player: long}: true, {Team: 1<<32 - 1}: true, {Overview: true}: true, {Anonymous: true}: true,
		{Player: "a b"}: false, {Player: "a", Team: 1}: false, {Team: 1, Overview: true}: false,
	} {
		p := Player{Match: long, ID: long, Expiry: time.Unix(2, 0), Claims: strings.Repeat("1", maxClaims), Watch: w}
		if _, err := keys.SignPlayer(p); !errors.Is(err, ErrInvalid) {
			t.Errorf("a player with %+v: error %v", w, err)
		}
		p.Spectator = true
		signed, err := keys.SignPlayer(p)
		if got, _ := keys.VerifyPlayer(signed, time.Unix(1, 0)); (err == nil) != valid || valid && got != p {
			t.Errorf("%+v has become %+v, error %v", w, got.Watch, err)
		}
	}
}
