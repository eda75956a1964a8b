package conformance

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	flatbuffers "github.com/google/flatbuffers/go"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
	"github.com/overtime-server/overtime/schema/wire"
)

// streamScenarios check, on a scripted server, what a client reads and writes while it plays.
var streamScenarios = []Scenario{
	{Name: "frames", About: "decodes the frames of the server's encoder", run: vectors("frames.json")},
	{Name: "mistakes", About: "avoids the typical mistakes of a decoder", run: vectors("mistakes.json")},
	{Name: "input", About: "sends one sample per tick in time, and acknowledges frames", run: input, timed: true},
	{Name: "restore", About: "plays on when the tick jumps at a new connection", run: restore, timed: true},
	{Name: "malformed", About: "survives malformed messages", run: malformed},
	{Name: "wrong-hash", About: "discards a frame with a wrong hash and asks for a keyframe", run: wrongHash},
	{Name: "texts", About: "forgets the ids of texts at every welcome", run: texts},
	{Name: "compression", About: "inflates a stream with a shared window and large messages", run: compression},
	{Name: "roster", About: "applies rosters and roster changes", run: roster},
	{Name: "unknown", About: "ignores fields that it does not know", run: unknownFields},
}

// vectorFile is a file of test vectors from package delta.
type vectorFile struct {
	Every uint8
	Kinds []schema.Kind
	Steps []vectorStep
}

type vectorStep struct {
	Note, Frame, Error string
	Resumed            bool
	Tick               uint32
	Channels           []struct{ Rows [][3]any } // id, kind, values
}

// describe lists rows in a form that can be compared. Values count modulo 2^32, because clients may show an unsigned
// field of 32 bits either way.
func describe(rows []row) string {
	var lines []string
	for _, r := range rows {
		values := make([]int32, len(r.Values))
		for i := range values {
			values[i] = int32(int64(r.number(i)))
		}
		lines = append(lines, fmt.Sprintf("%s %d %v", r.Kind, r.ID, values))
	}
	slices.Sort(lines)
	return strings.Join(lines, ", ")
}

func (f *vectorFile) rows(step vectorStep) (rows []row) {
	for _, c := range step.Channels {
		for _, r := range c.Rows {
			rows = append(rows, row{uint32(r[0].(float64)), f.Kinds[int(r[1].(float64))].Name, r[2].([]any)})
		}
	}
	return rows
}

// vectors sends the frames of a file one by one and compares the rows that the client reports.
func vectors(name string) func(*trial) {
	return func(t *trial) {
		var file vectorFile
		content, err := fs.ReadFile(delta.Vectors(), name)
		t.must(err)
		t.must(json.Unmarshal(content, &file))
		s := t.script()
		d, p := s.start("")
		reconnect := func() {
			p.cut()
			p = s.home.accept("the client did not reconnect")
		}
		frames := 0
		for i, step := range file.Steps {
			frame, err := hex.DecodeString(step.Frame)
			t.must(err)
			m := wire.GetRootAsServerMessage(frame, 0)
			if step.Resumed {
				reconnect()
			}
			if !p.welcomed {
				s.epoch = max(s.epoch, m.Epoch())
				p.welcome(func(w *schema.Welcome) { w.Kinds, w.Every, w.Tick = file.Kinds, file.Every, step.Tick })
			}
			p.sendBytes(frame)
			where := fmt.Sprintf("%s, step %d (%s)", name, i, step.Note)
			if !p.sync(d) {
				if step.Error == "" {
					t.fail("%s: the client closed the connection after a valid frame", where)
				}
				reconnect()
			}
			t.locked(func() {
				reported := len(d.events["frame"]) > frames
				frames = len(d.events["frame"])
				f := d.last("frame")
				got, want := describe(f.Rows), describe(file.rows(step))
				switch {
				case step.Error != "" && reported && (f.Tick != step.Tick || got != want):
					t.fail("%s: the client accepted a frame that it must refuse (%s)", where, step.Error)
				case step.Error != "" || m.Channel() != 0:
				case !reported:
					t.fail("%s: the client did not accept a valid frame", where)
				case f.Tick != step.Tick:
					t.fail("%s: the tick is %d, want %d", where, f.Tick, step.Tick)
				case got != want:
					t.fail("%s: the rows are {%s}, want {%s}", where, got, want)
				}
			})
		}
	}
}

func input(t *trial) {
	const ticks = 3 * scriptHz
	s := t.script()
	d, p := s.play("")
	t.await("the client sends no samples", func() bool { return len(p.samples) > 0 })
	d.awaitFrames(scriptHz, "state frames stopped") // the client learns the server's clock
	var firstSample, firstAck int
	var from uint32
	t.locked(func() { firstSample, firstAck, from = len(p.samples), len(p.ackTicks), p.tick })
	t.await("state frames stopped", func() bool { return d.last("frame").Tick >= from+ticks })
	t.locked(func() {
		passed := int(p.tick - from)
		if acks := len(p.ackTicks) - firstAck; acks < passed/4 {
			t.fail("%d acknowledgements came for %d frames, want at least one for every third", acks, passed)
		}
		samples := p.samples[firstSample:]
		if len(samples) < passed/2 || len(samples) > passed*3/2 {
			t.fail("%d samples came in %d ticks, want one per tick", len(samples), passed)
		}
		for i, x := range p.samples {
			if x.Seq != uint32(i+1) {
				t.fail("sample %d has the number %d; samples are numbered from 1 without gaps", i+1, x.Seq)
			}
		}
		var leads []int
		for _, x := range samples {
			switch {
			case x.Axes != wantAxes || x.Buttons != wantButtons:
				t.fail("a sample has axes %v and buttons %#x, want %v and %#x",
					x.Axes, x.Buttons, wantAxes, wantButtons)
			case x.Shown > x.at || x.Shown+2*scriptHz < x.at:
				t.fail("a sample that arrived at tick %d says that tick %d was on screen", x.at, x.Shown)
			}
			leads = append(leads, int(x.Tick)-int(x.at))
		}
		slices.Sort(leads)
		if lead := leads[len(leads)/2]; lead < 0 || lead > scriptHz/4 {
			t.fail("samples are for %+d ticks from the tick in which they arrive, want the next few ticks", lead)
		}
	})
}

// jump breaks a connection, and moves the match by a time, as a restore does. The next connection gets its first
// frames before any pong.
func (p *peer) jump(d *driver, by time.Duration) *peer {
	s := p.s
	p.cut()
	next := s.home.accept("the client did not reconnect after its connection broke")
	s.t.locked(func() {
		p.streaming, next.losesPings = false, true
		s.jumped += int(by / s.interval())
		s.epoch++
	})
	next.welcome()
	next.stream()
	s.t.await(fmt.Sprint("the client reports no state frames after the match has jumped by ", by), func() bool {
		tick := d.last("frame").Tick
		return tick > next.issued.Tick+5 && tick <= next.tick
	})
	s.t.locked(func() { next.losesPings = false })
	return next
}

func restore(t *trial) {
	d, p := t.script().play("")
	t.await("the client sends no samples", func() bool { return len(p.samples) > 5 })
	for _, by := range []time.Duration{20 * time.Minute, -10 * time.Minute, -3 * time.Second} {
		p = p.jump(d, by)
		d.awaitFrames(2*scriptHz, "state frames stopped")
		t.locked(func() {
			passed, inTime := int(p.tick-p.issued.Tick), 0
			for _, x := range p.samples {
				if lead := int(x.Tick) - int(x.at); lead >= -scriptHz/4 && lead <= scriptHz/4 {
					inTime++
				}
			}
			if inTime < passed/2 {
				t.fail("after the match has jumped by %v, %d samples came in time in %d ticks", by, inTime, passed)
			}
			if acks := len(p.ackTicks); acks < passed/4 {
				t.fail("after the match has jumped by %v, %d of %d frames were acknowledged", by, acks, passed)
			}
		})
	}
}

// checkRunner checks the default row in every frame that the driver has printed.
func (d *driver) checkRunner() {
	for _, f := range d.events["frame"] {
		if rows := f.rows("runner"); len(rows) != 1 || rows[0].number(1) != float64(runnerX(f.Tick)) {
			d.t.fail("the client shows a wrong state at tick %d: %v, want x %d", f.Tick, rows, runnerX(f.Tick))
		}
	}
}

func wrongHash(t *trial) {
	s := t.script()
	d, p := s.play("")
	var bad uint32
	t.locked(func() {
		bad = p.tick + 1
		p.tamper = func(frame []byte) []byte {
			head := wire.GetRootAsServerMessage(frame, 0).Head(nil)
			head.Table().Bytes[head.Table().Pos] ^= 1
			return frame
		}
	})
	t.await("the client did not ask for a keyframe after a wrong hash", func() bool {
		if slices.ContainsFunc(d.events["frame"], func(f event) bool { return f.Tick == bad }) {
			t.fail("the client accepted a frame with a wrong hash")
		}
		return p.wantKeyframe
	})
	t.await("the client did not continue from the keyframe", func() bool { return d.last("frame").Tick > bad+5 })
	t.locked(d.checkRunner)
}

// malformedMessages returns messages that no verifier accepts.
func malformedMessages() [][]byte {
	var w schema.ServerWriter
	text := bytes.Clone(w.Texts([]schema.Text{{ID: 1, Text: "abcdefgh"}}))
	hugeString := bytes.Clone(text)
	binary.LittleEndian.PutUint32(hugeString[bytes.Index(text, []byte("abcdefgh"))-4:], 0x7fffffff)
	hugeVector := bytes.Clone(w.Roster([]schema.RosterEntry{{Number: 1}}))
	table := wire.GetRootAsServerMessage(hugeVector, 0).Table()
	const rosterSlot = 4 + 2*11
	elements := table.Vector(flatbuffers.UOffsetT(table.Offset(rosterSlot)))
	binary.LittleEndian.PutUint32(hugeVector[elements-4:], 0xffffffff)
	return [][]byte{
		{1, 2, 3},
		{0xff, 0xff, 0xff, 0xff, 0, 0, 0, 0}, // the root is outside
		{4, 0, 0, 0, 0, 0, 0, 0x80},          // so is its vtable
		text[:len(text)/2], hugeString, hugeVector,
	}
}

// malformed accepts both reactions: a client may skip the message or reconnect.
func malformed(t *trial) {
	s := t.script()
	d, p := s.play("")
	for _, message := range malformedMessages() {
		p.sendBytes(message)
		if !p.sync(d) {
			p = s.home.accept("the client did not reconnect after a malformed message")
			playAgain(d, p, "a malformed message")
		}
		d.awaitFrames(2, "state frames stopped after a malformed message")
	}
	t.locked(d.checkRunner)
}

// showText sends a text and has the board refer to it from the next frame on.
func (p *peer) showText(id uint32, text string) {
	p.send(func(w *schema.ServerWriter) []byte {
		p.s.populate = func(r *game.Rows, _ uint32) { r.Add(game.All, 1, kindBoard, 0, int32(id)) }
		return w.Texts([]schema.Text{{ID: id, Text: text}})
	})
}

func (d *driver) awaitBoard(want, mistake string) {
	d.t.await(mistake, func() bool {
		boards := d.last("frame").rows("board")
		return len(boards) == 1 && boards[0].text(1) == want
	})
}

func texts(t *trial) {
	const odd = "quote \" backslash \\ line\n né😀"
	s := t.script()
	d, p := s.play("")
	p.showText(1, odd)
	d.awaitBoard(odd, "a text field does not show its text")
	p.showText(1, "replaced")
	d.awaitBoard("replaced", "a text does not replace an earlier one with the same id")
	p.cut()
	p = s.home.accept("the client did not reconnect after its connection broke")
	t.locked(func() { s.epoch++ })
	p.welcome()
	p.showText(1, "another node")
	p.stream()
	d.awaitBoard("another node", "a text id keeps its meaning from the connection before")
}

func compression(t *trial) {
	s := t.script()
	s.compress = true
	d, p := s.play("")
	if !p.marked && !p.deflated {
		t.skip("the client offers neither permessage-deflate nor " + schema.SubprotocolMarked)
	}
	random := rand.New(rand.NewPCG(1, 2))
	noise := func(n int) string {
		b := make([]byte, n)
		for i := range b {
			b[i] = byte('0' + random.IntN(43))
		}
		return string(b)
	}
	for range 3 { // more than the window, and than the 64 KiB that some sockets hold by default
		var list []schema.Text
		for id := range uint32(128) {
			list = append(list, schema.Text{ID: 10 + id, Text: noise(schema.MaxText)})
		}
		last := list[len(list)-1]
		p.send(func(w *schema.ServerWriter) []byte { return w.Texts(list) })
		t.locked(func() {
			s.populate = func(r *game.Rows, _ uint32) { r.Add(game.All, 1, kindBoard, 0, int32(last.ID)) }
		})
		d.awaitBoard(last.Text, "a compressed message of 128 KiB was not read")
	}
	far := noise(12 << 10)
	for i := range 8 { // each refers back to an earlier message
		p.say(fmt.Sprint(i, far))
		d.awaitMessage(fmt.Sprint(i, far), "a compressed message that refers to earlier ones was not read")
	}
}

func roster(t *trial) {
	d, p := t.script().play("")
	ann := schema.RosterEntry{Number: 3, Name: "ann", Team: 1, Online: true}
	bob := schema.RosterEntry{Number: 5, Name: "böb 😀", Team: 2, Online: true}
	cy := schema.RosterEntry{Number: 4, Name: "cy"}
	expect := func(mistake string, entries ...schema.RosterEntry) {
		var want []member
		for _, e := range entries {
			want = append(want, member{e.Number, e.Name, e.Team, e.Online})
		}
		p.sync(d)
		t.locked(func() {
			byNumber := func(a, b member) int { return cmp.Compare(a.Number, b.Number) }
			if got := slices.SortedFunc(slices.Values(d.last("roster").Members), byNumber); !slices.Equal(got, want) {
				t.fail("%s: got %v, want %v", mistake, got, want)
			}
		})
	}
	p.send(func(w *schema.ServerWriter) []byte { return w.Roster([]schema.RosterEntry{ann, bob}) })
	expect("the roster is wrong", ann, bob)
	if ann.Team = 2; p.hello.RosterChanges {
		p.send(func(w *schema.ServerWriter) []byte { return w.RosterChanges([]schema.RosterEntry{ann, cy}, nil) })
		expect("roster_changes are not applied", ann, cy, bob)
		p.send(func(w *schema.ServerWriter) []byte { return w.RosterChanges(nil, []uint32{bob.Number}) })
		expect("roster_gone is not applied", ann, cy)
	}
	p.send(func(w *schema.ServerWriter) []byte { return w.Roster([]schema.RosterEntry{ann}) })
	expect("a roster does not replace the one before", ann)
}

func unknownFields(t *trial) {
	const slots, futureSlot = 60, 59
	s := t.script()
	d, p := s.play("")
	b := flatbuffers.NewBuilder(0)
	b.StartObject(0)
	b.Finish(b.EndObject())
	p.sendBytes(b.FinishedBytes()) // an empty table

	b = flatbuffers.NewBuilder(0)
	data := b.CreateByteVector([]byte("from the future"))
	b.StartObject(slots)
	wire.MessageAddNumber(b, 1)
	wire.MessageAddData(b, data)
	b.PrependUint32Slot(futureSlot, 77, 0)
	messages := b.CreateVectorOfTables([]flatbuffers.UOffsetT{b.EndObject()})
	b.StartObject(slots)
	wire.ServerMessageAddMessages(b, messages)
	b.PrependUint32Slot(futureSlot, 77, 0)
	b.Finish(b.EndObject())
	t.locked(func() { s.message = 1 })
	p.sendBytes(append(b.FinishedBytes(), bytes.Repeat([]byte{7}, 4096)...))
	d.awaitMessage("from the future", "a message with unknown fields and trailing bytes was not delivered")
	if !p.sync(d) {
		t.fail("the client closed the connection after a message with unknown fields")
	}
}
