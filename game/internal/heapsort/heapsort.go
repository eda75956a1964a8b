// Package heapsort sorts with little code, for prediction modules, which players download.
package heapsort

// Sort sorts n items. It is not stable, and takes linear time if they are in order.
func Sort(n int, less func(i, j int) bool, swap func(i, j int)) {
	sorted := 1
	for sorted < n && !less(sorted, sorted-1) {
		sorted++
	}
	if sorted >= n {
		return
	}
	for start, end := n/2, n; end > 1; {
		if start > 0 {
			start--
		} else {
			end--
			swap(0, end)
		}
		for root, child := start, 2*start+1; child < end; root, child = child, 2*child+1 {
			if child+1 < end && less(child, child+1) {
				child++
			}
			if !less(root, child) {
				break
			}
			swap(root, child)
		}
	}
}
