package sim

import (
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing/synctest"
	"time"
	"weak"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// heapWalk visits what a node refers to. It does not enter the simulation, other modules, closures or channels.
type heapWalk struct {
	seen  map[heapAddress]bool
	path  []string // the fields that lead to the current value, each with its struct
	visit func(v reflect.Value, path []string)
}

type heapAddress struct {
	at   uintptr
	kind reflect.Type
}

func walkHeap(n *simtest.Node, visit func(v reflect.Value, path []string)) {
	synctest.Wait()
	h := heapWalk{seen: map[heapAddress]bool{}, visit: visit}
	h.walk(reflect.ValueOf(n.Node))
}

func (h *heapWalk) walk(v reflect.Value) {
	if !v.IsValid() || v.IsZero() {
		return
	}
	if v.Kind() == reflect.Pointer || v.Kind() == reflect.Map {
		address := heapAddress{v.Pointer(), v.Type()}
		if h.seen[address] {
			return
		}
		h.seen[address] = true
	}
	h.visit(v, h.path)
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		h.walk(v.Elem())
	case reflect.Slice, reflect.Array:
		for i := 0; v.Type().Elem().Kind() > reflect.Complex128 && i < v.Len(); i++ {
			h.walk(v.Index(i))
		}
	case reflect.Map:
		for key, value := range v.Seq2() {
			h.walk(key)
			h.walk(value)
		}
	case reflect.Struct:
		h.walkStruct(v)
	}
}

func (h *heapWalk) walkStruct(v reflect.Value) {
	t := v.Type()
	switch pkg := t.PkgPath(); {
	case strings.HasPrefix(t.String(), "atomic.Pointer["): // its first field is a [0]*T
		h.walk(reflect.NewAt(t.Field(0).Type.Elem().Elem(), v.FieldByName("v").UnsafePointer()))
	case t == reflect.TypeFor[sync.Map]():
		for key, value := range (*sync.Map)(v.Addr().UnsafePointer()).Range {
			h.walk(reflect.ValueOf(key))
			h.walk(reflect.ValueOf(value))
		}
	case strings.Contains(pkg, "/sim"), strings.HasSuffix(pkg, "test"):
	case pkg == "", pkg == "container/list", strings.Contains(pkg, "/overtime/"):
		for i := range t.NumField() {
			h.path = append(h.path, t.String()+"."+t.Field(i).Name)
			h.walk(v.Field(i))
			h.path = h.path[:len(h.path)-1]
		}
	}
}

// watchObjects takes weak pointers to all objects of some types on some nodes, at least one of each type. The function
// that it returns fails unless the garbage collector frees them within a time.
func watchObjects(w *simtest.World, nodes []*simtest.Node, types ...string) (wantCollected func(time.Duration)) {
	type object struct {
		node *simtest.Node
		kind string
		at   weak.Pointer[byte]
	}
	var objects []object
	for _, n := range nodes {
		walkHeap(n, func(v reflect.Value, _ []string) {
			if v.Kind() == reflect.Pointer && slices.Contains(types, v.Type().Elem().String()) {
				objects = append(objects, object{n, v.Type().Elem().String(), weak.Make((*byte)(v.UnsafePointer()))})
			}
		})
	}
	for _, kind := range types {
		if !slices.ContainsFunc(objects, func(o object) bool { return o.kind == kind }) {
			w.Fail("there is no %s to watch", kind)
		}
	}
	kept := func() (found []string) {
		synctest.Wait()
		for range 3 { // pools are emptied in two steps
			runtime.GC()
		}
		for _, o := range objects {
			if at := o.at.Value(); at != nil {
				found = append(found, fmt.Sprintf("%s keeps a %s through %s", o.node.Name, o.kind, holder(o.node, at)))
			}
		}
		return found
	}
	return func(limit time.Duration) { wantNone(w, limit, kept) }
}

// wantNone fails with what a search still finds after some time.
func wantNone(w *simtest.World, limit time.Duration, search func() []string) {
	const every = 30 * time.Second
	var found []string
	for range limit / every {
		time.Sleep(every)
		found = search()
		if len(found) == 0 {
			return
		}
	}
	for _, text := range found {
		w.Fail("%s", text)
	}
}

func holder(n *simtest.Node, object *byte) string {
	text := "a goroutine, a closure, a slice's spare capacity or a pointer into it"
	walkHeap(n, func(v reflect.Value, path []string) {
		if v.Kind() == reflect.Pointer && (*byte)(v.UnsafePointer()) == object {
			text = fmt.Sprint(path)
		}
	})
	return text
}

// wantForgotten fails if a node keeps a string with an id, for example as a map's key, other than below some fields.
func wantForgotten(w *simtest.World, id string, except ...string) {
	wantNone(w, forgetWithin, func() []string { return mentions(w, id, except) })
}

func mentions(w *simtest.World, id string, except []string) (found []string) {
	for _, n := range w.Alive() {
		walkHeap(n, func(v reflect.Value, path []string) {
			if v.Kind() == reflect.String && strings.Contains(v.String(), id) &&
				!slices.ContainsFunc(path, func(field string) bool { return slices.Contains(except, field) }) {
				found = append(found, fmt.Sprintf("%s remembers %s in %v", n.Name, id, path[max(0, len(path)-4):]))
			}
		})
	}
	return found
}
