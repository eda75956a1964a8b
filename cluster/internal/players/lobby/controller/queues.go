package controller

import (
	"net/http"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

// QueueInfo is what the API shows of a queue.
type QueueInfo struct {
	Queue    string  `json:"queue"`
	Game     string  `json:"game" doc:"the configured game; empty if tickets choose it"`
	Waiting  int     `json:"waiting" min:"0" doc:"tickets"`
	Players  int     `json:"players" min:"0" doc:"players in the waiting tickets"`
	Proposed int     `json:"proposed" min:"0" doc:"tickets whose match is being created"`
	Filling  int     `json:"filling" min:"0" doc:"running matches that are waiting for backfill"`
	LongestS float64 `json:"longest_s" min:"0" doc:"longest wait of a ticket, in seconds"`
	Problem  string  `json:"problem,omitempty" doc:"why the last match could not be created"`

	Accepting int `json:"accepting" min:"0" doc:"tickets in a ready check"`
	Delayed   int `json:"delayed" min:"0" doc:"waiting tickets that serve a leaver_wait"`
}

type listQueuesIn struct {
	After string `query:"after" max:"64" doc:"cursor: next of the previous page"`
	Limit int    `query:"limit" min:"1" max:"1000" default:"100"`
}

type queueList struct {
	Queues []QueueInfo `json:"queues"`
	Next   string      `json:"next,omitempty" doc:"cursor of the next page: pass it as after"`
}

// Routes are the operations of the admin API about queues.
func (c *Controller) Routes() []admin.Route {
	return []admin.Route{
		admin.Op("listQueues", "GET /v1/queues", http.StatusOK, "List the queues that have tickets, sorted by name",
			c.listQueues).
			Fails(vocab.ErrDraining, vocab.ErrUnreachable),
	}
}

func (c *Controller) listQueues(call *admin.Call, in listQueuesIn) (queueList, error) {
	out := queueList{Queues: []QueueInfo{}}
	got, err := c.List(call, List{After: in.After, Limit: in.Limit})
	for _, q := range got.Queues {
		out.Queues = append(out.Queues, QueueInfo{
			Queue: q.Queue, Game: q.Game, Waiting: q.Waiting, Players: q.Players, Proposed: q.Proposed, Filling: q.Backfills,
			LongestS: float64(q.Longest.Milliseconds()) / 1000, Problem: q.Problem,
			Accepting: q.Accepting, Delayed: q.Delayed,
		})
	}
	if n := len(got.Queues); got.More && n > 0 {
		out.Next = got.Queues[n-1].Queue
	}
	return out, err
}
