package directory

import (
	"encoding/binary"

	"github.com/overtime-server/overtime/cluster/internal/base/binread"
)

// Digest returns what this copy holds, for a push/pull: of every owner with records its id, how many and the exclusive or of
// their hashes, tombstones included; about 28 bytes an owner with ids of 17. The sums are kept as records change, so it costs
// the owners, not the records.
func (d *Directory) Digest() []byte {
	d.mu.RLock()
	defer d.mu.RUnlock()
	b := make([]byte, 0, 1+len(d.order)*32)
	b = append(b, version)
	for _, id := range d.order {
		o := d.owners[id]
		b = append(append(b, byte(len(id))), id...)
		b = binary.AppendUvarint(b, uint64(len(o.records)))
		b = binary.BigEndian.AppendUint64(b, o.sum)
	}
	return b
}

// Diff reads a peer's digest and returns the owners of which the peer holds something else than this copy, in the order of
// the digest: pull those (Of at the peer, Apply here). Owners that only this copy knows are not in it; the peer finds them
// in ours.
func (d *Directory) Diff(digest []byte) ([]string, error) {
	c := binread.New(digest)
	if v := c.Byte(); !c.Failed() && v != version {
		return nil, errVersion
	}
	d.mu.RLock()
	defer d.mu.RUnlock()
	var owners []string
	for n := 0; c.Len() > 0; n++ {
		id, count, sum := readID(&c), c.Uvarint(Capacity), c.Take(8)
		c.Require(validID(id) && count > 0 && n < maxDigest)
		if c.Failed() {
			break
		}
		o := d.owners[id]
		if o == nil || uint64(len(o.records)) != count || o.sum != binary.BigEndian.Uint64(sum) {
			owners = append(owners, id)
		}
	}
	if err := failure(&c); err != nil {
		return nil, err
	}
	return owners, nil
}

const (
	bucketSize = 8 // records for each sum of Sums, on average
	sumSize    = 4 // bytes
)

// Sums is a finer digest of one owner's records, for a peer's Unmatched: about half a byte for each record. While
// matches start and end, the digests of two nodes nearly always differ, though only in a few records.
func (d *Directory) Sums(owner string) []byte {
	d.mu.RLock()
	defer d.mu.RUnlock()
	o := d.owners[owner]
	if o == nil {
		return nil
	}
	var b []byte
	for _, sum := range o.bucketSums(len(o.records) / bucketSize) {
		b = binary.BigEndian.AppendUint32(b, sum)
	}
	return b
}

// Unmatched is Of without most of the records that a peer has, given its Sums of the owner. Without sums it is Of.
func (d *Directory) Unmatched(owner string, sums []byte) (out []Record) {
	buckets := len(sums) / sumSize
	d.mu.RLock()
	if o := d.owners[owner]; o != nil {
		own := o.bucketSums(buckets)
		for _, e := range o.records {
			i := bucketOf(e, max(1, buckets))
			if buckets == 0 || own[i] != binary.BigEndian.Uint32(sums[i*sumSize:]) {
				out = append(out, d.read(e))
			}
		}
	}
	d.mu.RUnlock()
	return sorted(out)
}

func bucketOf(e *entry, buckets int) int { return int(uint32(e.hash) % uint32(buckets)) }

// bucketSums divides the records into buckets by one half of their hashes, and adds up the other half in each.
func (o *owner) bucketSums(buckets int) []uint32 {
	if buckets == 0 {
		return nil
	}
	sums := make([]uint32, buckets)
	for _, e := range o.records {
		sums[bucketOf(e, buckets)] ^= uint32(e.hash >> 32)
	}
	return sums
}
