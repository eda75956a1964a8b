package admin

import "github.com/overtime-server/overtime/cluster/internal/base/vocab"

var (
	mPublished      = counter("publications_total", "Publications that have left a match.", "game")
	mPublishRefused = counter("publications_refused_total",
		"Publications of game logic that were refused, by reason.", "game", "reason")
	mServerPublished = counter("server_publications_total",
		"Publications of the server's own code: published, or refused as format, invalid or rate.", "outcome")
	mPublishSent    = counter("publications_sent_total", "Publications that other nodes have taken from this one.")
	mPublishBatches = counter("publication_batches_total", "Batches in which they have taken them.")
	mPublishDropped = counter("publications_dropped_total",
		"Publications that were dropped on their way to a node's matches, by reason.", "reason")

	mDelivered    = counter("topic_deliveries_total", "Publications that a match's handler has got.", "game")
	mDeliveryLost = counter("topic_deliveries_lost_total",
		"Publications that a match has lost, by reason.", "game", "reason")
	mTopicKeys   = gauge("topic_keys", "Keys of topics that this node's matches hear.")
	mKeysIgnored = counter("topic_keys_ignored_total",
		"Keys that a match has listed, and does not hear: too many, invalid, or without a handler.", "game")
)

func (p putter) topics(k *vocab.Counters) {
	p.value(mTopicKeys, float64(k.Topics.Keys))
	p.value(mPublishSent, float64(k.Topics.Sent))
	p.value(mPublishBatches, float64(k.Topics.Batches))
	labelled(p, mServerPublished, k.Topics.Server)
	labelled(p, mPublishDropped, k.Topics.Dropped)
	for game, s := range k.Games {
		p.count(mPublished, &s.Topics.Published, game)
		p.count(mDelivered, &s.Topics.Delivered, game)
		p.count(mKeysIgnored, &s.Topics.Ignored, game)
		for reason, n := range s.Topics.Refused() {
			p.value(mPublishRefused, float64(n), game, reason)
		}
		for reason, n := range s.Topics.Lost() {
			p.value(mDeliveryLost, float64(n), game, reason)
		}
	}
}
