package saves

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// A ledger cannot be divided, and may exceed what one call to another node carries. Its file is then copied in parts.
// A node sends one such file at a time.

const (
	maxCopyBytes = 256 << 20        // of such a file
	lastPartTime = 10 * time.Second // in which the other node also decodes and stores it
)

// filePart has up to copyBytes of the file of a write.
type filePart struct {
	Offset int    `json:"offset"`
	Data   []byte `json:"data"`
	Digest string `json:"digest,omitempty"` // of the file, in its last part
}

func digestOf(file []byte) string { return fmt.Sprintf("%x", sha256.Sum256(file)) }

func (s *Service) copyInParts(ctx context.Context, node string, w write) error {
	if err := s.copying.Acquire(ctx, lastPartTime); err != nil {
		return err
	}
	defer s.copying.Release()
	file, err := w.encode()
	if len(file) > maxCopyBytes {
		return fmt.Errorf("the write has %d bytes, the maximum is %d", len(file), maxCopyBytes)
	}
	for at := 0; at < len(file) && err == nil; at += copyBytes {
		part, limit := filePart{Offset: at, Data: file[at:min(at+copyBytes, len(file))]}, peers.CallTime
		if at+copyBytes >= len(file) {
			part.Digest, limit = digestOf(file), lastPartTime
		}
		_, err = peers.CallWithin(ctx, limit, s.cfg.Peers, node, keepPartMethod, part)
	}
	return err
}

func (s *Service) handleKeepPart(ctx context.Context, from string, part filePart) (out peers.Nothing, err error) {
	var file []byte
	s.parts.update(from, func(earlier []byte) []byte {
		if part.Offset == 0 {
			earlier = nil
		}
		if part.Offset != len(earlier) || len(earlier)+len(part.Data) > maxCopyBytes {
			err = errors.New("a part of a write is out of order, or beyond its size limit")
			return nil
		}
		file = append(earlier, part.Data...)
		if part.Digest != "" {
			return nil
		}
		return file
	})
	if err != nil || part.Digest == "" {
		return out, err
	}
	w, ok := decodeWrite(file)
	if !ok || digestOf(file) != part.Digest { // a call that had timed out may have come in between
		return out, errors.New("the parts of a write do not belong together")
	}
	return s.handleKeep(ctx, from, []write{w})
}
