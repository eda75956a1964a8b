package develop

import (
	"bytes"
	"crypto/rand"
	"io"
)

// A program writes these marks around its rehearsal, whose output is about players and ticks that do not exist. They are
// random, so that no text that the game logs is taken for one.
var (
	muteMark   = "\x00overtime:mute " + rand.Text() + "\n"
	unmuteMark = "\x00overtime:unmute " + rand.Text() + "\n"
)

// muter passes on one output stream of a program, except for what is between the marks.
type muter struct {
	to    io.Writer
	muted bool
	held  []byte // may be the start of a mark
}

func (m *muter) Write(b []byte) (int, error) {
	rest := append(m.held, b...)
	for {
		mark := []byte(muteMark)
		if m.muted {
			mark = []byte(unmuteMark)
		}
		text, after, found := bytes.Cut(rest, mark)
		if i := bytes.LastIndexByte(text, mark[0]); !found && i >= 0 && bytes.HasPrefix(mark, text[i:]) {
			text, after = text[:i], text[i:]
		}
		if !m.muted && len(text) > 0 {
			_, _ = m.to.Write(text) // the program continues without a terminal
		}
		if !found {
			m.held = bytes.Clone(after)
			return len(b), nil
		}
		m.muted, rest = !m.muted, after
	}
}
