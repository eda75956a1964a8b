package admin

import (
	"cmp"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
)

type nodePath struct {
	ID string `path:"id" min:"1" max:"64" doc:"node id"`
}

type listNodesIn struct {
	After string `query:"after" max:"64" doc:"cursor: next of the previous page"`
	Limit int    `query:"limit" min:"1" max:"1000" default:"100"`
}

type nodeList struct {
	Nodes []vocab.NodeInfo `json:"nodes"`
	Next  string           `json:"next,omitempty" doc:"cursor of the next page: pass it as after"`
}

type listResultsIn struct {
	After string `query:"after" max:"80" pattern:"^(|[0-9]{1,15}[.][!-~]{0,64})$" doc:"cursor: next of the previous page, or a Unix time in ms followed by a dot"`
	Limit int    `query:"limit" min:"1" max:"1000" default:"100"`
	Game  string `query:"game" max:"64"`
}

type resultList struct {
	Results []vocab.Match `json:"results"`
	Next    string        `json:"next,omitempty" doc:"cursor of the next page: pass it as after"`
	Last    string        `json:"last" doc:"cursor to poll for later results; clock skew between nodes can put a later result before it"`
	Missing []string      `json:"missing,omitempty" doc:"nodes that did not respond; their results are omitted"`
}

func (s *Server) nodeRoutes() []Route {
	return []Route{
		Op("listNodes", "GET /v1/nodes", http.StatusOK, "List nodes, sorted by id", s.listNodes),
		Op("getNode", "GET /v1/nodes/{id}", http.StatusOK, "Get a node", s.getNode).Fails(vocab.ErrNoNode),
		Op("drainNode", "POST /v1/nodes/{id}/drain", http.StatusAccepted,
			"Drain a node: migrate its matches and accept no new ones", s.drain).
			Fails(vocab.ErrNoNode, vocab.ErrUnreachable),
		Op("listResults", "GET /v1/results", http.StatusOK,
			"List recently ended matches, sorted by end time and id, up to 1,000 per node", s.listResults).asList(),
	}
}

func (s *Server) listNodes(_ *Call, in listNodesIn) (nodeList, error) {
	answer := nodeList{Nodes: []vocab.NodeInfo{}}
	limit := pageSize(in.Limit)
	for _, n := range s.cfg.Node.Nodes() {
		if n.ID <= in.After {
			continue
		}
		if len(answer.Nodes) == limit {
			answer.Next = answer.Nodes[limit-1].ID
			break
		}
		answer.Nodes = append(answer.Nodes, n)
	}
	return answer, nil
}

func (s *Server) getNode(_ *Call, in nodePath) (vocab.NodeInfo, error) {
	for _, n := range s.cfg.Node.Nodes() {
		if n.ID == in.ID {
			return n, nil
		}
	}
	return vocab.NodeInfo{}, vocab.ErrNoNode
}

func (s *Server) drain(c *Call, in nodePath) (Nothing, error) {
	return Nothing{}, s.cfg.Node.Drain(c, in.ID)
}

func (s *Server) listResults(c *Call, in listResultsIn) (resultList, error) {
	q := vocab.ResultQuery{Limit: pageSize(in.Limit), Game: in.Game}
	if at, id, ok := strings.Cut(in.After, "."); ok {
		q.After, _ = strconv.ParseInt(at, 10, 64) // its pattern was checked
		q.AfterID = id
	}
	list, more, silent := s.cfg.Node.Results(c, q)
	answer := resultList{Results: list, Missing: silent, Last: cmp.Or(in.After, "0.")}
	if list == nil {
		answer.Results = []vocab.Match{}
	}
	if last := len(list) - 1; last >= 0 {
		answer.Last = fmt.Sprintf("%d.%s", list[last].Ended.UnixMilli(), list[last].ID)
	}
	if more {
		answer.Next = answer.Last
	}
	return answer, nil
}
