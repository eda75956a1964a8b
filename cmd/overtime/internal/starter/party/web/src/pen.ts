import { useRef, useState } from 'react';
import { useRoom } from './context';
import type { Piece, Stroke } from './game.gen';

type Point = readonly [x: number, y: number];

const maxCoordinates = 160; // a command has at most 1,024 bytes
const minStep = 5; // shorter movements would only use up ink

/**
 * Sends strokes in pieces while they are drawn. Its echo is what the server has not confirmed yet, so the drawer sees
 * their line without delay, also during a failover.
 */
export function usePen() {
  const { match, notify } = useRoom();
  const [echo, setEcho] = useState<Stroke[]>([]);
  const queue = useRef<{ piece: Piece; from: Point }[]>([]).current; // the first is on its way
  const tip = useRef<{ color: number; width: number; at: Point }>(undefined);

  const show = () => setEcho(queue.map(({ piece, from }) => ({ ...piece, points: [...from, ...piece.points] })));

  async function send() {
    while (queue[0]) {
      try {
        await match.call('draw', queue[0].piece); // when it returns, the state already has the piece
        queue.shift();
      } catch (error) {
        if (match.state?.phase === 'draw') notify((error as Error).message); // otherwise, the turn has just ended
        queue.length = 0;
        tip.current = undefined;
      }
      show();
    }
  }

  function add(first: boolean, point: Point) {
    const { color, width, at } = tip.current!;
    const open = !first && queue.length > 1 ? queue.at(-1)! : undefined;
    if (open && open.piece.points.length < maxCoordinates) {
      open.piece = { ...open.piece, points: [...open.piece.points, ...point] };
    } else if (queue.push({ piece: { first, color, width, points: [...point] }, from: at }) === 1) {
      void send();
    }
    tip.current = { color, width, at: point };
    show();
  }

  return {
    echo,
    begin(color: number, width: number, at: Point) {
      tip.current = { color, width, at };
      add(true, at);
    },
    extend(to: Point) {
      const at = tip.current?.at;
      if (at && Math.hypot(to[0] - at[0], to[1] - at[1]) >= minStep) add(false, to);
    },
  };
}
