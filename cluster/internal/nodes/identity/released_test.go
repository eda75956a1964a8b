package identity

import (
	"os"
	"testing"
)

// A registry of commit b0b1f30e wrote the file. The store named the later one of two guests as the first of the account
// u, and another account was deleted.
func TestReleasedFirstGuestsAndCuts(t *testing.T) {
	cfg := Config{Data: t.TempDir()}
	if err := os.CopyFS(cfg.Data, os.DirFS("testdata/b0b1f30e")); err != nil {
		t.Fatal(err)
	}
	r := open(t, cfg)
	defer r.Close()
	if id, err := stable(t, r, "second"); id != "first" {
		t.Errorf("the stable id is %q: %v", id, err)
	}
	r.add([]Link{{Guest: "cut", Account: "deleted", Permanent: true, Time: 1}}) // from a node that missed the deletion
	want(t, r.IDs("cut"), "cut")
}

// A registry of commit 6d4f6377 wrote the file. The account has taken the id of its guest, and has had a seat.
func TestReleasedIDOfAnAccount(t *testing.T) {
	cfg := Config{Data: t.TempDir()}
	if err := os.CopyFS(cfg.Data, os.DirFS("testdata/6d4f6377")); err != nil {
		t.Fatal(err)
	}
	r := open(t, cfg)
	defer r.Close()
	if id := r.KnownAs("account", ""); id != "guest" || !r.HasBeenSeated("account") {
		t.Errorf("the id is %q; it is final: %t", id, r.HasBeenSeated("account"))
	}
}
