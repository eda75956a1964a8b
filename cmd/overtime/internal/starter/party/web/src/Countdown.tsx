import { useEffect, useState } from 'react';
import { useRoom } from './context';

/** The state has only the deadline, so the server sends nothing while the seconds pass. */
export function Countdown() {
  const { match: { client }, state: { deadline } } = useRoom();
  const [tick, setTick] = useState(client.tick);
  useEffect(() => {
    const timer = setInterval(() => setTick(client.tick), 250);
    return () => clearInterval(timer);
  }, [client]);
  const seconds = Math.max(0, Math.ceil((deadline - Math.max(tick, client.tick)) / client.welcome!.hz));
  return <span role="timer" className={seconds <= 10 ? 'hurry' : ''}>{seconds}</span>;
}
