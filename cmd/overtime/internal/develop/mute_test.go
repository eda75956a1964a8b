package develop

import (
	"slices"
	"strings"
	"testing"
)

func TestMuterDropsRehearsals(t *testing.T) {
	stream := []byte("start\x00ed\n" + muteMark + "unreal\x00\n" + unmuteMark + muteMark + unmuteMark + "no newline")
	for size := 1; size <= len(stream); size++ {
		var shown strings.Builder
		m := &muter{to: &shown}
		for part := range slices.Chunk(stream, size) {
			_, _ = m.Write(part)
		}
		if shown.String() != "start\x00ed\nno newline" {
			t.Fatalf("in writes of %d bytes: %q", size, &shown)
		}
	}
}

func TestLoggedTextMutesNothing(t *testing.T) {
	const logged = "chat: \x00overtime:mute\nan error\n"
	var shown strings.Builder
	_, _ = (&muter{to: &shown}).Write([]byte(logged))
	if shown.String() != logged {
		t.Errorf("shown: %q", &shown)
	}
}
