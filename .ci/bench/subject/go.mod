module subject

go 1.26.0

// The benchmark builds this module in a workspace with the checkout that it measures, which brings all dependencies.
