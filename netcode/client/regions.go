package client

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// A Region is a group of nodes in one location, with the player's distance to it.
type Region struct {
	Name    string
	Latency time.Duration // the round-trip time; a minute if the region did not answer
}

const (
	probes        = 3               // for each region; the first includes the handshakes
	probeTime     = 2 * time.Second // for all of them
	unreachable   = time.Minute     // the latency of a region that does not answer
	measuredFor   = 10 * time.Minute
	incompleteFor = time.Minute // instead of measuredFor, if a region did not answer
)

// A measurement is never modified, so copies of a Server may share it.
type measurement struct {
	latency map[string]int64 // ms
	expires time.Time
}

// Regions measures the latency to each region, and returns them with the nearest first. That takes up to two seconds.
// The list is empty if the server has nothing to choose from. It is for a menu that sets Server.Region: the calls that
// find a match measure by themselves.
func (s *Server) Regions(ctx context.Context) ([]Region, error) {
	var answer struct{ Regions []struct{ Name, URL string } }
	visitor := Server{URL: s.URL, HTTP: s.HTTP}
	err := visitor.call(ctx, http.MethodGet, "v1/regions", nil, &answer)
	if e, ok := errors.AsType[*ServerError](err); err != nil && (!ok || e.Status != http.StatusNotFound) {
		return nil, err
	}
	regions := make([]Region, len(answer.Regions))
	var all sync.WaitGroup
	for i, r := range answer.Regions {
		all.Go(func() { regions[i] = Region{r.Name, probe(ctx, cmp.Or(s.HTTP, http.DefaultClient), r.URL)} })
	}
	all.Wait()
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	latency, lasts := map[string]int64{}, measuredFor
	for _, r := range regions {
		latency[r.Name] = r.Latency.Round(time.Millisecond).Milliseconds()
		if r.Latency == unreachable {
			lasts = incompleteFor
		}
	}
	s.measured = &measurement{latency, time.Now().Add(lasts)}
	slices.SortStableFunc(regions, func(a, b Region) int { return cmp.Compare(a.Latency, b.Latency) })
	return regions, nil
}

// probe returns the shortest round trip to a URL.
func probe(ctx context.Context, c *http.Client, url string) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	separator := "?"
	if strings.Contains(url, "?") {
		separator = "&"
	}
	best := unreachable
	for range probes {
		uncached := url + separator + "t=" + strconv.FormatUint(rand.Uint64(), 36)
		r, err := http.NewRequestWithContext(ctx, http.MethodGet, uncached, nil)
		if err != nil || ctx.Err() != nil {
			break
		}
		began := time.Now()
		resp, err := c.Do(r)
		if err != nil {
			continue
		}
		if resp.StatusCode == http.StatusOK {
			best = min(best, time.Since(began))
		}
		_, _ = io.Copy(io.Discard, io.LimitReader(resp.Body, answerMost)) // so that the connection is kept
		resp.Body.Close()
	}
	return best
}

// latency returns the last measurement, or nil if it has expired.
func (s *Server) latency() map[string]int64 {
	if s.measured == nil || time.Now().After(s.measured.expires) {
		return nil
	}
	return s.measured.latency
}

// chosenLatency returns the latency to s.Region. Like the server, it ignores the case of the name.
func (s *Server) chosenLatency() (ms int64, known bool) {
	for name, ms := range s.latency() {
		if strings.EqualFold(name, s.Region) {
			return ms, true
		}
	}
	return 0, false
}

// nearby sends a request that the server places by latency, and measures the regions if the server asks for that.
// Latencies that body has already are sent as they are. Only a queue uses the latency of a chosen region, so only then
// is that measured first.
func (s *Server) nearby(ctx context.Context, forQueue bool, body map[string]any,
	send func(body map[string]any) error) error {
	if body["latency_ms"] != nil {
		return send(body)
	}
	try := func(latency map[string]int64, canMeasure bool) error {
		extended := maps.Clone(body)
		if len(latency) > 0 {
			extended["latency_ms"] = latency
		}
		if canMeasure {
			extended["can_measure"] = true
		}
		return send(extended)
	}
	if s.Region != "" {
		if _, known := s.chosenLatency(); forQueue && !known {
			if _, _ = s.Regions(ctx); ctx.Err() != nil {
				return ctx.Err()
			}
		}
		ms, _ := s.chosenLatency() // 0 if it cannot be measured
		return try(map[string]int64{s.Region: ms}, false)
	}
	err := try(s.latency(), true)
	if e, ok := errors.AsType[*ServerError](err); !ok || e.Type != "regions-unmeasured" {
		return err
	}
	if _, err := s.Regions(ctx); ctx.Err() != nil {
		return ctx.Err()
	} else if err != nil {
		return send(body)
	}
	return try(s.latency(), false)
}
