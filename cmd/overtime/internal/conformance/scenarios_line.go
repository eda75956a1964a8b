package conformance

import "net/http"

var lineScenarios = []Scenario{
	{Name: "line", About: "waits in line at a full server, and reports its position", run: waitInLine},
}

func waitInLine(t *trial) {
	r := t.single(nodeConfig{MaxMatches: 1}, 0) // quickplay may not enter that match
	d := t.start(task{Server: r.owner.Players, Feature: "line"})
	t.await("the client did not keep reporting position 1", func() bool {
		return len(d.events["waiting"]) >= 2 && d.last("waiting").Value == 1.0
	})
	req, err := http.NewRequestWithContext(t.ctx, http.MethodDelete, r.owner.Admin+"/v1/matches/"+r.match, nil)
	t.must(err)
	resp, err := http.DefaultClient.Do(req)
	t.must(err)
	t.must(resp.Body.Close())
	d.awaitPlaying("the client did not enter a match once the server had room")
}
