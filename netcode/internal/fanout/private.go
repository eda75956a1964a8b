package fanout

import (
	"slices"

	"github.com/overtime-server/overtime/netcode/internal/cohort"
)

// A member's own rows, texts and messages are private: they never enter a window that others share. A connection has
// only one inflater, so they are compressed in one of two ways.
//
// A member with a window of their own is outside of their group's. Each message that they get compressed goes through
// that window as it is sent, the shared ones too, so it holds what the client's inflater holds, whatever frames the
// member misses and whichever channels they get. Any other member gets large private messages compressed by themselves,
// and leaves their group's window for that.
//
// Others can notice that a member leaves their window. So all decisions here go by uncompressed sizes, and never by how
// well something compresses: that would tell a player whether their text is like a secret of the member.

const (
	// A member gets a window for good once their private bytes are heavyLoad ahead of both lightRate and half of
	// their shared bytes, which then have to be compressed once more. A single write counts up to leaveFrom.
	lightRate = 1 << 10 // bytes a second
	heavyLoad = 8 << 10

	// leaveFrom is how many private bytes are worth leaving a group's window: the way back takes as many bytes of
	// messages that are compressed by themselves.
	leaveFrom = cohort.WindowSize

	// maxPrivate is how many private bytes of one state frame are compressed, for all members together. That takes a
	// few milliseconds. The rest is sent as it is, which the connections' counters of bytes show.
	maxPrivate = 128 << 10

	// maxRepeated is how many shared bytes of one state frame pass through the windows of members with much private
	// traffic, which takes about a millisecond. Unlike private bytes, they recur in every frame of a large match.
	maxRepeated = 16 << 10

	maxReusedBytes = 64 << 10
)

func (p *Member) heavy() bool { return p.load >= heavyLoad }

// OwnWindow reports whether the member has a compression window to themselves.
func (p *Member) OwnWindow() bool { return p.window != nil }

// weigh takes in the uncompressed sizes of what a member is sent for this state frame.
func (f *Fanout) weigh(p *Member, w *Write) {
	private := len(w.Texts.Plain) + len(w.Own.Plain) + len(w.Messages.Plain)
	if private+p.load == 0 || p.heavy() || w.Key || p.resumed {
		return
	}
	shared := len(w.Shared[0].Plain) + len(w.Shared[1].Plain) + len(w.Shared[2].Plain)
	light := int((f.now.number - p.has) * f.Every * lightRate / f.Hz)
	p.load = max(0, p.load+min(private, leaveFrom)-max(light, shared/2))
}

// chooseWindow gives a member a window of their own, or takes it away. Besides those with much private traffic, slow
// members have one for as long as they could share none.
func (f *Fanout) chooseWindow(p *Member) {
	sharer := func(m *Member) bool { return m != p && m.class == cohort.Cohort && !m.heavy() && m.view == nil }
	own := p.class == cohort.Cohort &&
		(p.heavy() || p.view != nil || p.group.step > 0 && !slices.ContainsFunc(p.group.members, sharer))
	switch {
	case own && p.window == nil:
		p.window, p.inside = f.Compressor.NewWindow(), false
	case !own && p.window != nil:
		p.window = nil
	}
}

// repeats reports whether a shared frame of some size is to pass through a member's own window, and counts it.
func (f *Fanout) repeats(p *Member, size int) bool {
	switch {
	case size > cohort.WindowSize: // it gains little from a window
		return false
	case p.view != nil || p.group.step > 0: // their links need every byte
		return true
	case f.now.repeated+size > maxRepeated:
		return false
	}
	f.now.repeated += size
	return true
}

// private returns frames that only this member gets, compressed into buf where that pays. Calls for a member must be
// in the order of their frames.
func (f *Fanout) private(p *Member, buf *[]byte, plain []byte) Frame {
	switch {
	case len(plain) == 0:
		return Frame{}
	case p.window != nil:
	case p.class == cohort.Plain, len(plain) < compressFrom,
		p.inside && min(len(plain), maxPrivate-f.now.private) < leaveFrom,
		p.resumed: // after a failover, everybody on the node would wait for it
		return Frame{Bytes: plain, Plain: plain}
	}
	if cap(*buf) > maxReusedBytes {
		*buf = nil
	}
	*buf, p.inside = f.deflateEach(p, (*buf)[:0], plain), false
	return Frame{Bytes: *buf, Plain: plain}
}

// deflateEach appends private frames, each through the member's window or else compressed by itself.
func (f *Fanout) deflateEach(p *Member, dst, frames []byte) []byte {
	for len(frames) > 0 {
		var msg []byte
		if msg, frames = CutFrame(frames); f.now.private+len(msg) > maxPrivate {
			dst = AppendFrame(dst, false, msg)
			continue
		}
		f.now.private += len(msg)
		if p.window != nil {
			dst = f.deflate(p.window.Append, dst, msg)
		} else {
			dst = f.deflate(f.Compressor.Append, dst, msg)
		}
	}
	return dst
}

// deflate appends a message as a frame, compressed if that is shorter.
func (f *Fanout) deflate(compress func(dst, msg []byte) ([]byte, bool), dst, msg []byte) []byte {
	out, ok := compress(f.scratch[:0], msg)
	f.scratch = out
	if !ok {
		return AppendFrame(dst, false, msg)
	}
	return AppendFrame(dst, true, out)
}
