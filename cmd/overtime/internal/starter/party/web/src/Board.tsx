import { memo, type PointerEvent, type ReactNode, useState } from 'react';
import { useRoom } from './context';
import type { Stroke } from './game.gen';
import { usePen } from './pen';

const size = { width: 1000, height: 800 };
const palette = Object.entries({
  black: '#241a52', red: '#f0433a', orange: '#ff922b', yellow: '#ffd43b', green: '#2fb565', blue: '#2f8cf5',
  pink: '#f783c4', brown: '#96603a', white: '#fff',
});
const widths = Object.entries({ thin: 10, thick: 28, huge: 90 });

/** A browser would take a fast stroke for a fling, and ignore the next tap. React's own listeners cannot stop that. */
function preventGestures(svg: SVGSVGElement) {
  const prevent = (event: TouchEvent) => event.preventDefault();
  svg.addEventListener('touchstart', prevent, { passive: false });
  return () => svg.removeEventListener('touchstart', prevent);
}

/** The drawing, and for the drawer also the tools. Its children cover it. */
export function Board({ canDraw, children }: { canDraw: boolean; children: ReactNode }) {
  const { match, state, attempt } = useRoom();
  const [color, setColor] = useState(0);
  const [width, setWidth] = useState(10);
  const pen = usePen();
  const [isDown, setDown] = useState(false);

  const pointOf = ({ clientX, clientY, currentTarget }: PointerEvent<SVGSVGElement>) => {
    const { x, y } = new DOMPoint(clientX, clientY).matrixTransform(currentTarget.getScreenCTM()!.inverse());
    const within = (value: number, limit: number) => Math.round(Math.min(Math.max(value, 0), limit));
    return [within(x, size.width), within(y, size.height)] as const;
  };
  const press = (event: PointerEvent<SVGSVGElement>) => {
    if (!canDraw || !event.isPrimary || event.button !== 0) return;
    event.currentTarget.setPointerCapture(event.pointerId);
    setDown(true);
    pen.begin(color, width, pointOf(event));
  };
  const move = (event: PointerEvent<SVGSVGElement>) => {
    if (canDraw && isDown && event.isPrimary) pen.extend(pointOf(event));
  };

  return (
    <>
      <div className="easel">
        <div className="board">
          <svg viewBox={`0 0 ${size.width} ${size.height}`} role="img" aria-label="The drawing"
            ref={canDraw ? preventGestures : undefined}
            onPointerDown={press} onPointerMove={move} onLostPointerCapture={() => setDown(false)}>
            <g>{state.strokes.map((stroke, i) => <Path key={i} stroke={stroke} />)}</g>
            {pen.echo.map((stroke, i) => <Path key={i} stroke={stroke} />)}
          </svg>
          {children}
        </div>
      </div>
      {canDraw && (
        <div className="card tools">
          {palette.map(([name, css], i) => (
            <button key={name} aria-label={name} aria-pressed={color === i} style={{ background: css }}
              className="swatch" onClick={() => setColor(i)} />
          ))}
          {widths.map(([name, value], i) => (
            <button key={name} aria-label={name} aria-pressed={width === value} onClick={() => setWidth(value)}>
              <i style={{ width: 6 + 7 * i }} />
            </button>
          ))}
          <button className="undo" onClick={() => pen.echo.length === 0 && attempt(match.call('undo'))}>Undo</button>
        </div>
      )}
    </>
  );
}

// A stroke that has not changed is the same object as before, so memo skips it. The first point is there twice, which
// makes a tap a dot.
const Path = memo(({ stroke: { color, width, points } }: { stroke: Stroke }) => (
  <polyline points={[...points.slice(0, 2), ...points].join(' ')} stroke={palette[color]?.[1]} strokeWidth={width} />
));
