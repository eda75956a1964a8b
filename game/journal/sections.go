package journal

import (
	"encoding/binary"
	"fmt"
	"slices"
)

// A section is an optional part of a record. Those that are not empty follow the inputs, each as its tag, a uint32 size
// and its bytes. The tags ascend, and the last section ends with the record.
//
// To journal something new, add a line to sections. Readers before Format8 refuse a record that has any, so package
// loop must leave it empty in a match of an earlier format. A record with an unknown section is refused too, because a
// node that ignored it would compute another tick. So once a format is released, further sections need the next one.
type section struct {
	tag    byte                         // never reused
	append func([]byte, *Record) []byte // appends nothing if the section is empty
	decode func(*decoder, *Record)      // is not called for an empty section
}

var sections = [...]section{
	{tag: 1, append: appendEventMarks, decode: decodeEventMarks},
	{tag: 2, append: appendRefusals, decode: decodeRefusals},
	{tag: 3, append: appendDiagnostics, decode: decodeDiagnostics},
	{tag: 4, append: appendWatches, decode: decodeWatches},
}

const sectionHead = 5 // bytes of a tag and a size

func appendSections(b []byte, r *Record) []byte {
	for _, s := range sections {
		start := len(b)
		if b = s.append(b, r); len(b) > start {
			head := [sectionHead]byte{s.tag}
			binary.LittleEndian.PutUint32(head[1:], uint32(len(b)-start))
			b = slices.Insert(b, start, head[:]...)
		}
	}
	return b
}

// decodeSections reads the rest of a record.
func decodeSections(b []byte, r *Record) error {
	for last := byte(0); len(b) > 0; {
		if len(b) <= sectionHead || b[0] <= last {
			return errContent
		}
		tag, size, rest := b[0], binary.LittleEndian.Uint32(b[1:]), b[sectionHead:]
		if size == 0 || int64(size) > int64(len(rest)) {
			return errContent
		}
		i := slices.IndexFunc(sections[:], func(s section) bool { return s.tag == tag })
		if i < 0 {
			return fmt.Errorf("%w: the record has section %d, which needs a later build of Overtime", ErrVersion, tag)
		}
		body := decoder{b: rest[:size]}
		if sections[i].decode(&body, r); !body.done() {
			return errContent
		}
		last, b = tag, rest[size:]
	}
	return nil
}

// eachEvent reads a section whose entries begin with the index of an event. f reads the rest of each.
func (d *decoder) eachEvent(r *Record, f func(*Event)) {
	for len(d.b) > 0 && len(r.Events) > 0 {
		f(&r.Events[d.uint(uint64(len(r.Events)-1))])
	}
}

func appendEventMarks(b []byte, r *Record) []byte {
	for i := range r.Events {
		if m := r.Events[i].Marks; m != (Marks{}) {
			b = m.Append(binary.AppendUvarint(b, uint64(i)))
		}
	}
	return b
}

func decodeEventMarks(d *decoder, r *Record) { d.eachEvent(r, func(e *Event) { e.Marks = d.marks() }) }

func appendRefusals(b []byte, r *Record) []byte {
	for i := range r.Events {
		if code := r.Events[i].Refusal; code != 0 {
			b = append(binary.AppendUvarint(b, uint64(i)), byte(code))
		}
	}
	return b
}

func decodeRefusals(d *decoder, r *Record) {
	d.eachEvent(r, func(e *Event) { e.Refusal = Refusal(d.byte()) })
}

func appendDiagnostics(b []byte, r *Record) []byte { return append(b, r.Diagnostics...) }

func decodeDiagnostics(d *decoder, r *Record) { r.Diagnostics = string(d.fixed(len(d.b))) }
