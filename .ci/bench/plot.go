//go:build linux

package main

import (
	"bytes"
	"fmt"
	"math"
)

// The layout of the plot, in pixels.
const (
	panelWidth, plotWidth = 290, 230
	plotLeft              = 44
	plotTop, plotBottom   = 36, 216
	legendTop, legendRow  = 278, 20
	legendColumns         = 4
)

// curveColors stay distinct with the common kinds of color blindness.
var curveColors = []string{"#0072b2", "#56b4e9", "#d55e00", "#e69f00", "#009e73", "#cc79a7", "#000000", "#999999"}

// A panel shows one figure over the load.
type panel struct {
	title string
	value func(c curve, p sample) float64
}

var panels = []panel{
	{"Players in matches, % of capacity", func(c curve, p sample) float64 { return 100 * p["playing"] / c.capacity }},
	{"Ticks that ran, %", func(_ curve, p sample) float64 { return 100 * p["ticks"] }},
	{"Median wait of those served, s", func(_ curve, p sample) float64 { return p["wait50"] }},
}

// drawCurves returns an SVG image of curves that have the same loads, in ascending order.
func drawCurves(curves []curve) []byte {
	var b bytes.Buffer
	width := panelWidth * len(panels)
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" font-family="sans-serif" `+
		`font-size="12">`+"\n"+`<rect width="100%%" height="100%%" fill="white"/>`+"\n",
		width, legendTop+legendRow*(1+(len(curves)-1)/legendColumns))
	for i, p := range panels {
		fmt.Fprintf(&b, `<g transform="translate(%d)">`+"\n", i*panelWidth+plotLeft)
		p.draw(&b, curves)
		b.WriteString("</g>\n")
	}
	for i, c := range curves {
		fmt.Fprintf(&b, `<text x="%d" y="%d"><tspan fill="%s">●</tspan> %s</text>`+"\n",
			plotLeft+i%legendColumns*(width-plotLeft)/legendColumns, legendTop+i/legendColumns*legendRow,
			curveColors[i%len(curveColors)], c.name)
	}
	b.WriteString("</svg>\n")
	return b.Bytes()
}

// draw puts the loads on a logarithmic axis.
func (p panel) draw(b *bytes.Buffer, curves []curve) {
	highest := 1.0
	for _, c := range curves {
		for _, point := range c.points {
			highest = max(highest, p.value(c, point))
		}
	}
	step := 1.0
	for i := 0; highest/step > 6; i++ {
		step *= []float64{2, 2.5, 2}[i%3]
	}
	top, loads := step*math.Ceil(highest/step), curves[0].points
	first, last := loads[0]["load"], loads[len(loads)-1]["load"]
	x := func(point sample) float64 {
		return plotWidth * math.Log(point["load"]/first) / math.Log(max(2, last/first))
	}
	y := func(v float64) float64 { return plotBottom - (plotBottom-plotTop)*v/top }
	label := func(anchor string, x, y float64, text any) {
		fmt.Fprintf(b, `<text text-anchor="%s" x="%.1f" y="%.1f">%v</text>`+"\n", anchor, x, y, text)
	}
	label("start", 0, plotTop-16, `<tspan font-weight="bold">`+p.title+"</tspan>")
	label("middle", plotWidth/2, plotBottom+36, "arrivals, as a multiple of capacity")
	for v := 0.0; v <= top; v += step {
		fmt.Fprintf(b, `<path d="M0 %.1fh%d" stroke="#ddd"/>`, y(v), plotWidth)
		label("end", -8, y(v)+4, v)
	}
	for _, point := range loads {
		label("middle", x(point), plotBottom+18, point["load"])
	}
	for i, c := range curves {
		color, line := curveColors[i%len(curveColors)], ""
		for _, point := range c.points {
			cx, cy := x(point), y(p.value(c, point))
			line += fmt.Sprintf("%.1f,%.1f ", cx, cy)
			fmt.Fprintf(b, `<circle cx="%.1f" cy="%.1f" r="3" fill="%s"/>`, cx, cy, color)
		}
		fmt.Fprintf(b, `<polyline points="%s" fill="none" stroke="%s" stroke-width="1.5"/>`+"\n", line, color)
	}
}
