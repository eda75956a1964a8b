package host

import (
	"context"
	"errors"
	"sync"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/game/loop"
)

// announceRequest asks a node to tell the players of a match, or of all its matches, something.
type announceRequest struct {
	Match string `json:"match,omitempty"`
	Text  string `json:"text"`
}

// announceResponse is who was told, and which matches a node was just handing over: nobody in them was told.
type announceResponse struct {
	vocab.Told
	Moving []string `json:"moving,omitempty"`
}

// handleAnnounce tells players something. Of all matches, those that end or are too busy right now are left out.
func (h *Host) handleAnnounce(ctx context.Context, _ string, in announceRequest) (got announceResponse, err error) {
	if in.Match != "" {
		m, err := h.Find(in.Match)
		if err == nil {
			err = m.Commit(ctx, func() error { return m.Match.Announce(in.Text) })
		}
		if err == nil {
			got.Matches, got.Players = 1, len(m.Info().Present)
		}
		return got, err
	}
	for _, m := range h.All() {
		shut, err := m.gate.pass(func() error { return m.Match.Announce(in.Text) })
		switch {
		case shut != nil, errors.Is(err, loop.ErrOver) && m.Moved():
			got.Moving = append(got.Moving, m.ID())
		case err == nil:
			got.Matches++
			got.Players += len(m.Info().Present)
		}
	}
	return got, nil
}

// Announce implements admin.Node.
func (h *Host) Announce(ctx context.Context, to vocab.Audience, text string) (told vocab.Told, err error) {
	ctx, cancel := context.WithTimeout(ctx, peers.CallTime)
	defer cancel()
	nodes := []string{to.Node}
	switch {
	case to.Match != "":
		return h.announceIn(ctx, to.Match, text)
	case to.Node == "":
		nodes = append(h.cfg.Peers.Others(), h.cfg.Peers.ID())
	default:
		if _, ok := h.cfg.Peers.Node(to.Node); !ok {
			return told, vocab.ErrNoNode
		}
	}
	parts := make([]vocab.Told, len(nodes))
	errs := make([]error, len(nodes))
	var asked sync.WaitGroup
	for i, node := range nodes {
		asked.Go(func() { parts[i], errs[i] = h.announceOn(ctx, node, text) })
	}
	asked.Wait()
	if to.Node != "" {
		return parts[0], errs[0]
	}
	for i := range nodes {
		told.Matches += parts[i].Matches
		told.Players += parts[i].Players
		if errs[i] != nil {
			told.Missing = append(told.Missing, nodes[i])
		}
	}
	return told, nil
}

// announceIn tells everybody in a match something, wherever it is by now.
func (h *Host) announceIn(ctx context.Context, match, text string) (vocab.Told, error) {
	got, err := routing.CallOwner(ctx, h.cfg.Router, match, announceMethod, announceRequest{match, text})
	if errors.Is(err, vocab.ErrNotFound) {
		if _, unknown := h.cfg.Router.Owner(ctx, match); unknown == nil {
			err = vocab.ErrOver
		}
	}
	return got.Told, err
}

// announceOn tells everybody in a node's matches something, also in those that are just leaving it.
func (h *Host) announceOn(ctx context.Context, node, text string) (vocab.Told, error) {
	got, err := peers.Call(ctx, h.cfg.Peers, node, announceMethod, announceRequest{Text: text})
	told := make([]vocab.Told, len(got.Moving))
	var asked sync.WaitGroup
	for i, match := range got.Moving {
		asked.Go(func() { told[i], _ = h.announceIn(ctx, match, text) }) // one that ends meanwhile is left out
	}
	asked.Wait()
	for _, x := range told {
		got.Matches += x.Matches
		got.Players += x.Players
	}
	return got.Told, err
}
