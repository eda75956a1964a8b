package sourcecheck

import (
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/internal/finding"
)

func TestUnfollowedHandlersAreNamed(t *testing.T) {
	t.Parallel()
	s, err := Load("testdata/unfollowed")
	if err != nil {
		t.Fatal(err)
	}
	for state, want := range map[string]string{
		"Generic": "(*Generic).step in Rules.Step is not checked, because a generic function",
		"Dynamic": "in Rules.Step is not checked, because it is in another module, or its value is not known",
		"Library": "its structs.Rules is made in another module",
		"Plain":   "",
	} {
		symbol := finding.Symbol{Package: s.root.ImportPath, Type: state}
		report, err := s.Check(Game{Name: strings.ToLower(state), State: symbol, OnStructs: true})
		got := report.Unfollowed
		if err != nil || len(got) != min(1, len(want)) || want != "" && !strings.Contains(got[0].Problem, want) {
			t.Errorf("%s: got %v and the error %v, want %q", state, got, err, want)
		}
	}
}

func TestOrdinaryHandlersAreFollowed(t *testing.T) {
	t.Parallel()
	s := games(t)
	for state := range strings.FieldsSeq("Reach Calls Globals Copies Order Declared Brawl Tagged") {
		symbol := finding.Symbol{Package: s.root.ImportPath, Type: state}
		report, err := s.Check(Game{Name: strings.ToLower(state), State: symbol, OnStructs: true})
		if err != nil || report.Unfollowed != nil {
			t.Errorf("%s: got %v and the error %v", state, report.Unfollowed, err)
		}
	}
}
