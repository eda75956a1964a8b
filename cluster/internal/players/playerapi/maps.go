package playerapi

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// mapTime is how long another node has to answer with a map.
const mapTime = 2 * time.Second

type askMap struct {
	Hash string `json:"hash"`
}

// gotMap is a map; a nil Body: it is not there.
type gotMap struct {
	Body []byte `json:"body,omitempty"`
	Text bool   `json:"text,omitempty"` // it is JSON
}

// mapByHash serves what never changes under its hash, so a client that has it need not ask again. The page may have come from any node: where the
// match is on another one, that is asked.
func (a *API) mapByHash(w http.ResponseWriter, r *http.Request) {
	hash := r.PathValue("hash")
	var m gotMap
	if m.Body, m.Text = a.host.Map(hash); m.Body == nil {
		if refusal := a.limits.request(a.caller(r), r); refusal != nil { // guesses must not take up all questions
			refusal.Write(w)
			return
		}
		if m, _ = a.handleMap(r.Context(), "", askMap{hash}); m.Body == nil {
			m = a.mapElsewhere(r.Context(), hash)
		}
	}
	if m.Body == nil {
		admin.Problem(w, http.StatusNotFound, "no running match or replay uses this map")
		return
	}
	h := w.Header()
	h.Set("Cache-Control", "public, max-age=31536000, immutable")
	h.Set("ETag", `"`+hash+`"`)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Content-Type", "application/octet-stream")
	if m.Text {
		h.Set("Content-Type", "application/json")
	}
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(m.Body))
}

// mapElsewhere asks the nodes that may have it one after another, so that a map travels once.
func (a *API) mapElsewhere(ctx context.Context, hash string) (m gotMap) {
	for _, node := range a.host.MapNodes(ctx, hash) {
		in, cancel := context.WithTimeout(ctx, mapTime)
		m, _ = peers.Call(in, a.peers, node, mapMethod, askMap{hash}) // one that does not answer plays nothing either
		cancel()
		if m.Body != nil || ctx.Err() != nil {
			break
		}
	}
	return m
}

func (a *API) handleMap(_ context.Context, _ string, in askMap) (got gotMap, err error) {
	if got.Body, got.Text = a.host.Map(in.Hash); got.Body == nil {
		got.Body = a.cfg.Replays.Map(in.Hash)
		got.Text = json.Valid(got.Body)
	}
	return got, nil
}
