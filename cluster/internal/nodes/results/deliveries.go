package results

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// Delivery is a result that the webhook's receiver has not taken yet.
type Delivery struct {
	Match  string    `json:"match_id"`
	Node   string    `json:"node" doc:"node that retries the delivery"`
	Tries  int       `json:"tries" min:"1" doc:"number of failed attempts"`
	Reason string    `json:"reason" doc:"why the last attempt failed"`
	Next   time.Time `json:"next_try" doc:"earliest time of the next attempt"`
}

type listDeliveriesIn struct {
	After string `query:"after" max:"64" doc:"cursor: next of the previous page"`
	Limit int    `query:"limit" min:"1" max:"1000" default:"100"`
}

type deliveryList struct {
	Deliveries []Delivery `json:"deliveries"`
	Next       string     `json:"next,omitempty" doc:"cursor of the next page: pass it as after"`
	Missing    []string   `json:"missing,omitempty" doc:"nodes that did not respond"`
}

// Routes are the calls of the admin API about results that were not delivered by any of the nodes.
func Routes(nodes *peers.Peers) []admin.Route {
	return []admin.Route{
		admin.Op("listDeliveries", "GET /v1/deliveries",
			http.StatusOK, "List the failed webhook deliveries of all nodes, sorted by match",
			func(c *admin.Call, in listDeliveriesIn) (deliveryList, error) {
				return listDeliveries(c, nodes, in), nil
			}),
	}
}

// deliveries answers another node, or this one: one more than is asked for, where there is more.
func (s *Store) deliveries(node string, in listDeliveriesIn) (list []Delivery) {
	for _, x := range s.Failing(in.After, in.Limit+1) {
		list = append(list, Delivery{x.Match, node, x.Tries, x.Reason, x.Next.UTC().Round(time.Millisecond)})
	}
	return list
}

func listDeliveries(ctx context.Context, nodes *peers.Peers, in listDeliveriesIn) deliveryList {
	if in.Limit == 0 {
		in.Limit = 100
	}
	parts, silent := peers.CallAll(ctx, nodes, deliveriesMethod, in)
	list := slices.Concat(parts...)
	slices.SortFunc(list, func(a, b Delivery) int { return strings.Compare(a.Match, b.Match) })
	list = slices.CompactFunc(list, func(a, b Delivery) bool { return a.Match == b.Match })
	out := deliveryList{Deliveries: append([]Delivery{}, list[:min(in.Limit, len(list))]...), Missing: silent}
	if len(list) > in.Limit {
		out.Next = list[in.Limit-1].Match
	}
	return out
}
