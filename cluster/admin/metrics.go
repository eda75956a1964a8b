package admin

import (
	"log/slog"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/game/loop"
)

// metrics returns the handler of /metrics. It has a registry of its own, so that several nodes fit into one process.
func metrics(s *Server) http.Handler {
	r := prometheus.NewRegistry()
	r.MustRegister(collector{s.cfg.Node, &s.limiter.refused, s.audit}, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return promhttp.HandlerFor(r, promhttp.HandlerOpts{ErrorLog: slog.NewLogLogger(s.cfg.Log.Handler(), slog.LevelError), MaxRequestsInFlight: 4})
}

// collector turns the node's plain counters into metrics when they are asked for; nothing is kept twice.
type collector struct {
	node    Node
	limited *atomic.Uint64 // requests of operators beyond the rate limit
	audit   *audit
}

var _ prometheus.Collector = collector{}

// metric is a name with what it means.
type metric struct {
	desc *prometheus.Desc
	kind prometheus.ValueType
}

func counter(name, help string, labels ...string) metric {
	return metric{prometheus.NewDesc("overtime_"+name, help, labels, nil), prometheus.CounterValue}
}

func gauge(name, help string, labels ...string) metric {
	return metric{prometheus.NewDesc("overtime_"+name, help, labels, nil), prometheus.GaugeValue}
}

var (
	mConnections = gauge("connections", "Open WebSocket connections.")
	mAccepted    = counter("connections_accepted_total", "WebSocket connections accepted.")
	mJoined      = counter("joins_total", "Players and spectators who joined or rejoined a match.")
	mReconnected = counter("reconnections_total", "Joins that used a resume token.")
	mMessages    = counter("messages_total", "WebSocket messages.", "direction")
	mBytes       = counter("bytes_total", "Bytes on player sockets, including headers, after compression.", "direction")
	mFrames      = counter("state_frames_total", "Shared state frames delivered.")
	mKeyframes   = counter("keyframes_total", "State frames that were keyframes.")
	mReduced     = gauge("players_reduced",
		"Players who receive a reduced set of rows because their bandwidth is too low.")
	mRedundant = gauge("redundant_connections",
		"Redundant connections that hide packet loss, three per affected player.")
	mLeft = counter("rows_left_out_total",
		"Changed rows deferred to a later frame because a player's bandwidth is too low.")
	mSkipped     = counter("state_frames_skipped_total", "State frames skipped because a connection was slow.")
	mKeyRequests = counter("keyframe_requests_total", "Keyframes requested by clients whose state was out of sync.")
	mStateBytes  = counter("state_bytes_total", "Bytes of shared state frames before and after compression.", "stage")
	mRatio       = gauge("compression_ratio",
		"Compression ratio of shared state frames (compressed size / original size).")
	mCloses     = counter("closes_total", "Connections closed, by close code.", "code")
	mRefused    = counter("handshakes_refused_total", "Handshakes and hellos refused, by reason.", "reason")
	mLimited    = counter("requests_limited_total", "Guest and quickplay requests refused by the rate limit.")
	mErrors     = counter("errors_total", "Dropped rows and match endings, and panics in connection handlers.", "kind")
	mOverloaded = gauge("overloaded", "1 while the node slows matches down and refuses new ones for lack of CPU.")
	mPlayers    = gauge("players", "Seats taken in running matches.")
)

var (
	mMatches  = gauge("matches", "Running matches.", "game")
	mTicks    = counter("ticks_total", "Ticks stepped.", "game")
	mDropped  = counter("ticks_dropped_total", "Ticks skipped because the match was too far behind.", "game")
	mOverruns = counter("tick_overruns_total", "Ticks that took longer than their interval.", "game")
	mQuiet    = counter("frames_quiet_total", "State frames left out because nothing had changed.", "game")
	mShed     = counter("frames_shed_total", "State frames skipped while catching up.", "game")
	mAppliedI = counter("inputs_accepted_total", "Input samples applied, including merged ones.", "game")
	mMerged   = counter("inputs_merged_total",
		"Accepted input samples that were merged with another sample of the same tick.", "game")
	mEarly    = counter("inputs_early_total", "Input samples applied at an earlier tick than requested.", "game")
	mScreens  = counter("inputs_corrected_total", "Input samples whose claimed screen was corrected.", "game")
	mRefusedI = counter("inputs_refused_total", "Input samples and other player items that were dropped.",
		"game", "reason")
	mCommands = counter("commands_total", "Commands applied.", "game")
	mUndoing  = counter("undo_seconds_total", "Time spent on checking and undoing refusals.", "game")
	mLostMsgs = counter("reliable_messages_lost_total", "Reliable messages dropped to make room for newer ones.",
		"game")
	mGameErrs = counter("game_errors_total", "Failures in game logic, by game.", "game", "kind")

	mRuntimeEvents = counter("runtime_events_total", "Events in the processes of a game in TypeScript.",
		"runtime", "what")
	mRuntimeNow = gauge("runtime_now", "Current values of the processes of a game in TypeScript.", "runtime", "what")

	mDuration = prometheus.NewDesc("overtime_tick_duration_seconds", "Time to simulate a tick and publish it.",
		[]string{"game"}, nil)
	mLateness = prometheus.NewDesc("overtime_tick_lateness_seconds",
		"Delay between the scheduled and the actual start of a tick.", []string{"game"}, nil)
	mRelease = prometheus.NewDesc("overtime_tick_release_seconds",
		"Time that a state frame waited for the standby or the disk.", []string{"game"}, nil)
)

// Describe implements prometheus.Collector. It names nothing: which label values there are shows only when they are asked for.
func (collector) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (c collector) Collect(ch chan<- prometheus.Metric) {
	k := c.node.Counters()
	put := putter(ch)
	put.net(&k)
	put.count(mAdminLimited, c.limited)
	labelled(put, mAdminRefused, c.audit.counts())
	put.cluster(&k)
	put.tickets(k.Tickets)
	put.topics(&k)
	labelled(put, mMatches, k.Matches)
	for game, s := range k.Games {
		put.game(game, s)
	}
	for name, r := range k.Runtimes {
		for what, count := range r.Events {
			put.value(mRuntimeEvents, float64(count), name, what)
		}
		for what, value := range r.Now {
			put.value(mRuntimeNow, value, name, what)
		}
	}
}

// putter sends metrics off.
type putter chan<- prometheus.Metric

func (p putter) value(m metric, v float64, labels ...string) {
	p <- prometheus.MustNewConstMetric(m.desc, m.kind, v, labels...)
}

// labelled sends a metric off for each value of its label.
func labelled[N int | uint64](p putter, m metric, values map[string]N) {
	for label, n := range values {
		p.value(m, float64(n), label)
	}
}

func (p putter) count(m metric, v *atomic.Uint64, labels ...string) {
	p.value(m, float64(v.Load()), labels...)
}

func (p putter) net(k *vocab.Counters) {
	s := k.Net
	p.value(mConnections, float64(s.Connections.Load()))
	p.value(mPlayers, float64(k.Players))
	overloaded := 0.0
	if s.Overloaded.Load() {
		overloaded = 1
	}
	p.value(mOverloaded, overloaded)
	p.count(mAccepted, &s.Accepted)
	p.count(mJoined, &s.Joined)
	p.count(mReconnected, &s.Reconnected)
	p.count(mMessages, &s.MessagesIn, "in")
	p.count(mMessages, &s.MessagesOut, "out")
	p.value(mBytes, float64(k.BytesIn), "in")
	p.value(mBytes, float64(k.BytesOut), "out")
	p.count(mFrames, &s.StateFrames)
	p.count(mKeyframes, &s.Keyframes)
	p.value(mReduced, float64(s.Reduced.Load()))
	p.value(mRedundant, float64(s.Redundant.Load()))
	p.count(mLeft, &s.RowsLeft)
	p.count(mSkipped, &s.FramesSkipped)
	p.count(mKeyRequests, &s.KeyframeRequests)
	p.value(mLimited, float64(k.Limited))
	p.count(mErrors, &s.RowsDropped, "rows_dropped")
	p.count(mErrors, &s.Panics, "connection_panic")
	p.value(mErrors, float64(s.FarewellsDropped.Load()+k.EndingsDropped), "ending_dropped")
	p.value(mErrors, float64(k.DiagnosticsDropped), "diagnostics_dropped")
	for code, n := range s.Closes() {
		p.value(mCloses, float64(n), strconv.Itoa(int(code)))
	}
	labelled(p, mRefused, s.Refused())
	raw, deflated := s.RawBytes.Load(), s.DeflatedBytes.Load()
	p.value(mStateBytes, float64(raw), "raw")
	p.value(mStateBytes, float64(deflated), "deflated")
	ratio := 1.0
	if raw > 0 {
		ratio = float64(deflated) / float64(raw)
	}
	p.value(mRatio, ratio)
}

func (p putter) game(game string, s *loop.Stats) {
	p.count(mTicks, &s.Ticks, game)
	p.count(mDropped, &s.Dropped, game)
	p.count(mOverruns, &s.Overruns, game)
	p.count(mQuiet, &s.Quiet, game)
	p.count(mShed, &s.Shed, game)
	p.count(mAppliedI, &s.Applied, game)
	p.count(mMerged, &s.Merged, game)
	p.count(mEarly, &s.Early, game)
	p.count(mScreens, &s.Corrected, game)
	p.count(mRefusedI, &s.Late, game, "late")
	p.count(mRefusedI, &s.Duplicate, game, "duplicate")
	p.count(mRefusedI, &s.Flood, game, "flood")
	p.count(mRefusedI, &s.Sequence, game, "sequence")
	p.count(mRefusedI, &s.InboxFull, game, "inbox_full")
	p.count(mRefusedI, &s.Stale, game, "stale")
	p.count(mCommands, &s.Commands, game)
	p.value(mUndoing, float64(s.Undoing.Load())/1e9, game)
	p.count(mLostMsgs, &s.Messages, game)
	p.count(mGameErrs, &s.Panics, game, "panic")
	p.count(mGameErrs, &s.FailedSteps, game, "step_failed")
	p.count(mGameErrs, &s.Failed, game, "match_failed")
	p.count(mGameErrs, &s.RecordLost, game, "recording_lost")
	p.count(mGameErrs, &s.Notices[loop.NoticeWaits], game, "event_waits")
	p.count(mGameErrs, &s.Notices[loop.NoticeLost], game, "event_lost")
	p.count(mGameErrs, &s.Notices[loop.NoticeUnsaved], game, "save_unwritable")
	p.count(mGameErrs, &s.Notices[loop.NoticeNearLimit], game, "save_near_limit")
	p.count(mGameErrs, &s.Notices[loop.NoticeDropped], game, "save_change_dropped")
	p.count(mGameErrs, &s.Notices[loop.NoticeMisfit], game, "value_misfit")
	p.histogram(mDuration, &s.Duration, game)
	p.histogram(mLateness, &s.Lateness, game)
	p.histogram(mRelease, &s.Gate, game)
}

// histogram sends a histogram off, with counts cumulated as Prometheus wants them.
func (p putter) histogram(d *prometheus.Desc, h *loop.Histogram, game string) {
	counts, sum := h.Read()
	buckets := make(map[float64]uint64, len(loop.Buckets))
	var total uint64
	for i, n := range counts {
		total += n
		if i < len(loop.Buckets) {
			buckets[loop.Buckets[i].Seconds()] = total
		}
	}
	p <- prometheus.MustNewConstHistogram(d, total, max(0, float64(sum)/float64(time.Second)), buckets, game)
}
