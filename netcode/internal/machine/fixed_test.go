package machine

import (
	"runtime/debug"
	"testing"
)

func TestOnlyOwnTestsHaveTheFixedMeter(t *testing.T) {
	for variable, want := range map[string]bool{"": true, "1": false} {
		t.Setenv("TEST_REAL_CPU", variable)
		if Fixed() != want {
			t.Errorf("with TEST_REAL_CPU=%s, Fixed is %v", variable, !want)
		}
	}
	own, _ := debug.ReadBuildInfo()
	for _, info := range []debug.BuildInfo{
		{Main: own.Main, Path: own.Main.Path + "/cmd/overtime"},
		{Main: debug.Module{Path: "mygame"}, Path: "mygame.test"},
	} {
		if isOwnTest(&info) {
			t.Errorf("%s has the fixed meter", info.Path)
		}
	}
}
