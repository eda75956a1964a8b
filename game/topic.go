package game

// Limits of topics. In the rates, a publication counts with its [Publication.Weight].
const (
	MaxTopicKey    = 256     // bytes of a key
	MaxPublication = 4 << 10 // bytes of a publication's data
	MaxHeard       = 8192    // keys that a match hears

	PublicationUnit = 512 // bytes of data that count as one publication

	PublishRate        = 1000 // publications of a match to one topic, in a second and in a tick
	PlayerPublishRate  = 20   // publications of one player's commands in a second
	PlayerPublishBurst = 100  // by how many they may exceed that rate, and how many a tick takes
)

// A TopicKey is what a match can hear: a topic, such as a game's chat, and one of its keys, such as a guild's name.
type TopicKey struct {
	Topic string // same syntax as Def.Name
	Key   string // any text of up to MaxTopicKey bytes
}

// ValidTopic reports whether the name of the topic has the right syntax.
func (k TopicKey) ValidTopic() bool { return validName(k.Topic) }

// A Publication is a value for all matches that hear its key; see structs.Topic.
type Publication struct {
	TopicKey
	Data []byte // JSON; it must not be changed
}

// Weight returns for how many publications this one counts in a rate: one for each started [PublicationUnit].
func (p Publication) Weight() int { return max(1, (len(p.Data)+PublicationUnit-1)/PublicationUnit) }
