package capacity

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"
	"unicode/utf16"
)

var (
	noon   = time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	smooth = Histogram{33_000: 1000}
	jerky  = Histogram{30_000: 980, 90_000: 20}
)

// ramp returns a run at 30 Hz whose steps begin in a slot after noon, with 100 players more in each.
func ramp(id string, slot int, end Cause, gaps ...Histogram) Run {
	r := Run{
		ID: id, Host: "host-" + id, Game: "arena", Players: 10, Cores: 2, Nodes: []string{"n1", "n2"},
		Interval: 33.3, Limit: 66.7, Window: 5, Period: 10, End: end,
	}
	for i, h := range gaps {
		r.Steps = append(r.Steps, Step{
			Start: noon.Add(time.Duration(slot+i) * 10 * time.Second), Players: 100 * (i + 1), Matches: 10 * (i + 1),
			Gaps: h, Frames: uint64(h.count()), BotCPU: 0.3, BotLag: 2,
		})
	}
	return r
}

func merge(runs ...Run) (*Report, error) {
	var named []Named
	for i, r := range runs {
		named = append(named, Named{string(rune('a'+i)) + ".html", r})
	}
	return Merge(named...)
}

func mustMerge(t *testing.T, runs ...Run) *Report {
	t.Helper()
	report, err := merge(runs...)
	if err != nil {
		t.Fatal(err)
	}
	return report
}

func TestWhoGaveOut(t *testing.T) {
	for name, c := range map[string]struct {
		change func(r *Run, last *Step)
		cause  Cause
		text   string
	}{
		"late ticks": {func(_ *Run, s *Step) { s.Server = &ServerLoad{TickLate: 20} }, Server, "20 ms late"},
		"punctual ticks": {func(_ *Run, s *Step) { s.Server = &ServerLoad{TickLate: 1} }, Server,
			"look at the network"},
		"evenly slow":     {func(_ *Run, s *Step) { s.Gaps = Histogram{50_000: 100} }, Server, "mean gap was 50.0 ms"},
		"lost seats":      {func(_ *Run, s *Step) { s.Gaps, s.Lost = smooth, 3 }, Server, "3 players lost"},
		"same machine":    {func(r *Run, _ *Step) { r.Local = true }, Server, "on the server's machine"},
		"crash":           {func(_ *Run, s *Step) { s.Frames, s.BotCPU = 0, 0.95 }, Server, "still running"},
		"busy bots":       {func(_ *Run, s *Step) { s.BotCPU = 0.95 }, Bots, "95% of their cores"},
		"starved bots":    {func(_ *Run, s *Step) { s.BotLag = 40 }, Bots, "40 ms"},
		"starved locally": {func(r *Run, s *Step) { r.Local, s.BotLag = true, 40 }, Machine, "another machine"},
		"mismatches":      {func(_ *Run, s *Step) { s.Errors, s.BotCPU = 1, 0.95 }, Errors, "same version"},
		"interrupted":     {func(r *Run, _ *Step) { r.End = Interrupted }, Interrupted, "complete by then"},
	} {
		r := ramp("a", 0, "", jerky, smooth, jerky) // the first step was a hiccup
		c.change(&r, &r.Steps[2])
		got := mustMerge(t, r).Result
		lowerBound := strings.HasPrefix(got.Headline, "At least 200")
		if got.Players != 200 || got.Cause != c.cause || !strings.Contains(got.Text, c.text) ||
			lowerBound == (c.cause == Server) {
			t.Errorf("%s: %+v", name, got)
		}
	}
	if got := mustMerge(t, ramp("a", 0, "", jerky, jerky)).Result; got.Players != 0 ||
		!strings.HasPrefix(got.Headline, "No step") {
		t.Errorf("no good step: %+v", got)
	}
	if got := mustMerge(t, ramp("a", 0, Maximum, smooth, nil)).Result; got.Players != 200 || got.Cause != Maximum {
		t.Errorf("idle matches without a frame: %+v", got)
	}
}

func TestMergeAddsHistograms(t *testing.T) {
	// The p99 are 33 and 200 ms, but the few long gaps are less than 1% of all.
	few := Histogram{33_000: 95, 200_000: 5}
	report := mustMerge(t, ramp("a", 0, Maximum, smooth, smooth), ramp("b", 0, "", few, few))
	if s := report.summaries()[1]; s.P99 != 33 || s.Max != 200 || s.Players != 400 || s.Problem != "" {
		t.Errorf("%+v", s)
	}
	if got := mustMerge(t, ramp("a", 0, Maximum, smooth, smooth, smooth),
		ramp("b", 0, "", few, few)).Result; got.Cause != Stopped ||
		!strings.Contains(got.Text, "host-b") {
		t.Errorf("%+v", got)
	}
}

func TestMergeAlignsSteps(t *testing.T) {
	early, late := ramp("a", 0, "", smooth, smooth, smooth, smooth, jerky),
		ramp("b", 1, Maximum, smooth, smooth, smooth, jerky, smooth)
	late.Steps = append(late.Steps[:1], late.Steps[2:]...) // its players were still joining in slot 2
	late.Steps[2].BotCPU = 0.9
	for _, report := range []*Report{mustMerge(t, early, late), mustMerge(t, late, early)} {
		var players []int
		for _, s := range report.Steps {
			players = append(players, s.Players)
		}
		if !reflect.DeepEqual(players, []int{100, 300, 700, 900}) || report.Result.Players != 700 ||
			report.Result.Cause != Bots {
			t.Errorf("%v, %+v", players, report.Result)
		}
	}
}

func TestMergeRefusesWhatDoesNotFit(t *testing.T) {
	for want, change := range map[string]func(*Run){
		"count twice":       func(r *Run) { r.ID = "a" },
		`"arena" and "tag"`: func(r *Run) { r.Game = "tag" },
		"frame intervals":   func(r *Run) { r.Interval = 50 },
		"--max-gap":         func(r *Run) { r.Limit = 100 },
		"--duration":        func(r *Run) { r.Window = 10 },
		"different servers": func(r *Run) { r.Nodes = []string{"n3"} },
		"no complete step":  func(r *Run) { r.Steps = nil },
		"no step in common": func(r *Run) { *r = ramp("b", 2, Maximum, smooth) },
	} {
		other := ramp("b", 0, Maximum, smooth)
		change(&other)
		_, err := merge(ramp("a", 0, Maximum, smooth, smooth), other)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "b.html") {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

func wide(order binary.AppendByteOrder, s string) (b []byte) {
	for _, unit := range utf16.Encode([]rune(s)) {
		b = order.AppendUint16(b, unit)
	}
	return b
}

func TestParseReadsFilesAsPeopleSaveThem(t *testing.T) {
	run := ramp("a", 0, Refused, smooth, jerky)
	run.Game, run.Detail = "Zoë's 🎲", `{"overtime_ramp": 7}`
	report := mustMerge(t, run)
	line := string(report.JSON())
	var sorted any
	if err := json.Unmarshal(report.JSON(), &sorted); err != nil {
		t.Fatal(err)
	}
	pretty, _ := json.MarshalIndent(sorted, "", "  ")
	for name, file := range map[string][]byte{
		"JSON":            []byte(line),
		"HTML":            report.HTML(),
		"Notepad":         []byte("\ufeff" + strings.ReplaceAll(string(report.HTML()), "\n", "\r\n")),
		"PowerShell":      wide(binary.LittleEndian, "\ufeff"+line),
		"big-endian":      wide(binary.BigEndian, "\ufeff"+line),
		"jq -S":           pretty,
		"with the stderr": []byte("limit: {99%}\n  16 players: fine\n" + line + "wrote ramp.html\n"),
	} {
		if got, err := Parse(file); err != nil || !reflect.DeepEqual(got, []Run{run}) {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
	if got, err := Parse([]byte(line + string(mustMerge(t, ramp("b", 0, Maximum, smooth)).JSON()))); err != nil ||
		len(got) != 2 {
		t.Errorf("two reports in one file: %d runs, %v", len(got), err)
	}
	for file, want := range map[string]string{
		"":                                      "no ramp report",
		"\x89PNG\x00\x01":                       "no ramp report",
		`{"frames_per_player_s":30}`:            "without --ramp",
		line[:len(line)/2]:                      "incomplete",
		string(wide(binary.LittleEndian, line)): "encoding",
		`{"overtime_ramp":1}`:                   "no runs",
		`{"overtime_ramp":2,"runs":"changed"}`:  "newer release",
		strings.Replace(line, `"window_s":5`, `"window_s":0`, 1):  "step length",
		strings.ReplaceAll(line, `"bot_cpu":0.3`, `"bot_cpu":-1`): "impossible value",
		strings.ReplaceAll(line, "12:00:10", "11:00:10"):          "out of order",
	} {
		if _, err := Parse([]byte(file)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

// The file was written by the first release that has ramps. Do not regenerate it.
func TestFormat1StaysReadable(t *testing.T) {
	file, err := os.ReadFile("testdata/format1.json")
	if err != nil {
		t.Fatal(err)
	}
	var written document
	runs, err := Parse(file)
	if err != nil || json.Unmarshal(file, &written) != nil {
		t.Fatal(err)
	}
	got := mustMerge(t, runs...)
	if got.Result.Players != written.Result.Players || got.Result.Cause != written.Result.Cause ||
		!reflect.DeepEqual(got.summaries(), written.Steps) {
		t.Errorf("%+v\n%+v", got.Result, got.summaries())
	}
}

// overtime bots --ramp --report of each commit wrote its file, with two steps of the arena.
func TestReleasedReports(t *testing.T) {
	for commit, gaps := range map[string]string{
		"474c762": `"gap_mean_ms":33.38,"gap_p99_ms":35.33`, "ba55478c": `"gap_mean_ms":33.9,"gap_p99_ms":76.8`,
		"40fc204c": `"gap_mean_ms":33.31,"gap_p99_ms":35.33`,
	} {
		file, err := os.ReadFile("testdata/" + commit + "/ramp.html")
		if err != nil {
			t.Fatal(err)
		}
		runs, err := Parse(file)
		if err != nil || len(runs) != 1 || runs[0].Game != "arena" {
			t.Fatalf("%s: %+v, error %v", commit, runs, err)
		}
		got := mustMerge(t, runs...)
		steps, _ := json.Marshal(got.summaries())
		if got.Result.Players != 4 || got.Result.Cause != "maximum" || len(got.summaries()) != 2 ||
			!bytes.Contains(steps, []byte(`"players":4,"matches":2,`+gaps)) {
			t.Errorf("%s: %+v\n%s", commit, got.Result, steps)
		}
		if think := runs[0].Steps[1].BotThink; commit == "40fc204c" && think != 0.011 {
			t.Errorf("the bots thought for %v ms", think)
		}
	}
}

func TestTextStaysText(t *testing.T) {
	const markup = "</script><img src=//example.com/x>\x1b[2J"
	run := ramp("a", 0, Refused, smooth)
	run.Game, run.Host, run.Target, run.Detail = markup, markup, markup, markup
	report := mustMerge(t, run)
	page := report.HTML()
	if bytes.Contains(page, []byte("<img")) || bytes.Count(page, []byte("</script>")) != 1 ||
		bytes.Count(page, []byte("&lt;/script&gt;&lt;img")) != 5 || bytes.Count(page, []byte("<svg")) != 3 {
		t.Errorf("%s", page)
	}
	if strings.Contains(report.Text(), "\x1b") {
		t.Errorf("%q", report.Text())
	}
}

func FuzzParse(f *testing.F) {
	report, _ := merge(ramp("a", 0, "", smooth, jerky), ramp("b", 1, Maximum, smooth))
	f.Add(report.JSON())
	f.Fuzz(func(t *testing.T, file []byte) {
		runs, _ := Parse(file)
		report, err := merge(runs...)
		if err != nil {
			return
		}
		if again, err := Parse(report.HTML()); err != nil || len(again) != len(runs) || report.Text() == "" {
			t.Errorf("%d of %d runs, %v", len(again), len(runs), err)
		}
	})
}
