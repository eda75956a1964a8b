package client

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/url"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/schema"
)

const (
	maxSegment   = 64 << 20 // bytes
	recordHeader = 8
)

var errReplayIndex = errors.New("client: the link does not lead to a valid replay")

// downloaded is the outcome of one request for an index or a segment.
type downloaded struct {
	index   replayIndex
	records []record
	err     error
}

// fetchReplay gets and checks a segment with a query, or the index if s is nil.
func fetchReplay(ctx context.Context, c *http.Client, link, query string, s *segment) (d downloaded) {
	if s != nil {
		link += s.path() + query
	}
	body, err := get(ctx, c, link)
	switch {
	case err != nil:
		d.err = err
	case s == nil:
		if json.Unmarshal(body, &d.index) != nil || slices.ContainsFunc(d.index.Spans, replaySpan.invalid) {
			d.err = errReplayIndex
		}
	default:
		if d.records, err = readSegment(body, s); err != nil {
			d.err = damagedAt(s.from(), err)
		}
	}
	return d
}

func (s replaySpan) invalid() bool {
	return s.First == 0 || s.Last < s.First || s.Last == math.MaxUint32 || s.Hz == 0 || s.Length == 0 ||
		s.At < 0 || s.At > math.MaxUint32
}

func damagedAt(position float64, cause error) error {
	return fmt.Errorf("%w at %.0f s: %w", ErrReplayDamaged, position, cause)
}

func get(ctx context.Context, c *http.Client, address string) ([]byte, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, errReplayIndex
	}
	resp, err := c.Do(r)
	if failed, ok := errors.AsType[*url.Error](err); ok {
		err = failed.Err // without the token
	}
	if err != nil {
		return nil, fmt.Errorf("the server is not responding: %w", err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxSegment))
	if err != nil {
		return nil, fmt.Errorf("the server is not responding: %w", err)
	}
	if resp.StatusCode == http.StatusOK {
		return body, nil
	}
	switch refused := refusal(resp, body, notResponding); refused.Type {
	case "replay-damaged":
		return nil, fmt.Errorf("%w: %w", ErrReplayDamaged, refused)
	case "cannot-draw":
		return nil, fmt.Errorf("%w: %w", ErrCannotDraw, refused)
	default:
		return nil, refused
	}
}

func readSegment(compressed []byte, s *segment) (records []record, err error) {
	z, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		return nil, err
	}
	rest, err := io.ReadAll(io.LimitReader(z, maxSegment+1)) // the reader checks the CRC and the size
	if err != nil {
		return nil, err
	}
	if len(rest) > maxSegment {
		return nil, errors.New("the segment is too large")
	}
	for previous := s.first; len(rest) > 0; {
		if len(rest) < recordHeader || binary.LittleEndian.Uint32(rest[4:]) > uint32(len(rest)-recordHeader) {
			return nil, errors.New("a record is cut off")
		}
		tick, end := binary.LittleEndian.Uint32(rest), recordHeader+binary.LittleEndian.Uint32(rest[4:])
		m, err := schema.VerifyServer(rest[recordHeader:end:end])
		if err != nil {
			return nil, err
		}
		if tick < previous || tick > s.last || len(records) == 0 && m.Welcome(nil) == nil {
			return nil, errors.New("a record is out of order")
		}
		records = append(records, record{tick, m, schema.IsFrame(&m) && game.Channel(m.Channel()) == game.All})
		previous, rest = tick, rest[end:]
	}
	return records, nil
}
