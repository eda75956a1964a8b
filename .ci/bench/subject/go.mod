// The path lets this module import the templates, which are internal to the overtime command.
module github.com/overtime-server/overtime/cmd/overtime/subject

go 1.27.0

// The benchmark builds this module in a workspace with the checkout that it measures, which brings all dependencies but
// that of the physics template.
require github.com/ByteArena/box2d v1.0.2
