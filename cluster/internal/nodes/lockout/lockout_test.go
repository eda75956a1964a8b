package lockout

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
)

func TestOf(t *testing.T) {
	full := httpapi.NewProblem(503, "full", "no room")
	for _, c := range []struct {
		err  error
		want Reason
	}{
		{nil, ""}, {context.Canceled, ""}, {vocab.ErrNotFound, ""}, {httpapi.NewProblem(403, "banned", ""), ""},
		{full, ServerFull}, {Mark(WorldLimit, full), WorldLimit}, {vocab.ErrUnreachable, Unavailable},
		{fmt.Errorf("town: %w", vocab.ErrMatchFull), MatchFull},
		{errors.Join(nil, routing.UnloadableError("why")), Unloadable},
	} {
		if got := Of(c.err); got != c.want {
			t.Errorf("%v: %q, want %q", c.err, got, c.want)
		}
	}
}

func TestManualHasEveryReason(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/operations/monitoring.md")
	for reason := range Advice {
		if !strings.Contains(string(page), "`"+string(reason)+"`") {
			t.Errorf("docs/operations/monitoring.md lacks %s (%v)", reason, err)
		}
	}
}

// Package netcode does not export its reasons, so a new wording there must fail here.
func TestHandshakeReasonsExist(t *testing.T) {
	files, _ := filepath.Glob("../../../../netcode/*.go")
	var source []byte
	for _, file := range files {
		if b, _ := os.ReadFile(file); !strings.HasSuffix(file, "_test.go") {
			source = append(source, b...)
		}
	}
	for why := range OfHandshake {
		if !strings.Contains(string(source), `"`+why+`"`) {
			t.Errorf("package netcode has no reason %q", why)
		}
	}
}

func TestWindowForgets(t *testing.T) {
	var w Window
	var count uint64
	for second := range 1000 {
		if second == 0 || second == 405 {
			count += 3
		}
		w.Observe(time.Unix(int64(second), 0), func() map[string]uint64 { return map[string]uint64{"x": count} })
		want := uint64(0)
		if second < 300 || second >= 405 && second < 710 {
			want = 3
		}
		if got := w.Growth("x", count); got != want {
			t.Fatalf("second %d: growth %d, want %d", second, got, want)
		}
	}
}

func TestAFewExpiredTokensAreNoProblem(t *testing.T) {
	expired := OfHandshake["token expired"]
	for _, c := range []struct {
		reason       Reason
		count, joins uint64
		want         bool
	}{
		{expired, 2, 0, false}, {expired, 20, 1000, false}, {expired, 20, 100, true},
		{Token, 1, 1000, true}, {Token, 0, 0, false},
	} {
		if got := c.reason.IsProblem(c.count, c.joins); got != c.want {
			t.Errorf("%d of %s beside %d joins: %t", c.count, c.reason, c.joins, got)
		}
	}
}
