const palette = {
  red: '#ff7a6b', yellow: '#ffd43b', green: '#4fd493', blue: '#6cb8ff', pink: '#f9a3d6',
  orange: '#ff9f40', purple: '#a98fff', lime: '#c9ee6a', cyan: '#6ff0ec', brown: '#c9a58a',
};
const colors = Object.values(palette);
const heads = [
  'M20 3c10 0 17 7 17 17s-7 17-17 17S3 30 3 20 10 3 20 3z',
  'M12 4h16q8 0 8 8v16q0 8-8 8H12q-8 0-8-8V12q0-8 8-8z',
  'M5 4l9 6q6-2 12 0l9-6q3 10 2 18-1 15-17 15T3 22Q2 14 5 4z',
  'M20 3q16 0 16 18v15l-8-3-8 4-8-4-8 3V21Q4 3 20 3z',
];
const mouths = ['M14 25q6 6 12 0', 'M15 25h10q-1 5-5 5t-5-5z', 'M13 26q3.5 4 7 0 3.5 4 7 0'];

const pick = (list: string[], face: number) => list[face % list.length];

export const colorOf = (face: number) => pick(colors, face);

/** Each of the ten faces has its own color, and also its own shape. */
export function Avatar({ face }: { face: number }) {
  return (
    <svg className="avatar" viewBox="0 0 40 40" aria-hidden>
      <path d={pick(heads, face)} fill={colorOf(face)} />
      <path d="M14 17v2M26 17v2" strokeWidth={4} />
      <path d={pick(mouths, face)} />
    </svg>
  );
}

/** Lets a player choose a face by its color. */
export function Faces({ face, onChoose }: { face: number; onChoose: (face: number) => void }) {
  return (
    <div role="group" aria-label="Your color" className="faces">
      {Object.keys(palette).map((color, i) => (
        <button key={color} type="button" aria-label={color} aria-pressed={i === face} onClick={() => onChoose(i)}>
          <Avatar face={i} />
        </button>
      ))}
    </div>
  );
}
