package loop

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// A Notice tells the operator that something of value is held up or at risk.
type Notice = cause.Notice

// The kinds of a Notice.
const (
	NoticeWaits     = cause.Waits     // an event waits until the game can handle it
	NoticeLost      = cause.Lost      // too many were waiting, or its match, round or player is gone
	NoticeUnsaved   = cause.Unsaved   // a save cannot be written
	NoticeUnfit     = cause.Unfit     // a player is kicked, because their save does not fit the game's type
	NoticeNearLimit = cause.NearLimit // a save that is written has over 80% of the size limit
	NoticeDropped   = cause.Dropped   // a change is left out, because another match has the save
	NoticeMisfit    = cause.Misfit    // a value is not kept as the game has had it
)

// Notices returns those of the last tick, valid until the next.
func (c *Core) Notices() []Notice {
	all := slices.Clip(c.causes.Notices)
	for _, f := range c.causes.Faults { // that nobody has undone
		all = append(all, f.Notice())
	}
	return all
}

// Waiting returns how many events waited, after the last Step, until the game can handle them.
func (c *Core) Waiting() int { return c.causes.Waiting }

func (c *Core) notify(n Notice) { c.causes.Notices = append(c.causes.Notices, n) }

// noticeCounts is indexed by the kind of a Notice.
type noticeCounts = [cause.NoticeKinds]atomic.Uint64

// noticeLines is how many notices of each kind a match logs in a minute.
var noticeLines = [cause.NoticeKinds]int{
	NoticeWaits: 20, NoticeLost: 1000, NoticeUnsaved: 10, NoticeUnfit: 10, NoticeNearLimit: 1, cause.Late: 1000,
	NoticeDropped: 100, NoticeMisfit: 1,
}

// noticeLog counts the lines of the present minute.
type noticeLog struct {
	minute uint32
	lines  [cause.NoticeKinds]int
}

// reportNotices counts and logs notices.
func (m *Match) reportNotices(list []Notice) {
	c, l := m.core, &m.faults.notices
	for _, n := range list {
		if m.cfg.Stats.Notices[n.Kind].Add(1); n.Why == cause.Panicked.Error() {
			continue // logSkip says more
		}
		if minute := c.tick / ticks(time.Minute, m.cfg.Hz); minute != l.minute {
			*l = noticeLog{minute: minute}
		}
		if l.lines[n.Kind]++; l.lines[n.Kind] <= noticeLines[n.Kind] {
			m.logNotice(n)
		}
	}
}

func (m *Match) logNotice(n Notice) {
	attrs := []any{"match", m.cfg.ID, "game", m.cfg.Game.Name, "tick", m.core.tick, "err", n.Why}
	if n.What != "" {
		attrs = append(attrs, "event", n.What)
	}
	if p, ok := m.core.presentOrLeaving(n.Player); ok {
		attrs = append(attrs, "player_id", p.ID)
	}
	if n.Data != "" && n.Kind != NoticeWaits { // the operator may have to make up for it
		attrs = append(attrs, "data", loggedData(n.Data))
	}
	level := slog.LevelError
	if n.Kind == NoticeWaits || n.Kind == NoticeNearLimit || n.Kind == cause.Late || n.Kind == NoticeMisfit {
		level = slog.LevelWarn
	}
	m.cfg.Log.Log(context.Background(), level, n.Kind.String(), attrs...)
}

// loggedData returns the data of an event as the log has it.
func loggedData(data string) string {
	plain, _ := journal.SplitNote([]byte(data))
	return game.CutText(string(plain), maxLostText)
}
