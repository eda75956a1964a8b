package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/overtime-server/overtime/schema"
)

const (
	indexPoll     = time.Second // within nearEnd seconds of an end that moves
	slowIndexPoll = 5 * time.Second
	nearEnd       = 6
	idleEnd       = 30 * time.Second // after which an end no longer counts as moving
	nodeGrace     = 10 * time.Second // for which a node may shed load or lack a new segment
	awayFor       = time.Minute      // then the link's own host is tried again, which may be a cache
)

// loader gets a playhead what it needs. It belongs to the game loop; each request runs on a goroutine of its own.
type loader struct {
	ctx      context.Context
	http     *http.Client
	cfg      *Config
	backoff  backoff
	links    []string      // the given one, and its alternatives
	link     string        // in use
	switched time.Duration // to that one
	query    string        // asks for segments whose fields have the names that the program knows
	end      float64       // of the viewpoint
	moved    time.Duration // when that last changed
	index    download
	polled   time.Duration        // when the index last came; 0 before
	segments map[string]*download // by path
}

// download is the attempts to get one index or segment.
type download struct {
	result chan downloaded // nil between two attempts
	cancel context.CancelFunc
	link   string

	err      error // of the last attempt
	final    bool  // no other follows
	failures int
	failedAt time.Duration // the first
	retryAt  time.Duration
}

// update hands over what has arrived, and starts or cancels requests.
func (l *loader) update(h *playhead, now time.Duration) {
	if now-l.switched > awayFor {
		l.link = l.links[0]
	}
	if _, end, _ := h.bounds(); end != l.end {
		l.end, l.moved = end, now
	}
	wait := slowIndexPoll
	if l.end-h.position < nearEnd && now-l.moved < idleEnd {
		wait = indexPoll
	}
	if l.polled == 0 || h.index.Live && now-l.polled >= wait {
		if got, ok := l.poll(&l.index, nil, false, now); ok {
			l.polled, l.links = now, l.links[:1]
			h.setIndex(got.index)
			if served := got.index.GameVersion; served != 0 {
				l.query = fmt.Sprint("?version=", cmp.Or(l.cfg.ClientVersion, served))
			}
			for _, link := range got.index.Alternatives {
				if !slices.Contains(l.links, link) {
					l.links = append(l.links, link)
				}
			}
		}
	}
	missing := slices.DeleteFunc(h.missing(), func(s segment) bool { return l.outdated(&s) })
	for path, d := range l.segments {
		if !slices.ContainsFunc(missing, func(s segment) bool { return s.path() == path }) {
			d.cancel()
			delete(l.segments, path)
		}
	}
	for _, s := range missing {
		path := s.path()
		if l.segments[path] == nil {
			l.segments[path] = &download{}
		}
		if got, ok := l.poll(l.segments[path], &s, h.index.Live, now); ok {
			h.load(path, got.records)
			delete(l.segments, path)
		}
	}
}

func (l *loader) outdated(s *segment) bool { return l.cfg.ClientVersion < s.span.MinClient }

// poll starts an attempt if one is due, and returns a successful one. With mayBeEarly it also retries status 404,
// because the nodes of a running match may briefly disagree about its segments.
func (l *loader) poll(d *download, s *segment, mayBeEarly bool, now time.Duration) (got downloaded, ok bool) {
	if d.result == nil && !d.final && now >= d.retryAt {
		ctx, cancel := context.WithCancel(l.ctx)
		result, link := make(chan downloaded, 1), l.link
		d.result, d.cancel, d.link = result, cancel, link
		query := l.query
		go func() {
			defer cancel()
			result <- fetchReplay(ctx, l.http, link, query, s)
		}()
	}
	select {
	case got = <-d.result:
	default:
		return got, false
	}
	if got.err == nil {
		*d = download{}
		return got, true
	}
	if d.failures++; d.failures == 1 {
		d.failedAt = now
	}
	d.result, d.err, d.retryAt = nil, got.err, now+l.backoff.wait(d.failures)
	recent := now-d.failedAt < nodeGrace
	switch refused, _ := errors.AsType[*ServerError](d.err); {
	case errors.Is(d.err, ErrReplayDamaged) || errors.Is(d.err, errReplayIndex):
		d.final = true
	case now-d.failedAt > l.cfg.GiveUp:
		d.final, d.err = true, fmt.Errorf("%w: %w", ErrGaveUp, d.err)
	case refused != nil && refused.Status < http.StatusInternalServerError:
		d.final = refused.Retry == 0 && !(mayBeEarly && recent && refused.Status == http.StatusNotFound)
		d.retryAt += refused.Retry
	case refused != nil && refused.Status == http.StatusServiceUnavailable && refused.Type != "" && recent:
		d.retryAt += refused.Retry
	case l.link == d.link:
		l.link, l.switched = l.links[(slices.Index(l.links, l.link)+1)%len(l.links)], now
	}
	return got, false
}

// obstacle returns the failure that playback has to wait for. So all before a bad segment can be watched.
func (l *loader) obstacle(h *playhead) (final bool, err error) {
	needed := h.needed()
	switch _, end, _ := h.bounds(); {
	case len(needed) > 0 && l.outdated(&needed[0]):
		return true, &CloseError{schema.CloseVersion, "this client is too old for the replay: update it"}
	case len(needed) > 0 && !needed[0].loaded:
		if d := l.segments[needed[0].path()]; d != nil {
			return d.final, d.err
		}
	case !h.showing && l.polled != 0 && !h.index.Live && (len(needed) == 0 || h.empty):
		detail := fmt.Sprintf("the replay has nothing from the viewpoint %q", h.viewpoint)
		return true, &ServerError{Status: http.StatusNotFound, Type: "no-replay", Detail: detail}
	case !h.showing || h.position >= end:
		return l.index.final, l.index.err
	}
	return false, nil
}
