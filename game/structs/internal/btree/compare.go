package btree

// Compare goes through two trees in order, either of which may be nil. It calls shared for each page that both have,
// and changed for the leaves of each tree between two such pages. Its cost follows the changes, not the size.
func Compare(old, now *Page, shared func(*Page), changed func(old, now []*Page)) {
	height := min(old.height(), now.height())
	compareLevel(old.level(height), now.level(height), shared, changed)
}

// height is 0 for a leaf, and for an empty tree.
func (p *Page) height() (n int) {
	for ; p != nil && p.Children != nil; p = p.Children[0] {
		n++
	}
	return n
}

// level returns the pages of a tree that have some height.
func (p *Page) level(height int) []*Page {
	if p == nil {
		return nil
	}
	pages := []*Page{p}
	for range p.height() - height {
		pages = childrenOf(pages)
	}
	return pages
}

// childrenOf returns a list that must not be changed.
func childrenOf(pages []*Page) (children []*Page) {
	if len(pages) == 1 {
		return pages[0].Children
	}
	for _, p := range pages {
		children = append(children, p.Children...)
	}
	return children
}

// compareLevel is Compare for pages of one height. Those that both lists have are in the order of their keys in each.
func compareLevel(old, now []*Page, shared func(*Page), changed func(old, now []*Page)) {
	between := func(old, now []*Page) {
		switch {
		case len(old) > 0 && old[0].Children != nil, len(now) > 0 && now[0].Children != nil:
			compareLevel(childrenOf(old), childrenOf(now), shared, changed)
		case len(old)+len(now) > 0:
			changed(old, now)
		}
	}
	index := make(map[*Page]int, fanout)
	for i, p := range old {
		index[p] = i
	}
	oldFrom, nowFrom := 0, 0
	for k, p := range now {
		if i, ok := index[p]; ok {
			between(old[oldFrom:i], now[nowFrom:k])
			shared(p)
			oldFrom, nowFrom = i+1, k+1
		}
	}
	between(old[oldFrom:], now[nowFrom:])
}
