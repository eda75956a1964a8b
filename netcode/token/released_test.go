package token

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// The key file that the first released version made opens, and the tokens that it signed are good: guests keep theirs for a week.
func TestOpensWhatWasReleased(t *testing.T) {
	const (
		guest  = "o1g.-vrP2QYRZ2M2ZzJ1Z2xwZWx1NGV6NGYDQW5u.rRLgAuTdXuCJyvGczZ7wdob7MArRKjDtFB321MqgpPQ"
		player = "o1p.i6Kr2QYRbXE2eXI3YnlzajVsZ3ZhYTICcDEDQW5uAQA.ocwWpjyMLFYLRWlhY18shxZSGQ5AOlenpGlFH2Fy9No"
	)
	made := time.Unix(1797964538, 0)
	file, err := os.ReadFile("testdata/332c350/secret")
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(path, file, 0o600); err != nil {
		t.Fatal(err)
	}
	keys, err := LoadOrCreate(path)
	if err != nil {
		t.Fatal(err)
	}
	k := newRing(t, keys...)
	if g, err := k.VerifyGuest(guest, made); err != nil || g.ID != "gc6g2uglpelu4ez4f" || g.Name != "Ann" {
		t.Errorf("guest %+v, error %v", g, err)
	}
	if p, err := k.VerifyPlayer(player, made); err != nil || p.Match != "mq6yr7bysj5lgvaa2" || p.ID != "p1" || p.Team != 1 {
		t.Errorf("player %+v, error %v", p, err)
	}
}

// A node of each release created the key file and signed the tokens; see README.md in their folder.
func TestVerifiesReleasedTokens(t *testing.T) {
	for _, commit := range []string{"474c762", "ba55478c", "89a9763b", "4e77b4b4"} {
		t.Run(commit, func(t *testing.T) { verifyReleasedTokens(t, "../../cluster/testdata/"+commit) })
	}
}

// openReleased returns the names of a release's samples, and the keys in one of its data folders.
func openReleased(t *testing.T, release, folder string) (names map[string]string, _ *Keyring) {
	file, err := os.ReadFile(release + "/names.json")
	if err := errors.Join(err, json.Unmarshal(file, &names)); err != nil {
		t.Fatal(err)
	}
	file, err = os.ReadFile(filepath.Join(release, folder, "secret"))
	if err != nil {
		t.Fatal(err)
	}
	keys, err := ParseKeys(file)
	if err != nil {
		t.Fatal(err)
	}
	return names, newRing(t, keys...)
}

func TestVerifiesReleasedViewpointsLinesAndReplays(t *testing.T) {
	names, k := openReleased(t, "../../cluster/testdata/4e77b4b4", "evidence")
	signed, err := time.Parse(time.RFC3339, names["evidence:written"])
	if err != nil {
		t.Fatal(err)
	}
	p, err := k.VerifyPlayer(names["evidence:spectator token"], signed)
	if err != nil || !p.Spectator || p.Watch != (Watch{Player: "ada"}) {
		t.Errorf("spectator %+v, error %v", p, err)
	}
	player, since, err := k.VerifyLine(names["evidence:line token"], signed)
	if err != nil || player != "di" || since != 946684800123456789 {
		t.Errorf("%s waits since %d, error %v", player, since, err)
	}
	r, err := k.VerifyReplay(names["evidence:reported link"], signed)
	if err != nil || r.Match != names["evidence:reported"] || r.Grants == "" {
		t.Errorf("replay %+v, error %v", r, err)
	}
}

func verifyReleasedTokens(t *testing.T, release string) {
	names, k := openReleased(t, release, "data")
	match := names["running"]
	player, resume := names["player token"], names["running resume token"]
	signed, err := time.Parse(time.RFC3339, names["written"])
	if err != nil {
		t.Fatal(err)
	}
	for _, who := range []string{"guest", "account"} {
		token, id := names[who+" token"], names[who]
		if g, err := k.VerifyGuest(token, signed); err != nil || g.ID != id || g.Name != "Bo" {
			t.Errorf("bearer of %s: %+v, error %v", id, g, err)
		}
	}
	p, err := k.VerifyPlayer(player, signed)
	want := Player{Match: match, ID: "ada", Name: "Ada", Team: 2, Claims: `{"vip":true}`, Expiry: p.Expiry}
	if err != nil || p != want || p.Expiry.Sub(signed).Round(time.Minute) != time.Hour {
		t.Errorf("player %+v, error %v", p, err)
	}
	r, err := k.VerifyResume(resume, signed)
	if err != nil || r != (Resume{Match: match, ID: "ada", Player: 1, Epoch: 1, Generation: 2, Expiry: r.Expiry}) {
		t.Errorf("resume %+v, error %v", r, err)
	}
}
