package segment

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/schema"
)

// labels is an Encoder whose messages say whom they are for.
type labels struct {
	tick  uint32
	teams [3][]byte
}

func (*labels) Welcome() schema.Welcome { return schema.Welcome{Match: "m", Epoch: 1, Hz: 5, Every: 1} }

func (l *labels) Next(s *loop.Scene, _ bool) {
	l.tick = s.Tick
	for team := range l.teams {
		l.teams[team] = fmt.Append(l.teams[team][:0], "team ", team, s.Tick)
	}
}

func (l *labels) Encode(v *loop.View, emit func([]byte, bool)) {
	emit(fmt.Append(nil, v.Viewpoint, l.tick), false)
	emit(l.teams[v.Viewer.Team], true)
}

var viewpoints = []game.Viewpoint{{Player: 1}, {Player: 2}, {Player: 1 << 30}, {Team: 1}, {Overview: true}, {}}

func TestATrackHasExactlyItsViewpoint(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w, want := NewWriter(new(labels), nil, 0), map[game.Viewpoint][]string{}
		last := rapid.Uint32Range(1, 10).Draw(t, "last")
		var b []byte
		for tick := uint32(1); tick <= 10; tick++ {
			s := loop.Scene{Tick: tick, Rows: new(game.Rows)}
			for _, v := range viewpoints {
				team, text := rapid.Uint32Max(3).Draw(t, "team"), rapid.String().Draw(t, "message")
				if team == 3 {
					continue
				}
				messages := []loop.Message{{Data: []byte(text)}}
				s.Views = append(s.Views, loop.View{Viewpoint: v, Viewer: game.Player{Team: team}, Messages: messages})
				if tick <= last {
					want[v] = append(want[v], fmt.Sprint(v, tick), fmt.Sprint("team ", team, tick), text)
				}
			}
			b = append(b, w.Record(&s, 0)...)
		}
		for _, v := range viewpoints {
			track, err := Extract(b, v, last)
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, tick := range track.Ticks {
				for _, m := range tick.State {
					got = append(got, string(m))
				}
				for _, m := range tick.Messages {
					got = append(got, string(m.Data))
				}
			}
			if !slices.Equal(got, want[v]) {
				t.Fatalf("%+v has %q, want %q", v, got, want[v])
			}
		}
	})
}

func play(ticks uint32) (list [][]byte) {
	w := NewWriter(new(labels), nil, 0)
	for tick := range ticks {
		s := loop.Scene{Tick: tick + 1, Rows: new(game.Rows), Views: []loop.View{{Viewpoint: viewpoints[0]}, {}}}
		list = append(list, slices.Clone(w.Record(&s, int64(s.Tick)*200)))
	}
	return list
}

func TestTail(t *testing.T) {
	var tail Tail
	all := play(1000)
	add := func(first, last int) int { return tail.Add(slices.Concat(all[first-1 : last]...)) }
	want := func(partial bool, spans string) {
		t.Helper()
		got := ""
		for b := tail.Take(partial); b != nil; b = tail.Take(partial) {
			info, err := Describe(b)
			if got += fmt.Sprintf("%d-%d ", info.First, info.Last); err != nil || info.Time != 200*int64(info.Last) {
				t.Fatal(info, err)
			}
		}
		if got != spans {
			t.Fatalf("took %q, want %q", got, spans)
		}
	}
	add(1, 15)
	add(1, 16) // again, after a broken link
	want(true, "")
	tail.Release(12)
	want(false, "1-10 ")
	want(true, "11-12 ")
	add(18, 33)
	tail.Release(33)
	want(false, "11-16 21-30 ")
	if dropped := add(34, 1000); dropped != 970-10*maxPending {
		t.Errorf("%d ticks are dropped", dropped)
	}
}

func FuzzRecords(f *testing.F) {
	f.Add(slices.Concat(play(3)...))
	f.Fuzz(func(t *testing.T, b []byte) {
		new(Tail).Add(b)
		info, damaged := Describe(b)
		if track, err := Extract(b, viewpoints[0], info.Last); err == nil && len(track.Encode()) == 0 {
			t.Error("a track has no bytes", damaged)
		}
	})
}

func TestTailAppendsWhatFollowsATick(t *testing.T) {
	var tail Tail
	all := play(25)
	for last, record := range all {
		tail.Add(record)
		for tick := range last + 2 {
			got, _ := tail.AppendAfter(nil, uint32(tick), MaxSize)
			if !slices.Equal(got, slices.Concat(all[tick:last+1]...)) {
				t.Fatalf("with %d ticks, %d bytes follow tick %d", last+1, len(got), tick)
			}
		}
	}
}
