package conformance

import (
	"fmt"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
)

// The drill is a game that uses every part of the protocol. It asks each player for numbered commands and echoes them,
// which shows whether messages and commands arrive exactly once.

const (
	kindBoard = iota
	kindRunner
	kindPost
	kindSecret
	kindMatch // the two that the server adds
	kindAck
)

const (
	fieldSize   = 8000
	runnerSpeed = 60 // per tick at full deflection
	postsPerRow = 20
	postGap     = fieldSize / postsPerRow
	firstPostID = 1000
	secretID    = 7
	maxUnechoed = 16
	bigMessage  = 16 << 10
	drillName   = "Zoë 🎲"
	drillResult = `{"winner":"ann"}`
)

func drill() game.Def {
	x, y := game.Field{Name: "x", Bits: 20, Linear: true}, game.Field{Name: "y", Bits: 20, Linear: true}
	number, says := game.Field{Name: "number", Bits: 31}, game.Field{Name: "says", Bits: 32, Text: true}
	return game.Def{
		Name: "drill", Version: 1, Exact: true, MostSeats: 1000, Near: game.Interest{Cell: 800, Reach: 600},
		Kinds: []game.Kind{
			kindBoard:  {Name: "board", Fields: []game.Field{{Name: "n", Bits: 31}, says}},
			kindRunner: {Name: "runner", Fields: []game.Field{number, x, y}},
			kindPost:   {Name: "post", Fields: []game.Field{x, y}},
			kindSecret: {Name: "secret", Fields: []game.Field{number}},
		},
		Named: func(string) ([]byte, error) { return nil, nil }, Arrivals: []string{"travel"},
		New: func(game.Setup) (game.Match, error) { return &drillMatch{}, nil },
	}
}

// boardText is what the board says after n steps.
func boardText(n int32) string { return fmt.Sprint("né😀 ", n/5) }

func postPosition(id uint32) (x, y int32) {
	i := int32(id - firstPostID)
	return i % postsPerRow * postGap, i / postsPerRow * postGap
}

// chatter is one of so many messages that the server compresses a player's whole stream in a window of its own.
func chatter(n int) string { return fmt.Sprint("chatter ", n, strings.Repeat(" and so on", 50)) }

// largeText returns a text of so many bytes, with characters of each length.
func largeText(size int) string {
	text := game.CutText(strings.Repeat("aé€😀", size/10+1), size)
	return text + strings.Repeat(".", size-len(text))
}

// largeCommands are asked for at once. A client must not put the longer ones into more_commands.
func largeCommands() (texts []string) {
	const most = game.MaxSend - len("command ")
	for _, size := range []int{most, 20, game.MaxCommand + 1, most, 3000, 30} {
		texts = append(texts, largeText(size))
	}
	return texts
}

type drillMatch struct {
	Large   bool // the board has the longest text
	N       int32
	Quiet   bool // no more commands are asked for
	Runners []runner
	Chatter int   // the number of the next such message; 0: none is sent
	Rest    *rest // nil: the game runs
}

// rest is a time in which nothing changes for players.
type rest struct {
	Ticks   int
	Pressed int // ticks with the first player's buttons
}

type runner struct {
	Number        uint32
	X, Y          int32
	Asked, Echoed int
}

func (m *drillMatch) Step(t *game.Tick) {
	if m.Rest == nil {
		m.N++
	}
	for _, e := range t.Events {
		i := slices.IndexFunc(m.Runners, func(r runner) bool { return r.Number == e.Player })
		switch {
		case e.Kind == game.EventJoin && i < 0:
			m.Runners = append(m.Runners, runner{Number: e.Player, X: postGap, Y: fieldSize - postGap})
		case e.Kind == game.EventLeave && i >= 0:
			m.Runners = slices.Delete(m.Runners, i, i+1)
		case e.Kind == game.EventCommand && i >= 0:
			m.Runners[i].Echoed++
			t.Send(game.Own(e.Player), append([]byte("echo "), e.Data...))
		case e.Kind == game.EventAdmin:
			m.obey(t, string(e.Data))
		}
	}
	if m.Chatter > 0 {
		t.Send(game.All, []byte(chatter(m.Chatter)))
		m.Chatter++
	}
	if m.Rest != nil && len(m.Runners) > 0 {
		if in, _ := t.Input(m.Runners[0].Number); in.Buttons == wantButtons {
			m.Rest.Pressed++
		}
		m.Rest.Ticks++
		return
	}
	for i := range m.Runners {
		r := &m.Runners[i]
		in, _ := t.Input(r.Number)
		r.X = (r.X + int32(in.Axes[0])*runnerSpeed/32767 + fieldSize) % fieldSize
		r.Y = (r.Y + int32(in.Axes[1])*runnerSpeed/32767 + fieldSize) % fieldSize
		// A new client on a held seat never gets the earlier questions, so further ones come even without an echo.
		due := m.N%3 == 0 && r.Asked-r.Echoed < maxUnechoed || m.N%30 == 0
		if !m.Quiet && due {
			r.Asked++
			t.Send(game.Own(r.Number), fmt.Append(nil, "command ", r.Asked))
		}
	}
}

// obey carries out an order from the admin API.
func (m *drillMatch) obey(t *game.Tick, order string) {
	switch {
	case strings.Contains(order, "finish"):
		t.Finish([]byte(drillResult))
	case strings.Contains(order, "rename"):
		t.Send(game.All, []byte("rename "+drillName))
	case strings.Contains(order, "travel"):
		x := game.Transfer{Kind: "travel"}
		for _, r := range m.Runners {
			x.Players = append(x.Players, r.Number)
		}
		if err := t.Transfer(x); err != nil {
			t.Send(game.All, []byte(err.Error()))
		}
	case strings.Contains(order, "rest"):
		m.Rest = &rest{}
	case strings.Contains(order, "wake") && m.Rest != nil:
		t.Send(game.All, fmt.Appendf(nil, "rested %d %d", m.Rest.Ticks, m.Rest.Pressed))
		m.Rest = nil
	case strings.Contains(order, "chatter"):
		m.Chatter = max(m.Chatter, 1)
	case strings.Contains(order, "big"):
		t.Send(game.All, []byte(strings.Repeat("x", bigMessage)))
	case strings.Contains(order, "large"):
		m.Large = true
		for _, text := range largeCommands() {
			t.Send(game.All, []byte("command "+text))
		}
	case strings.Contains(order, "quiet") && !m.Quiet:
		m.Quiet = true
		t.Send(game.All, []byte("quiet"))
	}
}

func (m *drillMatch) Rows(r *game.Rows) {
	says := boardText(m.N)
	if m.Large {
		says = largeText(game.MaxLargePayload)
	}
	r.Add(game.All, 1, kindBoard, m.N, r.Text(says))
	for _, p := range m.Runners {
		copy(r.PutAt(p.X, p.Y, 100+p.Number, kindRunner), []int32{int32(p.Number), p.X, p.Y})
		r.Add(game.Own(p.Number), secretID, kindSecret, int32(p.Number))
		r.Look(p.Number, p.X, p.Y)
	}
	for id := uint32(firstPostID); id < firstPostID+postsPerRow*postsPerRow; id++ {
		x, y := postPosition(id)
		copy(r.PutAt(x, y, id, kindPost), []int32{x, y})
	}
}

func (m *drillMatch) Save(b []byte) []byte { return game.SaveJSON(b, m) }
func (m *drillMatch) Load(b []byte) error  { return game.LoadJSON(b, m) }
