package store

import (
	"maps"
	"slices"
)

// A player is provisional in a queue until they have had establishedAfter rated rounds. New accounts cost nothing, so
// only a round between established players raises a rating above the ceiling.
const (
	establishedAfter   = 5
	provisionalCeiling = 1150
)

// Skill is a player's rating in a queue, and the number of rounds that it is from.
type Skill struct {
	Rating
	Rounds int
}

func (s Skill) provisional() bool { return s.Rounds < establishedAfter }

// Rerating is what a round does to one of the players of its teams.
type Rerating struct {
	Before, After Skill
	Reason        Reason // why their rating stays as it is, or Rated
	Unrated       bool   // they are in Result.Unrated, so After is Before

	side int // from 1
}

// Reratings returns what a result does, by owner. owners has the owner of each of its ids, skills the owners who have
// been rated before, and banned those who are banned. It is a pure function.
func (r *Result) Reratings(owners map[string]string, skills map[string]Skill,
	banned map[string]bool) map[string]Rerating {
	sides, ratings := r.sides(owners)
	if len(sides) < 2 {
		return nil
	}
	out, ownerOf := map[string]Rerating{}, map[*Rating]string{}
	for id, x := range ratings {
		if skill, known := skills[id]; known {
			*x = skill.Rating
		}
		ownerOf[x] = id
	}
	established, cheats := make([]int, len(sides)+1), map[int]bool{} // by side; established[0] is the sum
	for k, s := range sides {
		for _, x := range slices.Concat(s.stayed, s.left) {
			id := ownerOf[x]
			out[id] = Rerating{Before: Skill{*x, skills[id].Rounds}, side: k + 1}
			if cheats[k+1] = cheats[k+1] || banned[id]; !skills[id].provisional() {
				established[0]++
				established[k+1]++
			}
		}
	}
	rate(sides, tau)
	spared := map[string]bool{}
	for _, id := range r.Spared {
		spared[owners[id]] = true
	}
	for id, x := range out {
		x.After = Skill{*ratings[id], x.Before.Rounds + 1}
		if free := max(x.Before.Mu, provisionalCeiling); x.Before.provisional() {
			x.After.Mu = min(x.After.Mu, free)
		} else if x.After.Mu > free { // in proportion to the opponents who are established
			own := sides[x.side-1]
			opponents := len(ratings) - len(own.stayed) - len(own.left)
			x.After.Mu = free + (x.After.Mu-free)*float64(established[0]-established[x.side])/float64(opponents)
		}
		switch change := x.After.Mu - x.Before.Mu; {
		case len(banned) > 0 && owedToCheating(change, cheats[x.side]):
			x.After.Rating, x.Reason = x.Before.Rating, Annulled
		case spared[id] && change < 0:
			x.After.Rating, x.Reason = x.Before.Rating, Spared
		}
		out[id] = x
	}
	for _, x := range r.Unrated {
		if was, inTeam := out[owners[x.Player]]; inTeam {
			out[owners[x.Player]] = Rerating{was.Before, was.Before, x.Reason, true, was.side}
		}
	}
	return out
}

// owedToCheating reports whether a change of rating is undone because a player of the round is banned: the gains of
// their side are, and the losses of the others.
func owedToCheating(change float64, onTheirSide bool) bool {
	return onTheirSide && change > 0 || !onTheirSide && change < 0
}

// ratingWrites also returns the owners who have a rating in the queue already.
func (c *conn) ratingWrites(r *Result, owners map[string]string) (writes []insertion, skills map[string]Skill) {
	var reratings map[string]Rerating
	annulled := new(bool)
	if len(r.Teams) > 1 {
		var banned map[string]bool
		annulled, banned = c.queueCheating(r, owners)
		skills = c.skills(r.Queue, slices.Collect(maps.Values(owners)))
		reratings = r.Reratings(owners, skills, banned)
	}
	var changes []playerChange
	for _, x := range r.Unrated {
		changes = append(changes, playerChange{RatingChange: RatingChange{Round: r.Round, Reason: x.Reason},
			match: r.Match, player: x.Player, side: reratings[owners[x.Player]].side, deleted: r.deleted[x.Player]})
	}
	maps.DeleteFunc(reratings, func(_ string, x Rerating) bool { return x.Unrated })
	for id, owner := range owners {
		if x, rated := reratings[owner]; rated {
			if *annulled {
				x.Reason = Annulled
			}
			changes = append(changes, playerChange{RatingChange{r.Round, x.Reason, x.Before.points(), x.After.points()},
				r.Match, id, r.Queue, x.side, x.After.Mu - x.Before.Mu, r.deleted[id]})
		}
	}
	writes = []insertion{insertRatingChanges(changes)}
	if *annulled {
		return writes, skills
	}
	var rows, scores [][]any
	at := now()
	for id, x := range reratings {
		rows = append(rows, []any{id, r.Queue, x.After.Mu, x.After.Sigma, 1})
		scores = append(scores, r.scoreRow(id, RatingBoard(r.Queue), int64(x.After.points()), at))
	}
	return append(writes, insertion{`INSERT INTO overtime_ratings AS r (player, queue, mu, sigma, rounds)`, rows,
		`ON CONFLICT (player, queue) DO UPDATE SET mu = excluded.mu, sigma = excluded.sigma, rounds = r.rounds + 1`},
		insertion{insertScores, scores, setScore}), skills
}

// skills returns those of some players who have been rated in a queue. It runs the queued statements first.
func (c *conn) skills(queue string, players []string) map[string]Skill {
	skills := map[string]Skill{}
	for ids := range slices.Chunk(players, insertBatch) {
		var id string
		var x Skill
		c.each(`SELECT player, mu, sigma, rounds FROM overtime_ratings
			WHERE queue = $1 AND player IN (`+parameters(2, len(ids))+`)`,
			append([]any{queue}, values(ids)...), []any{&id, &x.Mu, &x.Sigma, &x.Rounds}, func() { skills[id] = x })
	}
	return skills
}
