package results

import (
	"context"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// Nodes are the other nodes of a cluster as a Store needs them.
func Nodes(p *peers.Peers) Peers { return nodes{p} }

type nodes struct{ *peers.Peers }

func (p nodes) Alive(node string) bool { return p.Status(node) < peers.Dead }

func (p nodes) Others() (stay, leave []string) {
	for _, x := range p.Peers.Nodes() {
		switch {
		case x.ID == p.ID() || x.State != member.Alive:
		case x.Load.Draining:
			leave = append(leave, x.ID)
		default:
			stay = append(stay, x.ID)
		}
	}
	return stay, leave
}

func (p nodes) Staying() (ids []string) {
	for _, x := range p.Peers.Staying() {
		ids = append(ids, x.ID)
	}
	return ids
}

func (p nodes) Keep(ctx context.Context, node string, b Backup) error {
	_, err := peers.Call(ctx, p.Peers, node, keepMethod, b)
	return err
}

func (p nodes) Delivered(ctx context.Context, node string, d Delivered) error {
	_, err := peers.Call(ctx, p.Peers, node, deliveredMethod, d)
	return err
}

func (p nodes) Real(ctx context.Context, matches []string) []Backup {
	parts, _ := peers.CallAll(ctx, p.Peers, realMethod, matches) // silent nodes are asked the next time
	return slices.Concat(parts...)
}

func (p nodes) Results(ctx context.Context, q vocab.ResultQuery) (pages []Page, silent []string) {
	return peers.CallAll(ctx, p.Peers, listMethod, q)
}

// Methods are what other nodes may call of this one.
func (s *Store) Methods(self string) []peers.Handler {
	return []peers.Handler{
		peers.Handle(listMethod, func(_ context.Context, _ string, q vocab.ResultQuery) (Page, error) {
			return s.Page(q), nil
		}),
		peers.Handle(realMethod, func(_ context.Context, _ string, matches []string) ([]Backup, error) {
			return s.Real(matches), nil
		}),
		peers.Handle(deliveriesMethod, func(_ context.Context, _ string, in listDeliveriesIn) ([]Delivery, error) {
			return s.deliveries(self, in), nil
		}),
		peers.Handle(keepMethod, func(_ context.Context, from string, b Backup) (peers.Nothing, error) {
			return peers.Nothing{}, s.Keep(from, b)
		}),
		peers.Handle(deliveredMethod, func(_ context.Context, from string, d Delivered) (out peers.Nothing, err error) {
			s.Delivered(from, d)
			return out, nil
		}),
	}
}
