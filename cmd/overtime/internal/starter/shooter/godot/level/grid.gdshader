// A plain colour with a line at every metre, which helps to judge distances and speed.
shader_type spatial;

uniform vec3 color : source_color = vec3(0.6);
varying vec3 place;
varying vec3 facing;

void vertex() {
	place = (MODEL_MATRIX * vec4(VERTEX, 1.0)).xyz;
	facing = abs(normalize(MODEL_NORMAL_MATRIX * NORMAL));
}

void fragment() {
	vec2 at = facing.y > 0.5 ? place.xz : (facing.x > 0.7 ? place.zy : place.xy);
	vec2 pixels = abs(fract(at + 0.5) - 0.5) / max(fwidth(at), 0.015);
	ALBEDO = color * mix(0.8, 1.0, min(min(pixels.x, pixels.y), 1.0));
}
