package directory

import (
	"container/heap"
	"maps"
	"slices"
	"time"
)

// presence is what is known of a node.
type presence uint8

const (
	unknown presence = iota // named in a record, never said to be alive
	alive
	dead
)

// owner is what the directory knows of a node that is a member or named as owner.
type owner struct {
	id      string
	state   presence
	suspect bool
	since   time.Time // dead: of the death; unknown: of its first record

	records []*entry // in no order
	sum     uint64   // exclusive or of their hashes
	live    int      // how many of them are no tombstones
	missed  bool     // since it was last alive, a live record has been dropped or declared lost
}

// Alive tells that a node is a member: call it for every member as it is first seen and when it comes back. Records of
// owners that no node said to be alive are dropped after DropAfter.
func (d *Directory) Alive(id string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	o := d.owner(id)
	if o.state == dead { // others may be about to come back too
		d.lastChange = d.now
	}
	o.state, o.suspect, o.missed = alive, false, false
}

// Suspect marks that a ping to a node was missed, or takes it back. It is shown by Suspected and changes nothing else.
func (d *Directory) Suspect(id string, suspect bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if o := d.owners[id]; o != nil {
		o.suspect = suspect
	}
}

// Suspected says whether a node missed a ping or is dead.
func (d *Directory) Suspected(id string) bool {
	d.mu.RLock()
	defer d.mu.RUnlock()
	o := d.owners[id]
	return o != nil && (o.suspect || o.state == dead)
}

// Dead tells that membership confirmed a node's death, or that it left. Majority: more than half of the members known before
// the deaths of the last seconds are alive on our side; count members that links find silent as not alive. Records are not
// touched here, Expire does that later; the latest majority told is the one that counts then. Telling it again of the
// same death changes majority only.
func (d *Directory) Dead(now time.Time, id string, majority bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.tick(now)
	if majority && !d.majority { // a split that heals: the rest of the dead come back a little later
		d.lastChange = d.now
	}
	d.majority = majority
	o := d.owner(id)
	if id == d.self || o.state == dead {
		return
	}
	o.state, o.since, d.lastChange = dead, d.now, d.now
}

// KeepTombstones says whether Expire leaves old tombstones alone. A node that is cut off needs them to tell the matches
// that have ended on its side from those that have begun on the other.
func (d *Directory) KeepTombstones(on bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.keeping = on
}

// Expire does what time does and is called about once a second. Records of dead owners become Lost (with majority) and are
// returned, to be spread; without majority they are dropped after DropAfter. Old tombstones and owners are forgotten.
func (d *Directory) Expire(now time.Time) (lost []Record) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.tick(now)
	for !d.keeping && len(d.tombstones) > 0 && !d.tombstones[0].expiry().After(d.now) {
		if e := heap.Pop(&d.tombstones).(*entry); d.matches[e.rec.Match] == e {
			d.remove(e)
		}
	}
	maps.DeleteFunc(d.missing, func(_ string, e entry) bool { return d.now.Sub(e.born) >= DoubtFor })
	for _, o := range d.owners {
		lost = d.settle(o, lost)
		if o.state != alive && len(o.records) == 0 && d.now.Sub(o.since) >= forgetAfter {
			delete(d.owners, o.id)
		}
	}
	return sorted(lost)
}

// settle decides about the live records of an owner that is not alive.
func (d *Directory) settle(o *owner, lost []Record) []Record {
	if o.state == alive || o.live == 0 {
		return lost
	}
	declare := o.state == dead && d.majority && d.now.Sub(d.lastChange) >= settleAfter
	for _, e := range slices.Clone(o.records) {
		switch {
		case !e.rec.Live():
		case declare && (!d.isAlive(e.rec.Standby) || d.now.Sub(o.since) >= standbyFor):
			r := e.rec
			r.State, r.Epoch = Lost, min(r.Epoch+1, MaxCount)
			d.store(r, d.now)
			d.stats.DeclaredLost++
			lost = append(lost, r)
		case d.gone(o):
			d.remove(e)
			d.stats.Dropped++
			o.missed = true
			d.miss(e.rec.Match, e.rec, d.now)
			d.miss(prefixOf(e.rec.Match), e.rec, d.now)
		}
	}
	return lost
}

// gone says whether an owner has been away for so long that its live records are no longer taken.
func (d *Directory) gone(o *owner) bool {
	return o.state != alive && d.now.Sub(o.since) >= DropAfter
}

func (d *Directory) isAlive(id string) bool {
	o := d.owners[id]
	return o != nil && o.state == alive
}

func lifetime(s State) time.Duration {
	if s == Lost {
		return lostFor
	}
	return EndedFor
}

// owner returns what is known of a node, which is nothing if it is new.
func (d *Directory) owner(id string) *owner {
	o := d.owners[id]
	if o == nil {
		o = &owner{id: id, since: d.now}
		d.owners[id] = o
	}
	return o
}

// store puts a record in the place of the one there is, and keeps the owners' sums.
func (d *Directory) store(r Record, born time.Time) {
	if old := d.matches[r.Match]; old != nil {
		d.remove(old)
	}
	delete(d.missing, r.Match)
	prefix := prefixOf(r.Match)
	if r.Live() || d.missing[prefix].rec.Match == r.Match { // else r is the end of an earlier match of that name
		delete(d.missing, prefix)
	}
	if r.State == Lost && !born.Before(d.missing[prefix].born) {
		d.miss(prefix, r, born)
	}
	o := d.owner(r.Owner)
	r.Age, r.Owner, r.Standby, r.Witness = 0, o.id, d.shared(r.Standby), d.shared(r.Witness)
	e := &entry{rec: r, born: born, hash: r.hash(), at: len(o.records)}
	d.matches[r.Match] = e
	if d.index(&r); !r.Live() {
		heap.Push(&d.tombstones, e)
	}
	if len(o.records) == 0 {
		if i, found := slices.BinarySearch(d.order, o.id); !found {
			d.order = slices.Insert(d.order, i, o.id)
		}
	}
	o.records = append(o.records, e)
	o.sum ^= e.hash
	o.missed = o.missed || r.State == Lost && o.state != alive
	d.count(o, e, 1)
}

// shared returns a node's id in memory that all records share.
func (d *Directory) shared(id string) string {
	if o := d.owners[id]; o != nil {
		return o.id
	}
	return id
}

// remove forgets a record.
func (d *Directory) remove(e *entry) {
	o := d.owners[e.rec.Owner]
	delete(d.matches, e.rec.Match)
	d.unindex(&e.rec)
	last := len(o.records) - 1
	o.records[e.at], o.records[last].at = o.records[last], e.at
	o.records = slices.Delete(o.records, last, last+1)
	o.sum ^= e.hash
	d.count(o, e, -1)
	if len(o.records) == 0 {
		if i, found := slices.BinarySearch(d.order, o.id); found {
			d.order = slices.Delete(d.order, i, i+1)
		}
	}
}

func (d *Directory) count(o *owner, e *entry, change int) {
	if e.rec.Live() {
		d.stats.Live += change
		o.live += change
	} else {
		d.stats.Tombstones += change
	}
}
